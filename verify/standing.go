package verify

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Standing indicates that a record is more or less credible than usual, based on the membership records of its
// author. It is empty for an ordinary record. It affects only the mileage verdict, never a record's validity.
type Standing string

// The values of Standing.
const (
	StandingInspector   Standing = "inspector"   // the author acted as an inspection body
	StandingFraud       Standing = "fraud"       // the author is currently suspended for dishonesty
	StandingCompromised Standing = "compromised" // the record was logged after its key had been compromised
)

// fraudStems lists the word stems that identify a suspension for dishonesty. Stems are used because the governors
// can give any code as the reason for a suspension.
var fraudStems = []string{
	"fraud", "forge", "fals", "fake", "fabricat", "tamper", "manipul", "clock", "rollback", "dishonest", "misconduct",
}

// standing returns the current standing of a record that was logged at the given position.
func (a *Authority) standing(r *record.Record, at Place) Standing {
	m := a.Members[r.Author]
	if m == nil {
		return ""
	}
	if k := a.keyAt(r, at.Index); k != nil && k.Revoked != nil && k.Revoked.Reason == compromised {
		if since, _ := record.ParseUTC(k.Revoked.Since); at.Time >= since.UnixMilli() {
			return StandingCompromised
		}
	}
	inReason := func(stem string) bool { return strings.Contains(strings.ToLower(m.Suspended.Reason), stem) }
	if m.Suspended != nil && slices.ContainsFunc(fraudStems, inReason) {
		return StandingFraud
	}
	// Many test stations are also garages. They count as inspection bodies only for readings taken at an inspection.
	trades := slices.Contains(m.Kinds, "DLR") || slices.Contains(m.Kinds, "FIN")
	if slices.Contains(m.Kinds, "PTI") && (!trades || r.Body.Get("purpose").Str == "inspection") {
		return StandingInspector
	}
	return ""
}

// Standings returns the non-empty standings of the odometer readings among results, by hex leaf hash.
func (a *Authority) Standings(results []Result) map[string]Standing {
	standings := map[string]Standing{}
	for _, e := range results {
		if e.Record == nil || !rectype.IsReading(e.Record.Type) {
			continue
		}
		if s := a.standing(e.Record, Place{e.Index, e.Time}); s != "" {
			standings[Hex(e.Hash)] = s
		}
	}
	return standings
}
