package workshop

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/render"
)

// visitFormView is the data of visit.html and visit-amend.html.
type visitFormView struct {
	*visits.Review
	Heading     i18n.Message
	Editor      string
	Action      string      // receives the buttons that show the form again
	Facts       []form.Fact // see checkInFacts
	Work        jobEditor
	Conflicts   []conflictView // about the order's own values
	Roles       []visits.Role
	ShowPrices  bool
	EditContact bool
	Existing    []visits.Row // the vehicle's other bookings and open orders
	Asking      bool         // the check-in waits for the user to choose between them and another order
	Separate    bool         // the user wants another order nevertheless
	Reason      string       // of an amendment
}

// ContactKey changes whenever the choices about the typed customer change.
func (v visitFormView) ContactKey() string {
	return fmt.Sprint(v.OnFile, v.Question.Expected, v.Matches)
}

// Ticked reports whether an operation of the service plan is selected.
func (v visitFormView) Ticked(operation string) bool { return slices.Contains(v.Operations, operation) }

// Suggestion returns a warning's suggested mileage, formatted for the mileage field.
func (v visitFormView) Suggestion(warning visits.Warning) string {
	if warning.SuggestedUnit == v.Unit {
		return strconv.FormatInt(warning.SuggestedValue, 10)
	}
	return fmt.Sprintf("%d %s", warning.SuggestedValue, render.Unit(warning.SuggestedUnit).Symbol())
}

// HasThumbnail reports whether browsers can display a file.
func (visitFormView) HasThumbnail(file attachments.Attachment) bool {
	return media.Displayable(file.MediaType)
}

// showForm shows a form that is still being filled in. It does not report empty fields as errors.
func (p visitPages) showForm(r *ui.Request, v *visits.Visit) error {
	review, err := p.Visits.Review(r.Context(), r.Principal, v)
	if err != nil {
		return err
	}
	if v.VIN == "" {
		delete(review.Errors, "vin")
	}
	if v.Mileage == "" {
		delete(review.Errors, "km")
	}
	delete(review.Errors, "role")
	return p.renderForm(r, http.StatusOK, review)
}

// newFormView gives each rendering its own editor, because the page's base is the stored order at that moment.
func (p visitPages) newFormView(r *ui.Request, review *visits.Review, action string) (visitFormView, error) {
	view := visitFormView{
		Review: review, Heading: i18n.M("visit.title"), Editor: p.Visits.NewEditor(), Action: action, Roles: visits.Roles,
		Facts:      checkInFacts(review, r.Printer.Language),
		ShowPrices: r.Principal.Can(authz.ViewPrices), EditContact: r.Principal.Can(authz.EditCustomers),
		Conflicts: describeConflicts(review.Visit, "", action),
	}
	recalls, err := p.publishedRecalls(r, review)
	if err != nil {
		return view, err
	}
	view.Facts = append(view.Facts, recalls...)
	settings, err := p.Visits.Settings(r.Context(), r.Principal)
	view.Work = newJobEditor(r, review.Sheet, settings, review.Errors, action, view.Editor)
	view.Work.Packages = settings.Packages
	for i, row := range view.Work.Rows {
		view.Work.Rows[i].Conflicts = describeConflicts(review.Visit, row.ID, action)
	}
	return view, err
}

func (p visitPages) renderForm(r *ui.Request, status int, review *visits.Review) error {
	view, err := p.newFormView(r, review, "/visit/check")
	if err != nil {
		return err
	}
	view.Separate = r.FormValue("separate") != ""
	view.Asking = status == http.StatusConflict
	if view.Existing, err = p.existingOrders(r, review.Visit); err != nil {
		return err
	}
	if view.Stage != "" {
		view.Heading = orderTitle(visits.Row{Order: view.Order})
	} else if view.DraftBooking() {
		view.Heading = i18n.M("visit.book")
	}
	if view.Last != nil && view.Mileage == "" {
		view.Unit = view.Last.Unit
		if view.History != nil && view.History.Last != nil {
			view.Unit = view.History.OdometerUnit()
		}
	}
	page := ui.Page{Template: "visit", Title: view.Heading, Section: "visit"}
	if view.Stage != "" {
		page.Section = "orders"
	}
	if view.Revision > 0 {
		page.URL = EditURL(view.Visit)
	}
	return r.Render(status, page, view)
}

// publishedRecalls looks up the recalls of a vehicle whose history the garage cannot read until it is checked in.
func (p visitPages) publishedRecalls(r *ui.Request, review *visits.Review) ([]form.Fact, error) {
	if review.History != nil || review.Offline || review.Vehicle == "" || review.Reading() != nil {
		return nil, nil
	}
	open, err := p.OpenRecalls.Find(r.Context(), r.Principal, review.Vehicle)
	if err != nil {
		return nil, err
	}
	return open.Facts(), nil
}

// checkInFacts lists the facts that staff should know at check-in: any theft, doubts about the mileage, work that is
// due, and the warranties. It evaluates them at the mileage that the user has entered.
func checkInFacts(review *visits.Review, lang i18n.Language) []form.Fact {
	history := review.History
	if history == nil {
		if review.Offline && review.Vehicle != "" {
			return []form.Fact{{Tone: "none", Text: i18n.M("alert.offline")}}
		}
		return nil
	}
	var km int64
	if value, unit, ok := form.ParseReading(review.Mileage, review.Unit); ok && review.Reading() == nil {
		km = history.TotalKM(value, unit)
	} else if review.State == visits.Open {
		km = history.TotalKM(review.CurrentMileage(), review.Unit)
	}
	facts := vehicles.Alerts(history, lang)
	if history.Verdict != nil && history.Verdict.State == buyer.No {
		facts = append(facts, vehicles.Verdict(history, lang))
	}
	dueServices := vehicles.DueServices(history, km)
	facts = slices.Concat(facts, dueServices, vehicles.Warranties(history, km), vehicles.Software(history))
	for _, due := range vehicles.Due(history, km) {
		if len(dueServices) > 0 && due.Label.ID == "vehicle.next_service" {
			continue
		}
		text := i18n.M("visit.due", "item", due.Label, "status", due.Value)
		facts = append(facts, form.Fact{Tone: cmp.Or(due.Tone, "none"), Text: text, Detail: due.Detail})
	}
	return facts
}
