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

// StandIn turns an envelope into the stand-in for the reading with the given body and leaf hash.
func StandIn(d record.Draft, reading jcs.Value, hash string) record.Draft {
	d.Type, d.More = rectype.OdometerReading, []jcs.Field{{Name: "refs", Value: jcs.Texts([]string{hash})}}
	d.Body = jcs.Make().With("confirmed", jcs.Texts([]string{standInCode})).With("result", jcs.Text("unreadable")).
		With("purpose", reading.Get("purpose")).With("source", reading.Get("source"))
	return d
}

// StandsFor returns the leaf hash that a stand-in refers to, or "" for any other record.
func StandsFor(r *record.Record) string {
	if !IsStandIn(r.Type, r.Body) {
		return ""
	}
	if refs := r.Envelope.Get("refs").List; len(refs) == 1 {
		return refs[0].Str
	}
	return ""
}

// IsStandIn reports whether a body has the form of a stand-in.
func IsStandIn(recordType string, body jcs.Value) bool {
	return recordType == rectype.OdometerReading && !body.Has("value") && !body.Has("ecu_km") &&
		slices.Contains(body.Get("confirmed").Strings(), standInCode)
}

// CitedReadings lists the fields in which a body cites a reading, and may therefore need a stand-in. The target of a
// correction request is not among them.
func CitedReadings(def *record.Type, body jcs.Value) (fields []string) {
	for _, f := range def.Body {
		if ref, _ := f.Kind.(record.Ref); ref.Type == rectype.OdometerReading && f.Name != "target" && body.Has(f.Name) {
			fields = append(fields, f.Name)
		}
	}
	return fields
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
		if e.latest = h.Resolved(e.latest); e.Current != nil {
			e.Current = e.latest
		}
	}
}

// Resolved returns a record that cites readings instead of their stand-ins.
func (h *History) Resolved(r *record.Record) *record.Record {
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
