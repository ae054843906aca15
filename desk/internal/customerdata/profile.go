package customerdata

import (
	"fmt"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/scalar"
)

func profilePath(customer int64) string { return fmt.Sprint("/profiles/", customer) }

func customerNumber(customer int64) i18n.Message {
	return i18n.M("profiles.number", "customer", fmt.Sprint(customer))
}

// timelineItem is an entry of the timeline, prepared for display.
type timelineItem struct {
	Day    string
	Title  i18n.Message
	Values []ui.Cell // Detail is the label
	Origin i18n.Message
}

func (p pages) showProfile(r *ui.Request) error {
	profile, err := p.Profiles.Get(r.Context(), r.Principal, r.PathID("customer"), r.Printer.Zone, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := struct {
		profiles.Profile
		Number   i18n.Message
		Items    []timelineItem
		Pager    ui.Pager
		Consent  []consentItem
		IsStaff  bool
		AllFacts bool
	}{
		Profile: profile, Number: customerNumber(profile.ID), Pager: r.Pager("after", profile.Timeline.Next),
		Consent: p.consentItems(profile.Consents), IsStaff: r.Principal.Can(authz.ViewCustomers),
		AllFacts: r.Principal.Can(authz.ManageFlows),
	}
	for _, entry := range profile.Timeline.Items {
		if entry.Fact != nil {
			view.Items = append(view.Items, factItem(entry.Day, *entry.Fact))
		} else {
			view.Items = append(view.Items, p.vehicleItem(r, entry.Day, *entry.Vehicle))
		}
	}
	section := "flows"
	if view.IsStaff {
		section = "customers"
	}
	// The title omits the name, because the browser's history would retain it after an erasure.
	return r.Render(http.StatusOK, r.Page("customer-profile", section, i18n.M("profiles.title")), view)
}

func factItem(day string, fact profiles.Fact) timelineItem {
	kind := facts.Kinds[fact.Kind]
	item := timelineItem{Day: day, Title: facts.KindLabel(fact.Kind), Origin: sourceText(fact.Stored)}
	if fact.Received {
		item.Origin = i18n.M("profiles.received", "function", kind.Owner.Label())
	}
	for _, field := range kind.Fields {
		if value := fact.Fields[field]; value != "" && field != "date" {
			item.Values = append(item.Values, ui.Cell{Text: fieldValue(field, value), Detail: facts.FieldLabel(field)})
		}
	}
	return item
}

func sourceText(fact facts.Stored) i18n.Message {
	return i18n.M("profiles.source",
		"function", facts.Kinds[fact.Kind].Owner.Label(), "source", fact.Source, "id", fact.SourceID)
}

// fieldValue formats a stored value for the user's language.
func fieldValue(field, value string) i18n.Message {
	if value == "" {
		return i18n.Message{}
	}
	switch facts.FieldTypes[field] {
	case facts.Day:
		return i18n.Value(i18n.Day(value))
	case facts.Number:
		return i18n.Value(ui.WholeNumber(value))
	case facts.Amount:
		amount, _ := scalar.ParseAmount(value, "")
		return i18n.Value(amount)
	}
	return i18n.Raw(value)
}

func (p pages) vehicleItem(r *ui.Request, day string, event profiles.VehicleEvent) timelineItem {
	item := timelineItem{Day: day, Title: i18n.M("profiles.vehicle." + string(event.Type))}
	if event.Name != "" {
		item.Values = []ui.Cell{{Text: i18n.Raw(event.Name), Detail: i18n.M("column.vehicle")}}
	}
	item.Values = append(item.Values,
		ui.Cell{Text: i18n.Raw(event.VIN), Detail: facts.FieldLabel("vin"), URL: vehicles.Path(event.VIN)})
	if event.Type != profiles.Visited {
		return item
	}
	var work []string
	for _, line := range event.Visit.Lines {
		work = append(work, line.Work)
	}
	if len(work) > 0 {
		item.Values = append(item.Values,
			ui.Cell{Text: i18n.Value(vehicles.CodeLabels("component", work)), Detail: facts.FieldLabel("work")})
	}
	item.Origin = i18n.M("profiles.logged", "member", p.Log.Member(r.Context(), event.Visit.Workshop).LegalName)
	return item
}
