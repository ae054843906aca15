package effective

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Visits, sales and other released types can cite only odometer.reading/1. To cite a reading of version 2, they cite its
// stand-in: a reading of version 1 without a value, whose envelope refers to the real reading.

// standInCode marks a stand-in in the field "confirmed".
const standInCode = "stand_in"

// ReadingType returns the version of odometer.reading that a body needs. It prefers version 1, which every verifier knows.
func ReadingType(body jcs.Value) string {
	if max(body.Get("value").Int, body.Get("ecu_km").Int) > record.MaxOdometer {
		return rectype.OdometerReading2
	}
	return rectype.OdometerReading
}

// StandIn returns the body of the stand-in for a reading's body. The stand-in's envelope must have the reading's leaf
// hash as the only element of "refs".
func StandIn(reading jcs.Value) jcs.Value {
	return jcs.Make().With("confirmed", jcs.Texts([]string{standInCode})).With("result", jcs.Text("unreadable")).
		With("purpose", reading.Get("purpose")).With("source", reading.Get("source"))
}

// StandsFor returns the leaf hash that a stand-in refers to, or "" for any other record.
func StandsFor(r *record.Record) string {
	if r.Type != rectype.OdometerReading || r.Body.Has("value") || r.Body.Has("ecu_km") {
		return ""
	}
	refs := r.Envelope.Get("refs").List
	if len(refs) != 1 || !slices.Contains(r.Body.Get("confirmed").Strings(), standInCode) {
		return ""
	}
	return refs[0].Str
}

// findStandIns identifies the stand-ins. One that names no earlier reading of version 2 remains an unreadable reading.
func (h *History) findStandIns() {
	for i := range h.entries {
		e := &h.entries[i]
		if hash := StandsFor(e.Original); hash != "" {
			if real := h.byHash[hash]; real != nil && real.Index < e.Index && real.Original.Type == rectype.OdometerReading2 {
				e.StandsFor = hash
			}
		}
	}
}

// replaceStandIns makes every entry cite readings instead of their stand-ins.
func (h *History) replaceStandIns() {
	if !slices.ContainsFunc(h.entries, func(e Entry) bool { return e.StandsFor != "" }) {
		return
	}
	for i := range h.entries {
		e := &h.entries[i]
		if e.latest = h.resolved(e.latest); e.Current != nil {
			e.Current = e.latest
		}
	}
}

func (h *History) resolved(r *record.Record) *record.Record {
	for _, ref := range r.References() {
		if cited := h.byHash[ref.Hash]; cited != nil && cited.StandsFor != "" && ref.Type == rectype.OdometerReading {
			version := *r
			version.Body = r.Body.With(topField(ref), jcs.Text(cited.StandsFor))
			r = &version
		}
	}
	return r
}

// topField returns the name of the body's field that holds a reference.
func topField(ref record.Reference) string { return strings.TrimPrefix(ref.At, "body.") }
