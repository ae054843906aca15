package clients

import (
	"cmp"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/media"
)

func damagePage(r *ui.Request, template string, title i18n.Message) ui.Page {
	page := ui.Page{Template: template, Title: title, Section: "damage", URL: r.URL.EscapedPath()}
	if r.Principal.Role.IsStaff() {
		page.Section = "customers"
	}
	return page
}

func (p fleetPages) listDamage(r *ui.Request) error {
	reports, err := p.Damage.List(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := ui.Table{Columns: headings("vehicle", "date", "state"), Pager: r.Pager("after", reports.Next)}
	for _, report := range reports.Items {
		vehicle := ui.Cell{Plate: report.Plate, Text: i18n.Raw(cmp.Or(report.VehicleName, report.VIN)), URL: report.Path()}
		state := ui.Cell{Text: report.State(), Tone: "none"}
		if r.Principal.Role.IsStaff() {
			vehicle.Detail = i18n.Raw(report.ClientName)
		}
		if report.Waiting {
			state.Tone, state.Detail = "warn", i18n.M("damage.waiting")
		}
		list.Rows = append(list.Rows, []ui.Cell{vehicle, dayCell(report.Day).Cell, state})
	}
	view := struct {
		ui.Table
		Own store.Page[vehicles.Summary] // the vehicles for which a client can report damage
	}{Table: list}
	if !r.Principal.Role.IsStaff() && r.HostIs("DLR") {
		if view.Own, err = p.Vehicles.Search(r.Context(), r.Principal, "", ""); err != nil {
			return err
		}
	}
	return r.Render(http.StatusOK, damagePage(r, "damage-list", i18n.M("damage.list")), view)
}

func (p fleetPages) renderDamageForm(r *ui.Request, errs form.Errors) error {
	vin, err := pathVIN(r)
	if err != nil {
		return err
	}
	return p.renderVehicleForm(r, "damage", vin, r.Present(damage.ReportForm(p.Now().In(r.Printer.Zone)), errs))
}

func (p fleetPages) reportDamage(r *ui.Request) error {
	vin, err := pathVIN(r)
	if err != nil {
		return err
	}
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	report, err := p.Damage.Create(r.Context(), r.Principal, vin, posted)
	return afterPost(r, err, report.Path(), p.renderDamageForm)
}

type damageView struct {
	damage.Detail
	Reason    i18n.Message
	CaseURL   string     // link to the claim, if one exists; staff only
	ClaimForm *form.View // form for starting a claim, if none exists; staff only
	Forms     []form.View
}

// Displayable reports whether browsers can display a file as an image.
func (damageView) Displayable(file attachments.Attachment) bool {
	return media.Displayable(file.MediaType)
}

func (p fleetPages) renderDamage(r *ui.Request, errs form.Errors) error {
	detail, err := p.Damage.Get(r.Context(), r.Principal, r.PathValue("report"))
	if err != nil {
		return err
	}
	view := damageView{Detail: detail}
	if detail.Claim != nil {
		view.Reason = vehicles.CodeLabel("case.reason", detail.Claim.Reason)
	}
	switch {
	case !r.Principal.Role.IsStaff():
	case detail.Claim != nil:
		view.CaseURL = casework.CasePath(detail.VIN, detail.Claim.ID)
	default:
		view.ClaimForm = new(r.Present(claimSpec(detail.Linkable), nil))
		view.ClaimForm.Action = detail.Path() + "/claim"
	}
	for _, kind := range damage.KindsFor(r.Principal) {
		if message := r.Present(kind.Form(), errs); kind != damage.Appeal || detail.CanAppeal || message.Errors != nil {
			view.Forms = append(view.Forms, message)
		}
	}
	return r.Render(ui.FormStatus(errs), damagePage(r, "damage", i18n.M("damage.title")), view)
}

func claimSpec(existing []vehiclefacts.Claim) form.Spec {
	options := []form.Option{{Label: i18n.M("damage.claim.new")}}
	for _, claim := range existing {
		options = append(options, form.Option{Value: claim.ID, Label: i18n.M("damage.claim.existing",
			"time", claim.Opened, "state", vehicles.CodeLabel("case.state", claim.State))})
	}
	return form.Spec{
		Name: "claim", Submit: i18n.M("damage.claim.continue"),
		Fields: []form.Field{{Name: "claim", Kind: form.Select, Label: i18n.M("case.kind.warranty"), Options: options}},
	}
}

func (p fleetPages) sendDamageMessage(r *ui.Request) error {
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	err = p.Damage.Send(r.Context(), r.Principal, r.PathValue("report"), posted)
	return afterPost(r, err, r.URL.EscapedPath(), p.renderDamage)
}

func (p fleetPages) claimDamage(r *ui.Request) (err error) {
	id := r.PathValue("report")
	target := damage.Report{ID: id}.Path()
	if claim := r.PostFormValue("claim"); claim != "" {
		err = p.Damage.Link(r.Context(), r.Principal, id, claim)
	} else {
		target, err = p.Damage.StartClaim(r.Context(), r.Principal, id, r.PostFormValue("id"))
	}
	if err != nil {
		return err
	}
	return r.Redirect(target)
}

func (p fleetPages) damagePhoto(r *ui.Request) error {
	file, err := p.Damage.Photo(r.Context(), r.Principal, r.PathValue("report"), r.PathValue("photo"))
	switch {
	case err != nil:
		return err
	case media.Displayable(file.MediaType):
		return r.Send(http.StatusOK, file.MediaType, file.Content)
	}
	return r.Download(file.Name, "application/octet-stream", file.Content)
}
