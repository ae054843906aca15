package verify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// CheckReference validates a reference in r, which must have passed Check. The argument other is the referenced
// record, or nil if it does not exist. The caller ensures that the referenced record precedes r.
func (a *Authority) CheckReference(r *record.Record, ref record.Reference, other *record.Record) error {
	if other != nil && other.Type == rectype.OdometerReading2 && ref.Type == rectype.OdometerReading && concerns(other, r.Vehicle()) {
		return fault.New("reference", ref.At, ref.Hash+" is an "+other.Type+", which this type can cite only through a stand-in").
			WithHint("`milepost record new --submit` writes the stand-in; docs/reference/corrections.md describes it")
	}
	if other == nil || ref.Type != "" && other.Type != ref.Type || r.Vehicle() == "" || !concerns(other, r.Vehicle()) {
		return noReference(r, ref)
	}
	switch r.Type {
	case rectype.AccessGranted:
		// The member that makes the grant must show that the vehicle was present. It does so by citing an odometer
		// reading that it took on the same day.
		day := func(r *record.Record) string { return r.EventTime.Format(time.DateOnly) }
		if r.Body.Get("basis").Str == "presence" && (other.Author != r.Author || day(other) != day(r)) {
			return fault.New("presence", ref.At, "the basis \"presence\" requires a reading by the same member on the same day")
		}
	case rectype.AccessRevoked:
		if m := a.Members[r.Author]; other.Author != r.Author && !(m != nil && contains(m.Kinds, "MFR")) {
			return fault.New("not_allowed", ref.At, fmt.Sprintf("the grant is by %s; only that member and manufacturers can revoke it", other.Author))
		}
	case rectype.DocumentsShared:
		if ref.At == "body.with.readers_of" && other.Author != r.Author {
			return fault.New("not_allowed", ref.At, "the record is by "+other.Author+": only its author can share its documents")
		}
	}
	return nil
}

// concerns reports whether a record is in any of a vehicle's histories.
func concerns(r *record.Record, vehicle string) bool {
	return slices.ContainsFunc(historiesAbout(vehicle), r.Lists)
}

// historiesAbout returns the vehicle, workshop and access subjects for a vehicle subject.
func historiesAbout(vehicle string) []string {
	vin := strings.TrimPrefix(vehicle, "vehicle/")
	return []string{vehicle, "workshop/" + vin, "access/" + vin}
}

func noReference(r *record.Record, ref record.Reference) error {
	what, where := ref.Type, historyOf(ref.Type, r.Vehicle())
	if what == "" {
		what, where = "record", "a history of "+r.Vehicle()
	}
	return fault.New("reference", ref.At, fmt.Sprintf("%s is not an earlier %s in %s", ref.Hash, what, where)).
		WithHint("submit that record first, or in the same submission before this one")
}

// historyOf returns the vehicle's history that holds records of a type, or "" if the type is unknown.
func historyOf(typ, vehicle string) string {
	def := record.Lookup(typ)
	if def == nil {
		return ""
	}
	return def.Subjects[0] + "/" + strings.TrimPrefix(vehicle, "vehicle/")
}
