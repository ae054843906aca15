package answers

import (
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// Condition holds the findings of the latest diagnostic scan. Measurements that this scan omitted are taken from the
// most recent scan that has them.
type Condition struct {
	Day      string   `json:"day"`
	KM       *int64   `json:"km,omitempty"`
	Found    []string `json:"found" doc:"trouble codes, wear of the brake pads, batteries; in words"`
	Modified string   `json:"modified,omitempty" doc:"date of the latest earlier modification, which may have caused the scan's warning"`
	Author   string   `json:"author"`
	Record   string   `json:"record" doc:"leaf hash of the diagnostic.scan"`

	scans []judge.Entry // latest first; nil if the condition was decoded from JSON
}

// FoundIn returns Found in another language: en, fr, de or it. A condition that was decoded from JSON stays in English.
func (c *Condition) FoundIn(lang string) (found []string) {
	if c.scans == nil {
		return c.Found
	}
	latest := c.scans[0].Record
	described := latest.Describe(lang)
	if !latest.Body.Has("dtcs") {
		found = append(found, described.Title)
	}
	return slices.Concat(found, described.Details, earlierMeasurements(c.scans, lang))
}

func (h *history) condition() *Condition {
	var scans []judge.Entry // latest first
	for _, e := range slices.Backward(h.in.Workshop) {
		if e.Record != nil && e.Record.Type == rectype.DiagnosticScan {
			scans = append(scans, e)
		}
	}
	if len(scans) == 0 {
		return nil
	}
	slices.SortStableFunc(scans, func(a, b judge.Entry) int { return b.Record.EventTime.Compare(a.Record.EventTime) })
	last := scans[0]
	r := last.Record
	c := &Condition{Day: dayOf(r.EventTime), KM: h.at(r.Body.Get("reading_ref").Str).km(), Author: r.Author, Record: last.Hash}
	c.scans = scans
	c.Found = c.FoundIn("en")
	if r.Body.Has("dtcs") || r.Body.Get("mil_on").Int == 1 {
		for _, e := range h.of(rectype.ModificationDeclared) {
			if !e.EventTime.After(r.EventTime) {
				c.Modified = e.day
			}
		}
	}
	return c
}

// earlierMeasurements describes, with their dates, the measurements that only older scans contain. It leaves out the
// trouble codes of older scans, because each scan lists all the codes that the vehicle has at that time.
func earlierMeasurements(latestFirst []judge.Entry, lang string) (found []string) {
	language, _ := locale.Parse(lang)
	seen := map[string]bool{}
	unseen := func(object jcs.Value, items ...string) jcs.Value {
		values := jcs.Make()
		for _, item := range items {
			if object.Has(item) && !seen[item] {
				seen[item], values = true, values.With(item, object.Get(item))
			}
		}
		return values
	}
	for i, scan := range latestFirst {
		r := scan.Record
		pads := unseen(r.Body.Get("brake_pad_wear"), "fl", "fr", "rl", "rr")
		measured := unseen(r.Body, "battery_12v_mv", "soh_100").With("brake_pad_wear", pads)
		if i == 0 {
			continue
		}
		for _, line := range r.Def.Describe(measured, lang).Details {
			found = append(found, language.T("scan.measured", "finding", line, "date", dayOf(r.EventTime)))
		}
	}
	return found
}
