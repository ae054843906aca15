package staff

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/customers"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/readmodel"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/internal/desk/ui"
	"github.com/milepost-log/milepost/internal/desk/vehicles"
	"github.com/milepost-log/milepost/internal/desk/visits"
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
	Facts         []form.Fact    // warranty cover and work that is due
	Payers        []string
	SuggestedWork []i18n.Message
	ShowPrices    bool
	EditContact   bool
}

// HasRecall reports whether a line already covers a recall campaign.
func (v visitFormView) HasRecall(campaign string) bool {
	return slices.ContainsFunc(v.Lines, func(line visits.Line) bool { return line.Campaign == campaign })
}

// Suggestion returns the text for the mileage field that applies a warning's suggestion.
func (v visitFormView) Suggestion(warning visits.Warning) string {
	if warning.SuggestedUnit == v.Unit {
		return strconv.FormatInt(warning.SuggestedValue, 10)
	}
	return fmt.Sprintf("%d %s", warning.SuggestedValue, render.Unit(warning.SuggestedUnit).Symbol())
}

// HasThumbnail reports whether browsers can display a file.
func (visitFormView) HasThumbnail(file attachments.Attachment) bool {
	return attachments.Displayable(file.MediaType)
}

// showForm shows a form that is still being filled in, so empty fields are not errors.
func (p *VisitPages) showForm(r *ui.Request, v *visits.Visit) error {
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

func (p *VisitPages) renderForm(r *ui.Request, status int, review *visits.Review) (err error) {
	view := visitFormView{
		Review: review, Heading: i18n.M("visit.title"), Editor: cmp.Or(r.PostForm.Get("editor"), p.Visits.NewEditor()),
		Payers: visits.Payers, SuggestedWork: visits.SuggestedWork(),
		ShowPrices: r.Principal.Can(authz.ViewPrices), EditContact: r.Principal.Can(authz.EditCustomers),
	}
	if view.OnFile, err = contactOnFile(r, p.Customers, view.VIN); err != nil {
		return err
	}
	if view.Reading() != nil {
		view.Heading = i18n.M("visit.title.work")
	}
	for len(view.Lines) < minVisitLines {
		view.Lines = append(view.Lines, visits.Line{})
	}
	if history := view.History; history != nil {
		view.Facts = checkInFacts(history)
		if history.Last != nil && view.Mileage == "" {
			view.Unit = history.Last.Unit
		}
	}
	page := ui.Page{Template: "visit", Title: view.Heading, Section: "visit"}
	if view.Revision > 0 {
		page.URL = editURL(view.Visit)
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

func checkInFacts(history *readmodel.History) (facts []form.Fact) {
	for _, cover := range history.Covers() {
		text := i18n.M("visit.cover", "date", i18n.Day(cover.Ends))
		if cover.LimitKM > 0 {
			limit := i18n.Distance(cover.LimitKM, "KMT")
			text = i18n.M("visit.cover.limited", "date", i18n.Day(cover.Ends), "mileage", limit)
		}
		groups := vehicles.CodeLabels("component", cover.Groups)
		facts = append(facts, form.Fact{Tone: "good", Text: text, Detail: i18n.Value(groups)})
	}
	for _, due := range vehicles.Due(history) {
		text := i18n.M("visit.due", "item", due.Label, "status", due.Value)
		facts = append(facts, form.Fact{Tone: cmp.Or(due.Tone, "wait none"), Text: text, Detail: due.Detail})
	}
	return facts
}

// savedVisitView is the data of visit-saved.html.
type savedVisitView struct {
	*visits.Visit
	Heading   i18n.Message
	OnFile    visits.Contact
	Pending   bool
	Refusal   *i18n.Error // nil unless the log refused a record
	SentFiles int         // files that a pending or accepted record refers to, unless erased

	CanOpenCases bool
	CanCorrect   bool
	Correction   string // the corrected mileage as typed
	Errors       form.Errors
}

func (p *VisitPages) renderSaved(r *ui.Request, v *visits.Visit, problems form.Errors) (err error) {
	view := savedVisitView{
		Visit: v, Heading: i18n.M("visit.saved"), Pending: v.Outcome.Has(submit.Pending),
		CanOpenCases: r.Principal.Can(authz.OpenCases),
		CanCorrect:   p.Visits.Correctable(v), Correction: r.PostForm.Get("km"), Errors: problems,
	}
	if view.OnFile, err = contactOnFile(r, p.Customers, v.Vehicle); err != nil {
		return err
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
	page := ui.Page{Template: "visit-saved", Title: view.Heading, Section: "visit", URL: v.Path()}
	return r.Render(ui.FormStatus(problems), page, view)
}
