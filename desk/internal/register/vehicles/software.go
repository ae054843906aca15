package vehicles

import (
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Software compares each control unit's last recorded software with the version that the manufacturer requires.
// Version strings have no defined order, so any mismatch counts as an outstanding update. The result is empty if
// records are withheld.
func Software(history *readmodel.History) (facts []form.Fact) {
	if !history.Complete() {
		return nil
	}
	installed := map[string]*record.Record{}
	for _, result := range history.InForce {
		if r := result.Record; r != nil && r.Type == rectype.SoftwareUpdated {
			if latest := installed[controlUnit(r)]; latest == nil || !r.EventTime.Before(latest.EventTime) {
				installed[controlUnit(r)] = r
			}
		}
	}
	required := requiredSoftware(history)
	for _, unit := range slices.Sorted(maps.Keys(required)) {
		fact := form.Fact{Tone: "warn", Text: i18n.M("software.outstanding", "unit", unit, "version", required[unit])}
		if r := installed[unit]; r != nil && strings.EqualFold(r.Body.Get("after").Str, required[unit]) {
			fact = form.Fact{Tone: "good", Text: i18n.M("software.current", "unit", unit, "version", required[unit])}
		} else if r != nil {
			fact.Detail = i18n.M("software.installed", "version", r.Body.Get("after").Str)
		}
		facts = append(facts, fact)
	}
	return facts
}

func controlUnit(r *record.Record) string { return strings.ToUpper(r.Body.Get("ecu").Str) }

// requiredSoftware returns the latest required version for each control unit. It ignores requirements that were not
// published by the vehicle's manufacturer.
func requiredSoftware(history *readmodel.History) map[string]string {
	required := map[string]string{}
	for _, notices := range history.Response.Notices {
		for _, entry := range notices.Entries {
			if !slices.Contains(history.Response.Makers, notices.Member) ||
				!strings.Contains(entry.Note, rectype.SoftwareRequired) {
				continue
			}
			r, err := record.Open([]byte(entry.Note))
			if err == nil && r.Type == rectype.SoftwareRequired && record.PlanFits(r, history.VIN) {
				required[controlUnit(r)] = r.Body.Get("version").Str
			}
		}
	}
	return required
}
