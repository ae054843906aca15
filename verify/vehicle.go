package verify

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/cases"
)

// Vehicle holds the facts that determine read access to one vehicle, at one position in the log.
type Vehicle struct {
	VIN     string          // a VIN, or short/<number>
	Authors map[string]bool // members that worked on the vehicle; see Take
	Grants  []Grant         // grants, in log order
	Cases   []cases.Part    // cases other than recalls
	Owned   time.Time       // start of the current ownership, as far as the log shows

	writers map[string]bool // authors of all records passed to Take
}

// Take updates v from a vehicle or workshop record. It notes who worked on the vehicle and which grants a sale has
// ended. v.Grants must already be filled in.
func (a *Authority) Take(v *Vehicle, r *record.Record, index uint64) {
	if v.writers == nil {
		v.writers = map[string]bool{}
	}
	v.writers[r.Author] = true
	if k := a.Key(r); k != nil && k.Device == nil && atVehicle(r) {
		v.Authors[r.Author] = true
	}
	if !answers.OtherOwner(r) {
		return
	}
	since := r.EventTime
	if r.Precision == "date" { // events on the day of the sale may belong to the previous owner
		since = since.AddDate(0, 0, 1)
	}
	if v.Owned.Before(since) {
		v.Owned = since
	}
	for i := range v.Grants {
		if g := &v.Grants[i]; g.Index < index && g.OfOwner() && g.Sold == "" {
			g.Sold = Hex(r.Hash)
		}
	}
}

// allBy reports whether a member wrote every record of the vehicle.
func (v *Vehicle) allBy(m *Member) bool { return m != nil && len(v.writers) == 1 && v.writers[m.Name] }

// atVehicle reports whether a record shows that its author read or worked on the vehicle in person.
func atVehicle(r *record.Record) bool {
	switch r.Type {
	case rectype.OdometerReading, rectype.OdometerReading2: // "document" covers readings imported from a workshop's own books
		return contains([]string{"visual", "photo", "obd", "document"}, r.Body.Get("source").Str)
	case rectype.DiagnosticScan:
		return r.Body.Get("source").Str == "workshop"
	case rectype.SoftwareUpdated:
		return r.Body.Get("method").Str == "shop"
	case rectype.OdometerReplaced, rectype.OdometerRollover, rectype.ServiceVisit, rectype.PartFitted, rectype.InspectionResult,
		rectype.RecallRemedied, rectype.WarrantyJobReport:
		return true
	}
	return false
}

// concerns reports whether a record is filed in, or is the subject of, a case that involves the member. A case
// involves the member if the member is a party to it or decides it.
func (a *Authority) concerns(m *Member, v *Vehicle, r *record.Record, now time.Time) bool {
	hash, of := Hex(r.Hash), r.Body.Get("case").Str
	return slices.ContainsFunc(v.Cases, func(c cases.Part) bool {
		return (hash == c.Case || of == c.Case || contains(c.Records, hash)) && c.Lives(now) && (c.Party(m.Name) || a.decider(m, v, &c))
	})
}

// decides reports whether a member may decide one of the vehicle's cases. Such a member needs to read the vehicle's
// history.
func (a *Authority) decides(m *Member, v *Vehicle, now time.Time) bool {
	return slices.ContainsFunc(v.Cases, func(c cases.Part) bool { return c.Lives(now) && a.decider(m, v, &c) })
}

func (a *Authority) decider(m *Member, v *Vehicle, c *cases.Part) bool {
	return c.Decider(m.Name, m.Kinds, a.Makers(record.VehicleSubject(v.VIN)))
}

// WholeIdentifier reports whether wmi identifies a single manufacturer. A complete identifier consists of VIN
// positions 1 to 3, plus positions 12 to 14 if the third character is 9 (49 CFR 565, ISO 3780).
func WholeIdentifier(wmi string) bool { return (wmi[2] == '9') == (len(wmi) == 6) }

// makes reports whether a VIN matches one of the member's complete manufacturer identifiers.
func (m *Member) makes(vin string) bool {
	return slices.ContainsFunc(m.WMI, func(wmi string) bool { return WholeIdentifier(wmi) && matches(vin, wmi) })
}

// sharesIdentifier is the looser match used at feature level 1, which accepts an identifier of either length.
func (m *Member) sharesIdentifier(vin string) bool {
	return slices.ContainsFunc(m.WMI, func(wmi string) bool { return matches(vin, wmi) })
}

// matches reports whether a VIN contains the manufacturer identifier wmi at the positions reserved for that
// identifier.
func matches(vin, wmi string) bool {
	v, err := record.ParseVIN(vin)
	return err == nil && (wmi == string(v[:3]) || wmi == string(v[:3]+v[11:14]))
}

// isMaker reports whether a member is a vehicle's manufacturer at the log's feature level.
func (a *Authority) isMaker(m *Member, vin string) bool {
	if a.Governance.Level < 2 {
		return m.sharesIdentifier(vin)
	}
	return m.makes(vin)
}
