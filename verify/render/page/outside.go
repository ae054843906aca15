package page

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/verify"
)

// outside describes the evidence from witnesses and timestamp authorities.
type outside struct {
	Witnesses   []cosigner
	Witnessed   int
	Authorities string // names of the policy's authorities; "" if it lists none
	Timestamped int
	Records     int
	Seal        string // timestamp of the seal; "" if there is none
}

func outsideOf(r *verify.Report) *outside {
	found := &r.Outside
	out := &outside{
		Witnessed: found.Witnessed(), Authorities: strings.Join(found.Authorities, ", "),
		Timestamped: len(found.Timestamps), Records: r.Records,
	}
	for _, w := range found.Witnesses {
		out.Witnesses = append(out.Witnesses, cosigner{Name: clean(w.Name), Signed: w.Signed, Time: utcSeconds(w.Time)})
	}
	if found.Seal != nil {
		out.Seal = existedBy(*found.Seal)
	}
	return out
}

func existedBy(t verify.Timestamp) string {
	return "existed by " + utc(t.Time.UnixMilli()) + ", according to " + t.Authority
}

// timestampFact returns an entry's timestamp or its absence. It returns nothing if the policy lists no authority.
func timestampFact(r *verify.Report, res *verify.Result) []pair {
	t, dated := r.Outside.Timestamps[res.Index]
	if !dated && r.Outside.Seal != nil {
		t, dated = *r.Outside.Seal, true
	}
	switch {
	case dated:
		return []pair{{Term: "Timestamp", Text: "The record " + existedBy(t) + "."}}
	case len(r.Outside.Authorities) > 0:
		return []pair{{Term: "Timestamp", Text: "None in this file."}}
	}
	return nil
}

// requirementFlags returns the flags that repeat the caller's requirements for outside evidence.
func requirementFlags(in *Input) (flags string) {
	if in.RequireWitnesses > 0 {
		flags += fmt.Sprintf(" --require-witnesses %d", in.RequireWitnesses)
	}
	if in.RequireTimestamps {
		flags += " --require-timestamps"
	}
	return flags
}
