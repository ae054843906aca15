package demo

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/rectype"
)

// The vehicles of the warranty claims, by the state of the claim.
const (
	claimPaid = firstStory + iota
	claimPayable
	claimApproved
	claimRefused
	claimAppealed

	claimFiled    = 2
	claimForParts = dealersCar // the claim is filed, and the manufacturer is to supply the parts
)

// The vehicles with a wrong reading.
const (
	mistyped = firstStory + 5  // a digit is missing from a reading of this vehicle and the next two
	typedLow = firstStory + 13 // a reading is slightly lower than the one before
)

// caseStep is one form in a case.
type caseStep struct {
	daysAgo      int
	role, action string
	fields       []string // alternating names and values; a file field with any value gets a placeholder
}

func approveClaim(daysAgo int) caseStep {
	return caseStep{daysAgo, "manufacturer", "decide", []string{"line0", "yes"}}
}

func reduceClaim(daysAgo int, amount string) caseStep {
	return caseStep{daysAgo, "manufacturer", "decide", []string{
		"line0", "yes", "amount0", amount, "why", "The standard time for this repair is one hour.",
	}}
}

func refuseClaim(daysAgo int) caseStep {
	return caseStep{daysAgo, "manufacturer", "decide", []string{
		"line0", "no", "reason", "wear", "why", "The photo shows ordinary wear, which the warranty excludes.",
	}}
}

func appealClaim(daysAgo int) caseStep {
	return caseStep{daysAgo, "reception", "appeal", []string{
		"why", "The examination found a casting fault, not wear.", "file:examination", "",
	}}
}

func reportRepair(daysAgo int) caseStep {
	return caseStep{daysAgo, "reception", "report", []string{"done", "Replaced and road-tested.", "file:invoice", ""}}
}

func payClaim(daysAgo int) caseStep { return caseStep{daysAgo, "warranty_payments", "pay", nil} }

// claimWarranty files warranty claims, and takes each to a different state.
func claimWarranty(w *world) {
	for _, claim := range []struct {
		vehicle, daysAgo          int
		order                     string
		fault, work, group, price string
		steps                     []caseStep
	}{
		{
			claimPaid, 20, "OR-2011", "The thermostat sticks open.", "Replace the thermostat", "cooling", "214.60",
			[]caseStep{approveClaim(12), reportRepair(9), payClaim(4)},
		},
		{
			claimPayable, 12, "OR-2019", "The engine misfires on one cylinder.", "Replace an injector", "engine", "462.00",
			[]caseStep{approveClaim(9), reportRepair(2)},
		},
		{
			claimAppealed, 9, "OR-2024", "The gearbox whines in fifth gear.", "Replace the input shaft bearing", "gearbox",
			"894.50", []caseStep{refuseClaim(4), appealClaim(1)},
		},
		{
			claimRefused, 4, "OR-2029", "The timing chain rattles when cold.", "Replace the chain tensioner", "engine",
			"538.20", []caseStep{refuseClaim(1)},
		},
		{
			claimApproved, 4, "OR-2030", "The radiator leaks at a seam.", "Replace the radiator", "cooling", "427.80",
			[]caseStep{reduceClaim(2, "389.00")},
		},
		{claimForParts, 2, "OR-2034", "The turbocharger whistles.", "Replace the turbocharger", "engine", "312.00", nil},
		{claimFiled, 1, "OR-2041", "The water pump leaks at the shaft seal.", "Replace the water pump", "cooling", "381.40", nil},
	} {
		v, arrival := w.vehicle(claim.vehicle), w.ago(claim.daysAgo, 8)
		w.offline(arrival, func() { w.reading(garage, arrival, v.vin, "warranty_claim", v.km(arrival)) })
		filing := caseStep{claim.daysAgo, "reception", "claim", []string{
			"broken", claim.fault, "order", claim.order, "work0", claim.work, "group0", claim.group, "price0", claim.price,
			"file:photo", "",
		}}
		filing.fields = append(filing.fields, "hours0", "1.5", "part0", fmt.Sprintf("82%05d", claim.vehicle*137))
		if claim.vehicle == claimForParts {
			filing.fields = append(filing.fields, "parts", "yes", "file:specialist_report", "")
		}
		w.scheduleCase(v.vin, append([]caseStep{filing}, claim.steps...))
	}
}

// scheduleCase opens a case with the first step, and continues it with the others.
func (w *world) scheduleCase(vin string, steps []caseStep) {
	var id string
	for _, s := range steps {
		w.at(w.ago(s.daysAgo, 9), func() { id = w.takeStep(vin, id, s) })
	}
}

// takeStep submits a form in a case, or opens a case if the ID is empty. It returns the case's ID.
func (w *world) takeStep(vin, id string, s caseStep) string {
	id, err := w.users[s.role].submitCaseForm(w.ctx, vin, id, s)
	if err != nil {
		w.check(fmt.Errorf("submit the form %s for %s: %w", s.action, vin, err))
	}
	return id
}

func (u user) submitCaseForm(ctx context.Context, vin, id string, s caseStep) (string, error) {
	request := casework.Request{By: u.Principal, Printer: i18n.NewPrinter(i18n.English, time.UTC), VIN: vin, Case: id}
	if id == "" {
		request.Opening = s.action
	}
	u.desk.Model.Invalidate(vin)
	result, err := u.desk.Cases.Show(ctx, request, "")
	if err != nil {
		return "", err
	}
	views := result.Page.Others
	if result.Page.Main != nil {
		views = append(views, *result.Page.Main)
	}
	i := slices.IndexFunc(views, func(view form.View) bool { return view.Name == s.action })
	if i < 0 {
		return "", fmt.Errorf("the case does not offer it to %s", u.Name)
	}
	posted := fill(views[i], s.fields...)
	if result, err = u.desk.Cases.Submit(ctx, request, posted); result.Page != nil {
		return "", result.Page.Errors
	}
	if err = cmp.Or(err, u.await(ctx, views[i].ID)); err == nil {
		result, err = u.desk.Cases.Show(ctx, request, views[i].ID)
	}
	return path.Base(result.URL), err
}

// contestReadings enters wrong mileages. The garage disputes a rollback, and requests the correction of three typos.
func contestReadings(w *world) {
	var suspect string
	visited, sold, noticed := w.ago(20, 8), w.ago(12, 8), w.ago(2, 8)
	w.offline(sold, func() { suspect = w.reading(otherGarage, sold, vin(clocked), "sale", 19_400) })
	w.at(w.ago(4, 9), func() {
		dispute := w.takeStep(vin(clocked), "", caseStep{role: "reception", action: "dispute", fields: []string{
			"claim", "rolled_back", "targets", suspect, "for", "buyer", "arbitrator", arbitration,
			"say", "Our customer bought the van at 19,400 km. We serviced it at over 32,000 km.",
		}})
		w.enter(otherGarage, w.now(), rectype.DisputeAnswered, vin(clocked),
			fmt.Sprintf(`{"case": %q, "prev": %[1]q, "position": "no_knowledge"}`, dispute))
	})

	for i, author := range []struct{ member, purpose string }{
		{station, "inspection"}, {insurer, "insurance"}, {lessor, "periodic"},
	} {
		var typo string
		car := w.vehicle(mistyped + i)
		w.offline(visited, func() { typo = w.reading(author.member, visited, car.vin, author.purpose, car.km(visited)/10) })
		w.offline(noticed, func() { w.reading(garage, noticed, car.vin, "service_in", car.km(noticed)) })
		w.at(w.ago(2, 9), func() {
			w.takeStep(car.vin, "", caseStep{role: "reception", action: "wrong", fields: []string{
				"target", typo, "km", fmt.Sprint(car.km(visited)), "file:proof", "", "say", "The last digit is missing.",
			}})
		})
	}

	car, earlier := w.vehicle(typedLow), w.ago(4, 8)
	w.offline(earlier, func() { w.reading(garage, earlier, car.vin, "service_in", car.km(earlier)) })
	w.offline(noticed, func() { w.reading(station, noticed, car.vin, "inspection", car.km(earlier)-900) })
}
