package reminders

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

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
	for _, wear := range readmodel.WearOf(scans) {
		state := ""
		if wear.Worn {
			state = "worn"
		}
		f.add(notify.WornPart, wear.Part, state, wear.Description)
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
	scans := history.RecordsOf(rectype.DiagnosticScan)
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
	for _, wear := range readmodel.WearOf(scans) {
		if !wear.At.IsZero() {
			add(wear.Worn, wear.Description, wear.At)
		}
	}
	return facts
}
