package answers

import (
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
)

// GapDays is the number of days without records from which a gap is reported. The value is chosen so that an annual
// service or inspection can be five weeks late without causing a gap.
const GapDays = 400

// Gap is a period without records.
type Gap struct {
	From string `json:"from" doc:"day of the last record before the gap"`
	To   string `json:"to" doc:"day of the first record after the gap, or as_of"`
	Days int64  `json:"days"`
	Open bool   `json:"open,omitempty" doc:"no record has ended the gap yet"`
}

// Outage is a period in which a member declared that it could not enter records.
type Outage struct {
	Member string `json:"member"`
	From   string `json:"from" doc:"UTC"`
	To     string `json:"to,omitempty" doc:"UTC; absent while it lasts"`
	Reason string `json:"reason"`
	Record string `json:"record" doc:"leaf hash of the outage.declared"`
}

// gaps finds long periods between event dates. It reports no gaps if any record is withheld, because that record's
// date is unknown.
func (h *history) gaps() (out []Gap) {
	if h.partial || len(h.events) == 0 {
		return nil
	}
	gap := func(from, to string, open bool) {
		if n := between(from, to); n >= GapDays {
			out = append(out, Gap{from, to, n, open})
		}
	}
	last := h.events[0].day
	for _, e := range h.events {
		gap(last, e.day, false)
		last = max(last, e.day)
	}
	gap(last, h.today, true)
	return out
}

// outages lists the outages declared by the authors of the vehicle's records. It omits outages that ended before the
// first record. Work done during an outage may have been logged late or not at all.
func (h *history) outages() (out []Outage) {
	if len(h.events) == 0 {
		return nil
	}
	first := h.events[0].EventTime.UTC().Format(time.RFC3339)
	authors := map[string]bool{}
	for _, e := range h.events {
		authors[e.Author] = true
	}
	// A member may declare the same outage twice: once while it is in progress, and again when it has ended. Use the
	// latest declaration of each outage.
	type begun struct{ member, from string }
	newest := map[begun]int{}
	for i, n := range h.in.Notices {
		if n.Record != nil && n.Record.Type == rectype.OutageDeclared {
			newest[begun{n.Record.Author, n.Record.Body.Get("from").Str}] = i
		}
	}
	for i, n := range h.in.Notices {
		if n.Record == nil || n.Record.Type != rectype.OutageDeclared || !authors[n.Record.Author] {
			continue
		}
		b := n.Record.Body
		o := Outage{Member: n.Record.Author, From: b.Get("from").Str, To: b.Get("to").Str, Reason: b.Get("reason").Str, Record: n.Hash}
		if o.To == "" && newest[begun{o.Member, o.From}] == i || o.To >= first {
			out = append(out, o)
		}
	}
	return out
}
