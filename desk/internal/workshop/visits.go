package workshop

import (
	"cmp"
	"errors"
	"io"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/internal/scalar"
)

// visitPages serves the check-in form and repair orders.
type visitPages struct{ *Area }

func (p visitPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /orders", authz.EnterVisits, p.list),
		ui.Handle("GET /diary", authz.EnterVisits, p.diary),
		ui.Handle("GET /visit", authz.EnterVisits, p.begin),
		ui.Handle("GET /visit/{id}", authz.EnterVisits, p.show),
		ui.Handle("POST /visit/check", authz.EnterVisits, p.check).OnExpired(p.saveExpired),
		ui.Handle("POST /visit", authz.EnterVisits, p.save).OnExpired(p.saveExpired),
		ui.Handle("POST /visit/instead", authz.EnterVisits, p.useExisting).OnExpired(p.saveExpired),
		ui.Handle("GET /visit/{id}/review", authz.EnterVisits, p.review),
		ui.Handle("GET /visit/{id}/sheet", authz.EnterVisits, p.jobSheet),
		ui.Handle("POST /visit/{id}/finish", authz.EnterVisits, p.finish),
		ui.Handle("POST /visit/{id}/progress", authz.EnterVisits, p.setProgress),
		ui.Handle("POST /visit/{id}/decision", visits.RecordDecisions, p.recordDecision),
		ui.Handle("GET /visit/{id}/amend", visits.AmendOrders, p.beginAmendment),
		ui.Handle("POST /visit/{id}/amend", visits.AmendOrders, p.amend),
		ui.Handle("POST /visit/{id}/late", visits.AmendOrders, p.dismissLate),
		ui.Handle("POST /visit/{id}/slip", authz.EnterVisits, p.correct),
		ui.Handle("POST /visit/{id}/close", authz.EnterVisits, p.close),
		ui.Handle("POST /visit/{id}/discard", authz.EnterVisits, p.discard),
		ui.Handle("POST /visit/{id}/dismiss", authz.EnterVisits, p.dismiss),
		ui.Handle("POST /visit/{id}/papers", authz.EnterVisits, p.upload).
			WithUploads(attachments.MaxBytes).ForScript(),
		ui.Handle("GET /visit/{id}/papers/{paper}", authz.EnterVisits, p.download),
	}
}

// EditURL returns the address of the form that edits a visit.
func EditURL(v *visits.Visit) string { return v.Path() + "?go=on" }

func (p visitPages) begin(r *ui.Request) (err error) {
	if id := r.FormValue("like"); id != "" { // earlier releases use this URL to correct a refused visit
		v, err := p.Visits.Get(r.Context(), r.Principal, id)
		if err != nil {
			return err
		}
		return r.Redirect(EditURL(v))
	}
	vin, err := p.Vehicles.ResolvePlate(r.Context(), r.Principal, r.FormValue("vin"))
	if err != nil {
		return err
	}
	v := p.Visits.Begin(r.Context(), vin)
	if v.Comeback = r.FormValue("comeback"); r.FormValue("book") != "" {
		v.Purpose, v.Day = string(visits.Book), scalar.NormaliseDay(r.FormValue("day"))
	} else if r.FormValue("separate") == "" {
		existing, err := p.existingOrders(r, v)
		if err != nil {
			return err
		}
		if len(existing) == 1 && existing[0].Stage == visits.Booked && v.Comeback == "" {
			return r.Redirect(existing[0].Path() + "?go=on")
		}
	}
	return p.showForm(r, v)
}

func (p visitPages) show(r *ui.Request) error {
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	if v.Stage == "" || v.Editable() && r.FormValue("go") != "" {
		if v.Stage == visits.Booked && r.FormValue("km") != "" { // typed before the user chose this booking
			v.Mileage, v.Unit = r.FormValue("km"), cmp.Or(r.FormValue("unit"), v.Unit)
		}
		return p.showForm(r, v)
	}
	return p.renderSaved(r, v, nil)
}

// readTyped is like readEdit, but also accepts the plate of a known vehicle in place of its VIN.
func (p visitPages) readTyped(r *ui.Request) (edit visits.Edit, err error) {
	edit = readEdit(r)
	edit.VIN, err = p.Vehicles.ResolvePlate(r.Context(), r.Principal, edit.VIN)
	return edit, err
}

func readEdit(r *ui.Request) visits.Edit {
	r.ResolveAmounts(work.PriceFields(r.PostForm)...)
	edit := visits.ParseEdit(r.PostForm)
	if campaign := work.SingleLine(r.PostForm.Get("recall")); campaign != "" {
		edit.Add = work.Job{Work: r.Printer.T("visit.recall.work", "number", campaign), Campaign: campaign, Pay: "campaign"}
	}
	return edit
}

// check stores a draft and shows the form again. The page's script calls it while the user types.
func (p visitPages) check(r *ui.Request) error {
	edit, err := p.readTyped(r)
	if err != nil {
		return err
	}
	v, err := p.Visits.SaveDraft(r.Context(), r.Principal, edit)
	if err != nil {
		return redirectConflict(r, err)
	}
	if v.Work() != nil {
		return r.Redirect(v.Path())
	}
	return p.showForm(r, v)
}

func (p visitPages) save(r *ui.Request) error {
	edit, err := p.readTyped(r)
	if err != nil {
		return err
	}
	if asked, err := p.askAboutExisting(r, edit); asked || err != nil {
		return err
	}
	blocked, err := p.Visits.Save(r.Context(), r.Principal, edit)
	if err != nil {
		return redirectConflict(r, err)
	}
	if blocked != nil {
		return p.renderForm(r, http.StatusUnprocessableEntity, blocked)
	}
	if edit.Intent == "review" {
		return r.Redirect("/visit/" + edit.ID + "/review")
	}
	return r.Redirect("/visit/" + edit.ID)
}

// redirectConflict handles an edit that was not applied by redirecting to the visit that holds its input. It returns any
// other error unchanged.
func redirectConflict(r *ui.Request, err error) error {
	if conflict, ok := errors.AsType[*visits.ConflictError](err); ok {
		return r.Redirect(conflict.Draft.Path())
	}
	return err
}

func (p visitPages) saveExpired(r *ui.Request) (resumeURL string) {
	edit, _ := p.readTyped(r) // if the plate cannot be looked up, the draft retains it as typed
	edit.Expired = true
	v, err := p.Visits.SaveDraft(r.Context(), r.Principal, edit)
	if conflict, ok := errors.AsType[*visits.ConflictError](err); ok {
		return conflict.Draft.Path()
	}
	if err != nil || v.Revision == 0 {
		return ""
	}
	return EditURL(v)
}

func (p visitPages) correct(r *ui.Request) error {
	return p.showResult(r, p.Visits.CorrectMileage(r.Context(), r.Principal, r.PathValue("id"), r.PostFormValue("km")))
}

// showResult displays the order's page after one of its forms has been posted, with any validation errors.
func (p visitPages) showResult(r *ui.Request, failure error) error {
	problems, invalid := errors.AsType[form.Errors](failure)
	if failure != nil && !invalid {
		return failure
	}
	v, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	if invalid {
		return p.renderSaved(r, v, problems)
	}
	return r.Redirect(v.Path())
}

func (p visitPages) close(r *ui.Request) error {
	if err := p.Visits.Close(r.Context(), r.Principal, r.PathValue("id")); err != nil {
		return err
	}
	return r.Redirect("/")
}

func (p visitPages) discard(r *ui.Request) error {
	if err := p.Visits.Discard(r.Context(), r.Principal, r.PathValue("id"), readEdit(r).Revision); err != nil {
		return err
	}
	return r.Redirect("/")
}

func (p visitPages) dismiss(r *ui.Request) error {
	if err := p.Visits.DismissRefusal(r.Context(), r.Principal, r.PathValue("id")); err != nil {
		return err
	}
	return r.Redirect("/")
}

// upload takes a file as the request body and responds with its ID.
func (p visitPages) upload(r *ui.Request) error {
	content, err := io.ReadAll(r.Body)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return r.Text(http.StatusRequestEntityTooLarge, attachments.ErrTooLarge.Message)
	}
	if err != nil {
		return err
	}
	file, err := p.Visits.Attach(r.Context(), r.Principal, r.PathValue("id"), content)
	if err != nil {
		return err
	}
	if file.MayHaveLocation {
		r.Writer.Header().Set("Milepost-Location", "unchecked")
	}
	return r.Text(http.StatusOK, i18n.Raw(file.ID))
}

func (p visitPages) download(r *ui.Request) error {
	file, content, err := p.Visits.File(r.Context(), r.Principal, r.PathValue("id"), r.PathValue("paper"))
	if err != nil {
		return err
	}
	if media.Displayable(file.MediaType) {
		return r.Send(http.StatusOK, file.MediaType, content)
	}
	return r.Download(file.Kind+media.Extension(file.MediaType), "application/octet-stream", content)
}
