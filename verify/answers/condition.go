package answers

import "github.com/milepost-log/milepost/verify/judge"

// Condition holds the findings of the latest diagnostic scan.
type Condition struct {
	Day      string   `json:"day"`
	KM       *int64   `json:"km,omitempty"`
	Found    []string `json:"found" doc:"trouble codes, wear of the brake pads, batteries; in words"`
	Modified string   `json:"modified,omitempty" doc:"date of the latest earlier modification, which may have caused the scan's warning"`
	Author   string   `json:"author"`
	Record   string   `json:"record" doc:"leaf hash of the diagnostic.scan"`
}

func (h *history) condition() *Condition {
	var last *judge.Entry
	for i := range h.in.Workshop {
		e := &h.in.Workshop[i]
		if e.Record != nil && e.Record.Type == "diagnostic.scan/1" && (last == nil || !e.Record.EventTime.Before(last.Record.EventTime)) {
			last = e
		}
	}
	if last == nil {
		return nil
	}
	r := last.Record
	c := &Condition{Day: dayOf(r.EventTime), KM: h.at(r.Body.Get("reading_ref").Str).km(), Author: r.Author, Record: last.Hash}
	if !r.Body.Has("dtcs") {
		c.Found = append(c.Found, "no trouble codes")
	}
	c.Found = append(c.Found, r.Def.Details(r.Body)...)
	if r.Body.Has("dtcs") || r.Body.Get("mil_on").Int == 1 {
		for _, e := range h.of("modification.declared/1") {
			if !e.EventTime.After(r.EventTime) {
				c.Modified = e.day
			}
		}
	}
	return c
}
