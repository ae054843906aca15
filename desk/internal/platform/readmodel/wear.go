package readmodel

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/record"
)

// Thresholds for worn parts.
const (
	padWearLimit = 80     // percent
	starterLimit = 12_000 // millivolts
	healthLimit  = 70_00  // state of health of the traction battery, in hundredths of a percent
)

// gauge describes a part, such as the brake pads, whose wear is measured by diagnostic scans.
type gauge struct {
	part   string
	fields []string // field names in the scan or in its brake_pad_wear object; the highest value is used
	assess func(value int64) (worn bool, description i18n.Message)
}

var gauges = []gauge{
	{"front pads", []string{"fl", "fr"}, func(percent int64) (bool, i18n.Message) {
		return percent >= padWearLimit, i18n.M("reminder.pads.front", "wear", percent)
	}},
	{"rear pads", []string{"rl", "rr"}, func(percent int64) (bool, i18n.Message) {
		return percent >= padWearLimit, i18n.M("reminder.pads.rear", "wear", percent)
	}},
	{"starter", []string{"battery_12v_mv"}, func(millivolts int64) (bool, i18n.Message) {
		volts := i18n.Hundredths(millivolts / 10)
		if millivolts < starterLimit {
			return true, i18n.M("reminder.starter", "volts", volts)
		}
		return false, i18n.M("reminder.starter.good", "volts", volts)
	}},
	{"traction", []string{"soh_100"}, func(health int64) (bool, i18n.Message) {
		return health < healthLimit, i18n.M("reminder.traction", "health", i18n.Hundredths(health))
	}},
}

// Wear is the latest measurement of a part.
type Wear struct {
	Part        string    // "front pads", "rear pads", "starter" or "traction"
	At          time.Time // zero if the part was never measured
	Worn        bool
	Description i18n.Message
}

// WearOf assesses every part from diagnostic scans, of which the oldest must come first. It uses the latest value of
// each field, because a scan may omit some fields.
func WearOf(scans []*record.Record) (parts []Wear) {
	for _, g := range gauges {
		wear, latest := Wear{Part: g.part}, make([]int64, len(g.fields))
		for _, scan := range scans {
			for _, field := range slices.Concat(scan.Body.Obj, scan.Body.Get("brake_pad_wear").Obj) {
				if i := slices.Index(g.fields, field.Name); i >= 0 {
					latest[i], wear.At = field.Value.Int, scan.EventTime
				}
			}
		}
		wear.Worn, wear.Description = g.assess(slices.Max(latest))
		wear.Worn = wear.Worn && !wear.At.IsZero()
		parts = append(parts, wear)
	}
	return parts
}

// RecordsOf returns the records in force of one type, oldest event first.
func (h *History) RecordsOf(recordType string) (records []*record.Record) {
	for _, result := range h.InForce {
		if r := result.Record; r != nil && r.Type == recordType {
			records = append(records, r)
		}
	}
	slices.SortStableFunc(records, func(a, b *record.Record) int { return a.EventTime.Compare(b.EventTime) })
	return records
}
