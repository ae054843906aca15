package page

import (
	"fmt"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
)

// outside describes the evidence from witnesses and timestamp authorities.
type outside struct {
	Witnesses   []cosigner
	Witnessed   int
	Authorities string // names of the policy's authorities; "" if it lists none
	Timestamped int
	Records     int
	Seal        string // what the seal's timestamp shows; "" if there is none
}

func outsideOf(r *reporter) *outside {
	found := &r.report.Outside
	out := &outside{
		Witnessed: found.Witnessed(), Authorities: clean(locale.List(found.Authorities...)),
		Timestamped: len(found.Timestamps), Records: r.report.Records,
	}
	for _, w := range found.Witnesses {
		out.Witnesses = append(out.Witnesses, cosigner{Name: clean(w.Name), Signed: w.Signed, Time: r.utcSeconds(w.Time)})
	}
	if t := found.Seal; t != nil {
		out.Seal = r.T("outside.seal", "time", utc(t.Time.UnixMilli()), "authority", clean(t.Authority))
	}
	return out
}

// timestampOf states an entry's timestamp or its absence. It returns "" if the policy lists no authority.
func timestampOf(r *reporter, res *verify.Result) string {
	found := &r.report.Outside
	t, dated := found.Timestamps[res.Index]
	if !dated && found.Seal != nil {
		t, dated = *found.Seal, true
	}
	if dated {
		return r.T("entry.timestamp.by", "time", utc(t.Time.UnixMilli()), "authority", t.Authority)
	}
	return r.When(len(found.Authorities) > 0, "entry.timestamp.none")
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
