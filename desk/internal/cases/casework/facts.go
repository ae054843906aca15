package casework

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify/answers"
)

// claimFacts lists the evidence to consider before making or deciding a claim.
func claimFacts(history *readmodel.History, caseID string, printer *i18n.Printer) []form.Fact {
	verdict := []form.Fact{vehicles.Verdict(history, printer.Language)}
	return slices.Concat(verdict, warrantyFacts(history.Assess(caseID)), vehicles.Software(history))
}

// warrantyFacts describes the vehicle's warranties and services. The result is empty unless the member may read the
// whole history.
func warrantyFacts(a readmodel.Assessment) (facts []form.Fact) {
	if !a.Complete {
		return nil
	}
	for _, cover := range a.Covers {
		covered := i18n.M("vehicle.covered", "groups", vehicles.CodeLabels("component", cover.Groups))
		facts = append(facts, form.Fact{Tone: "good", Text: covered, Detail: vehicles.CoverLimit(cover)})
	}
	for _, cover := range a.Unclear {
		facts = append(facts, form.Fact{
			Tone: "warn", Text: i18n.M("claim.fact.cover_unclear"), Detail: vehicles.CoverLimit(cover),
		})
	}
	if len(a.Covers)+len(a.Unclear) == 0 {
		facts = append(facts, form.Fact{Tone: "warn", Text: i18n.M("claim.fact.no_cover")})
	}
	if a.ClaimKM != nil {
		mileage := i18n.M("claim.fact.mileage", "distance", i18n.Distance(*a.ClaimKM, "KMT"))
		facts = append(facts, form.Fact{Tone: "none", Text: mileage})
	}
	switch {
	case !a.HasPlan:
		facts = append(facts, form.Fact{Tone: "none", Text: i18n.M("claim.fact.no_plan")})
	case len(a.Missed) == 0:
		facts = append(facts, form.Fact{Tone: "good", Text: i18n.M("claim.fact.serviced")})
	}
	for _, missed := range a.Missed {
		facts = append(facts, missedServiceFact(missed.Service))
	}
	return facts
}

func missedServiceFact(service answers.Service) form.Fact {
	var dueKM int64
	if service.DueKM != nil {
		dueKM = *service.DueKM
	}
	due := vehicles.DayOrDistance(service.DueDay, dueKM)
	if service.Day != "" {
		return form.Fact{
			Tone: "warn", Text: i18n.M("claim.fact.late", "due", due),
			Detail: i18n.M("claim.fact.late.detail", "day", i18n.Day(service.Day)),
		}
	}
	return form.Fact{
		Tone: "warn", Text: i18n.M("claim.fact.missed", "due", due), Detail: i18n.M("claim.fact.missed.detail"),
	}
}
