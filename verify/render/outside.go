package render

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/verify"
)

// Outside is the JSON form of verify.Outside.
type Outside struct {
	Witnesses   []Cosigner `json:"witnesses" doc:"the policy's outside witnesses; a signature vouches only for the log's consistency"`
	Witnessed   int        `json:"witnessed" doc:"how many of them cosigned a checkpoint that includes the file's seal"`
	Authorities []string   `json:"authorities" doc:"names of the policy's timestamp authorities"`
	Timestamped int        `json:"timestamped" doc:"how many entries of the subject's history have a timestamp"`
	Seal        *Timestamp `json:"seal_timestamp,omitempty" doc:"timestamp of the file's seal, which covers every entry in the file"`
}

// Timestamp is the JSON form of verify.Timestamp.
type Timestamp struct {
	Authority string `json:"authority"`
	Time      string `json:"time"`
}

// OutsideJSON converts the outside evidence of a file. It returns nil unless the file is genuine.
func OutsideJSON(r *verify.Report) *Outside {
	if !r.Genuine {
		return nil
	}
	found := &r.Outside
	out := &Outside{
		Witnesses: []Cosigner{}, Witnessed: found.Witnessed(),
		Authorities: append([]string{}, found.Authorities...), Timestamped: len(found.Timestamps),
	}
	for _, w := range found.Witnesses {
		out.Witnesses = append(out.Witnesses, Cosigner{w.Name, w.Signed, seconds(w.Time)})
	}
	if found.Seal != nil {
		out.Seal = timestampOf(*found.Seal)
	}
	return out
}

// TimestampAt returns the timestamp of the entry of the subject's history at a log index, or nil.
func TimestampAt(r *verify.Report, index uint64) *Timestamp {
	if t, ok := r.Outside.Timestamps[index]; ok {
		return timestampOf(t)
	}
	return nil
}

func timestampOf(t verify.Timestamp) *Timestamp {
	return &Timestamp{Authority: t.Authority, Time: seconds(t.Time.Unix())}
}

// OutsideText reports the outside witnesses and timestamps of a genuine file, or their absence.
func OutsideText(r *verify.Report) string {
	found := &r.Outside
	if len(found.Witnesses) == 0 && len(found.Authorities) == 0 {
		return "Outside witnesses and timestamps: none listed in the trust policy.\n"
	}
	return hang("Outside witnesses: "+witnessSummary(found), 0, 2) + hang("Timestamps: "+timestampSummary(r), 0, 2)
}

func witnessSummary(found *verify.Outside) string {
	if len(found.Witnesses) == 0 {
		return "none listed in the trust policy."
	}
	var signed, missing []string
	for _, w := range found.Witnesses {
		if name := fmt.Sprintf("%+q", w.Name); w.Signed {
			signed = append(signed, name)
		} else {
			missing = append(missing, name)
		}
	}
	text := fmt.Sprintf("%d of %d cosigned", len(signed), len(found.Witnesses))
	if len(signed) > 0 {
		text += " (" + strings.Join(signed, ", ") + ")"
	}
	if len(missing) > 0 {
		text += "; missing: " + strings.Join(missing, ", ")
	}
	return text + ". A witness vouches only for the log's consistency, not for its records."
}

func timestampSummary(r *verify.Report) string {
	found := &r.Outside
	if len(found.Authorities) == 0 {
		return "no authority listed in the trust policy."
	}
	if len(found.Timestamps) == 0 && found.Seal == nil {
		return "none in this file, although the trust policy lists " + strings.Join(found.Authorities, ", ") + "."
	}
	var sentences []string
	if len(found.Timestamps) > 0 {
		authorities := map[string]string{}
		var longest time.Duration
		for _, e := range r.Results {
			if t, ok := found.Timestamps[e.Index]; ok {
				authorities[t.Authority] = t.Authority
				longest = max(longest, t.Time.Sub(time.UnixMilli(e.Time)))
			}
		}
		sentences = append(sentences, fmt.Sprintf("%d of %s dated by %s, at most %s after the log time.",
			len(found.Timestamps), counted(r.Records, "record"), strings.Join(sorted(authorities), ", "), roundedUp(longest)))
	}
	if t := found.Seal; t != nil {
		sentences = append(sentences,
			fmt.Sprintf("The whole history existed by %s, according to %s.", seconds(t.Time.Unix()), t.Authority))
	}
	return strings.Join(sentences, " ")
}

// roundedUp formats an upper limit on a duration in whole minutes, hours or days.
func roundedUp(d time.Duration) string {
	unit, name := time.Minute, "minute"
	switch {
	case d > 48*time.Hour:
		unit, name = 24*time.Hour, "day"
	case d > 2*time.Hour:
		unit, name = time.Hour, "hour"
	}
	return counted(int((d-1)/unit)+1, name)
}
