package vehicles

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/judge"
)

// Alerts lists any theft, write-off or damage, and any doubt about the latest reading.
func Alerts(history *readmodel.History, lang i18n.Language) (facts []form.Fact) {
	if history.Verdict != nil {
		for _, b := range history.In(lang).Verdict.Beside {
			serious := b.Sign == buyer.Bad && !strings.HasPrefix(b.Code, "inspection") // Due reports inspections
			if serious || b.Code == "damage" || b.Code == "recovered" {
				facts = append(facts, form.Fact{Tone: string(b.Sign), Text: i18n.Raw(b.Sentence)})
			}
		}
	}
	readings := history.Readings()
	if len(readings) == 0 {
		return facts
	}
	latest := slices.MaxFunc(readings, func(a, b judge.Reading) int {
		return cmp.Or(cmp.Compare(a.Seconds, b.Seconds), cmp.Compare(a.Index, b.Index))
	})
	effective := i18n.Distance(latest.Effective.Value, latest.Effective.Unit)
	if latest.Effective.Value != latest.Entered.Value {
		entered := i18n.Distance(latest.Entered.Value, latest.Entered.Unit)
		text := i18n.M("alert.corrected", "entered", entered, "mileage", effective)
		facts = append(facts, form.Fact{Tone: "warn", Text: text})
	}
	if history.Contradicts(latest.Hash) {
		facts = append(facts, form.Fact{Tone: "warn", Text: i18n.M("alert.contradicts", "mileage", effective)})
	}
	return facts
}

// alertsBesideVerdict is like Alerts, but omits an alert that would repeat the verdict.
func alertsBesideVerdict(history *readmodel.History, lang i18n.Language) []form.Fact {
	stated := Verdict(history, lang).Detail.String()
	refuted := history.Verdict != nil && history.Verdict.State == buyer.No
	return slices.DeleteFunc(Alerts(history, lang), func(alert form.Fact) bool {
		return alert.Text.String() == stated || refuted && alert.Text.ID == "alert.contradicts"
	})
}

// DueServices lists the services that are overdue, due, due soon or unclear. The argument km is the vehicle's current
// total distance, which the history may not show yet. Pass 0 to use only the history.
func DueServices(history *readmodel.History, km int64) (facts []form.Fact) {
	for _, service := range history.Meaning.Answers.Outstanding(km) {
		if fact, listed := describeService(history, service); listed {
			facts = append(facts, fact)
		}
	}
	return facts
}

// describeService returns false for a service that is far off.
func describeService(history *readmodel.History, service answers.OpenService) (form.Fact, bool) {
	fact, limit := form.Fact{Tone: "warn"}, ServiceLimit(history, service)
	switch {
	case service.State == answers.Overdue:
		fact.Text = i18n.M("alert.service_overdue", "limit", limit)
	case service.State == answers.Due:
		fact.Text = i18n.M("alert.service_due", "limit", limit)
	case service.Soon:
		fact.Text = i18n.M("alert.service_soon", "limit", limit)
	case service.State == answers.Unclear:
		fact.Tone, fact.Text = "none", i18n.M("alert.service_unclear", "limit", limit)
	default:
		return form.Fact{}, false
	}
	if fact.Detail = i18n.M("alert.advised"); service.Plan != "" {
		fact.Detail = i18n.M("alert.operations", "operations", service.Operations)
	}
	return fact, true
}

// ServiceLimit states when a service is due, with its distance as the vehicle's odometer will show it. A
// distance that was reached before the odometer was replaced is marked as a total.
func ServiceLimit(history *readmodel.History, service answers.OpenService) i18n.Message {
	if history.Last == nil {
		return ServiceLimitIn("KMT", service)
	}
	limit := ServiceLimitIn(history.OdometerUnit(), service)
	if service.KM > 0 && service.OdometerKM == service.KM && earlierDistance(history) > 0 {
		return i18n.M("alert.limit_total", "limit", limit)
	}
	return limit
}

// ServiceLimitIn is like ServiceLimit for an odometer with the given unit.
func ServiceLimitIn(unit string, service answers.OpenService) i18n.Message {
	if service.Day == "" && service.KM == 0 {
		return i18n.M("alert.limit_unknown")
	}
	return dayOr(service.Day, scalar.Distance{Value: service.OdometerKM, Unit: "KMT"}.In(unit), unit)
}

// Warranties states for each warranty whether it is in force, and gives the reason if it is not. The argument km has
// the same meaning as for DueServices.
func Warranties(history *readmodel.History, km int64) (facts []form.Fact) {
	for _, cover := range history.Meaning.Answers.Covers {
		fact := form.Fact{Tone: "warn", Detail: i18n.M("vehicle.covered", "groups", CodeLabels("component", cover.Groups))}
		limit := i18n.Distance(cover.LimitKM, "KMT")
		switch {
		case cover.State == answers.CoverExpired:
			fact.Text = i18n.M("alert.cover.expired", "date", i18n.Day(cover.Ends))
		case cover.State == answers.CoverSold:
			fact.Text = i18n.M("alert.cover.sold")
		case cover.State == answers.CoverExhausted, cover.LimitKM > 0 && km > cover.LimitKM:
			fact.Text = i18n.M("alert.cover.exhausted", "mileage", limit)
		case cover.State == answers.CoverAhead:
			fact.Text = i18n.M("alert.cover.ahead", "date", i18n.Day(cover.Starts))
		case cover.State == answers.CoverUnclear:
			fact.Text = i18n.M("alert.cover.unclear", "mileage", limit)
		default:
			fact.Tone, fact.Text = "good", i18n.M("visit.cover", "date", DayOrDistance(cover.Ends, cover.LimitKM))
		}
		facts = append(facts, fact)
	}
	return facts
}
