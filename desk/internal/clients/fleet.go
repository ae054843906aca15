package clients

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

const (
	maxPhotoUpload = 3*attachments.MaxBytes + ui.MaxFormBytes
	maxFileUpload  = attachments.MaxBytes + ui.MaxFormBytes
)

// fleetPages serves fleet reports, forecasts and damage reports.
type fleetPages struct{ *Area }

func (p fleetPages) damageRoutes(handleDamage authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /damage", handleDamage, p.listDamage),
		ui.Handle("GET /damage/{report}", handleDamage, blank(p.renderDamage)),
		ui.Handle("POST /damage/{report}", handleDamage, p.sendDamageMessage).WithUploads(maxFileUpload),
		ui.Handle("GET /damage/{report}/photos/{photo}", handleDamage, p.damagePhoto),
	}
}

// formPage renders a page that has forms. The errors belong to the form that was just posted.
type formPage func(*ui.Request, form.Errors) error

func blank(render formPage) ui.Handler {
	return func(r *ui.Request) error { return render(r, nil) }
}

// afterPost redirects to target after a success, and shows the form again if the user can correct it.
func afterPost(r *ui.Request, err error, target string, render formPage) error {
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return render(r, errs)
	}
	if err != nil {
		return err
	}
	return r.Redirect(target)
}

func pathVIN(r *ui.Request) (string, error) {
	vin, err := authz.VehicleID(r.PathValue("vin"))
	if err != nil {
		return "", ui.ErrNotFound
	}
	return vin, nil
}

func (p fleetPages) currency(r *ui.Request) string {
	return i18n.CurrencyOf(p.Log.Host(r.Context()).Country)
}

// headings returns table headings from the messages "fleet.column." + name.
func headings(names ...string) (columns []ui.Column) {
	for _, name := range names {
		columns = append(columns, ui.Column{Label: i18n.M("fleet.column." + name)})
	}
	return columns
}
