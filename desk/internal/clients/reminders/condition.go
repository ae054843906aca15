package reminders

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Thresholds for worn parts.
const (
	padWearLimit = 80     // percent
	starterLimit = 12_000 // millivolts
	healthLimit  = 70_00  // state of health of the traction battery, in hundredths of a percent
)

// gauge describes a part, such as the brake pads, whose wear is measured by diagnostic scans.
type gauge struct {
	topic  string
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

// read returns the gauge's value and when it was measured. It uses the latest value of each field, because a scan
// may omit some fields. The time is zero if none of the fields was ever measured.
func (g gauge) read(scans []*record.Record) (value int64, at time.Time) {
	latest := make([]int64, len(g.fields))
	for _, scan := range scans {
		for _, field := range slices.Concat(scan.Body.Obj, scan.Body.Get("brake_pad_wear").Obj) {
			if i := slices.Index(g.fields, field.Name); i >= 0 {
				latest[i], at = field.Value.Int, scan.EventTime
			}
		}
	}
	return slices.Max(latest), at
}

// faults describes a scan's trouble codes and warning light. The state is empty if there are none.
func faults(scan jcs.Value) (state string, description i18n.Message) {
	var codes []string
	for _, code := range scan.Get("dtcs").List {
		codes = append(codes, code.Get("code").Str)
	}
	slices.Sort(codes)
	codes = slices.Compact(codes)
	switch light := scan.Get("mil_on").Int == 1; {
	case light && len(codes) > 0:
		return "light " + strings.Join(codes, " "), i18n.M("reminder.light_and_codes", "codes", codes)
	case light:
		return "light", i18n.M("reminder.light")
	case len(codes) > 0:
		return strings.Join(codes, " "), i18n.M("reminder.codes", "codes", codes)
	}
	return "", i18n.M("reminder.no_faults")
}

// addCondition reports worn parts and warnings. There must be at least one scan, and the oldest must come first.
func (f *findings) addCondition(scans []*record.Record) {
	for _, g := range gauges {
		value, at := g.read(scans)
		if worn, description := g.assess(value); worn && !at.IsZero() {
			f.add(notify.WornPart, g.topic, "worn", description)
		} else {
			f.add(notify.WornPart, g.topic, "", description)
		}
	}
	// A scan at a workshop can clear a warning. It never raises a warning, because the vehicle is already being
	// attended to.
	latest := scans[len(scans)-1].Body
	if state, description := faults(latest); state == "" || latest.Get("source").Str != "workshop" {
		f.add(notify.Warning, "", state, description)
	}
}

// Condition explains the latest faults and measurements to the vehicle's owner, each with its date.
func Condition(history *readmodel.History) (facts []form.Fact) {
	scans := recordsOf(history, "diagnostic.scan/1")
	if len(scans) == 0 {
		return nil
	}
	add := func(attention bool, description i18n.Message, at time.Time) {
		fact := form.Fact{Tone: "good", Text: description, Detail: i18n.Value(i18n.Date(at))}
		if attention {
			fact.Tone = "warn"
		}
		facts = append(facts, fact)
	}
	latest := scans[len(scans)-1]
	state, description := faults(latest.Body)
	add(state != "", description, latest.EventTime)
	for _, g := range gauges {
		if value, at := g.read(scans); !at.IsZero() {
			worn, description := g.assess(value)
			add(worn, description, at)
		}
	}
	return facts
}

// Worn lists the parts that are worn according to the latest measurements. The possible parts are the front and rear
// brake pads, the starter battery and the traction battery.
func Worn(history *readmodel.History) (topics []string) {
	scans := recordsOf(history, "diagnostic.scan/1")
	for _, g := range gauges {
		value, at := g.read(scans)
		if worn, _ := g.assess(value); worn && !at.IsZero() {
			topics = append(topics, g.topic)
		}
	}
	return topics
}
