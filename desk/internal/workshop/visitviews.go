package workshop

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/render"
)

// minVisitLines is the number of work lines that an empty form shows.
const minVisitLines = 2

// visitFormView is the data of visit.html.
type visitFormView struct {
	*visits.Review
	Heading       i18n.Message
	Editor        string
	OnFile        visits.Contact // the plate and customer stored for the vehicle
	Facts         []form.Fact    // see checkInFacts
	Payers        []string
	PartOrigins   []string
	SuggestedWork []i18n.Message
	ShowPrices    bool
	EditContact   bool
	Existing      []visits.Row // the vehicle's other bookings and open orders
	Asking        bool         // the check-in waits for the user to choose between them and another order
	Separate      bool         // the user wants another order nevertheless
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
	return p.renderForm(r, http.StatusOK, review)
}

func (p visitPages) renderForm(r *ui.Request, status int, review *visits.Review) (err error) {
	view := visitFormView{
		Review: review, Heading: i18n.M("visit.title"), Editor: cmp.Or(r.PostForm.Get("editor"), p.Visits.NewEditor()),
		Payers: visits.Payers, SuggestedWork: visits.SuggestedWork(),
		PartOrigins: visits.PartOrigins,
		Facts:       checkInFacts(review, r.Printer.Language),
		ShowPrices:  r.Principal.Can(authz.ViewPrices), EditContact: r.Principal.Can(authz.EditCustomers),
	}
	if view.OnFile, err = contactOnFile(r, p.Customers, view.VIN); err != nil {
		return err
	}
	view.Separate = r.FormValue("separate") != ""
	view.Asking = status == http.StatusConflict
	if view.Existing, err = p.existingOrders(r, review.Visit); err != nil {
		return err
	}
	if view.Stage != "" {
		view.Heading = i18n.M("repair.title")
	} else if view.DraftBooking() {
		view.Heading = i18n.M("visit.book")
	}
	for len(view.Lines) < minVisitLines {
		view.Lines = append(view.Lines, visits.Line{})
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

// contactOnFile returns the plate and customer of a vehicle, if the VIN is valid and the user may see them.
func contactOnFile(r *ui.Request, directory *customers.Service, typedVIN string) (visits.Contact, error) {
	vehicle, _ := authz.VehicleID(typedVIN)
	if vehicle == "" || !r.Principal.Can(authz.ViewCustomers) {
		return visits.Contact{}, nil
	}
	stored, err := directory.OfVehicle(r.Context(), r.Principal, vehicle)
	return visits.Contact{Plate: stored.Plate, Name: stored.Customer.Name, Phone: stored.Customer.Phone}, err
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

// savedVisitView is the data of visit-saved.html.
type savedVisitView struct {
	orderView
	Heading      i18n.Message
	ProgressForm form.View
	Pending      bool
	Refusal      *i18n.Error // nil unless the log refused a record
	SentFiles    int         // number of unerased files attached to pending or accepted records

	CanInvoice   bool
	CanOpenCases bool
	CanCorrect   bool
	Correction   string // the corrected mileage as typed
	Errors       form.Errors
}

// Steps returns the order's progress. A cancelled order has none.
func (v savedVisitView) Steps() (steps []step) {
	current := slices.IndexFunc(lanes, func(l lane) bool { return slices.Contains(l.stages, v.Stage) })
	for i, l := range lanes {
		if current >= 0 && (l.name != "waiting" || i == current) {
			steps = append(steps, step{Label: l.label(), Done: i < current, Current: i == current})
		}
	}
	return steps
}

// Badge returns the order's stage.
func (v savedVisitView) Badge() ui.Cell { return stageBadge(v.Stage) }

type step struct {
	Label         i18n.Message
	Done, Current bool
}

func (p visitPages) renderSaved(r *ui.Request, v *visits.Visit, problems form.Errors) (err error) {
	view := savedVisitView{
		Heading: i18n.M("repair.title"), Pending: v.Outcome.Has(submit.Pending),
		ProgressForm: progressForm(r, v, problems),
		CanInvoice:   r.Principal.Can(authz.ManageBilling),
		CanOpenCases: r.Principal.Can(authz.OpenCases),
		CanCorrect:   p.Visits.Correctable(v), Correction: r.PostForm.Get("km"), Errors: problems,
	}
	if view.orderView, err = p.lookUpOrder(r, v); err != nil {
		return err
	}
	if v.WorkID != 0 {
		view.Heading = i18n.M("visit.saved")
	}
	if view.Pending {
		view.Heading = i18n.M("visit.saved.pending")
	}
	if refusal, ok := errors.AsType[*i18n.Error](v.Outcome.Err()); ok {
		view.Heading, view.Refusal = i18n.M("visit.saved.refused"), refusal
	}
	for _, file := range v.Attachments {
		if file.State != attachments.Erased && !slices.Contains(v.UnsentFiles(), file) {
			view.SentFiles++
		}
	}
	page := ui.Page{Template: "visit-saved", Title: view.Heading, Section: "orders", URL: v.Path()}
	return r.Render(ui.FormStatus(problems), page, view)
}
