package fleet

import (
	"embed"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// Templates holds the package's pages, for ui.Config.
//
//go:embed templates
var Templates embed.FS

const (
	maxPhotoUpload = 3*attachments.MaxBytes + ui.MaxFormBytes
	maxFileUpload  = attachments.MaxBytes + ui.MaxFormBytes
)

// Pages holds the handlers' dependencies.
type Pages struct {
	Fleets  *fleets.Service
	Outlook *outlook.Service
	Damage  *damage.Service
	Log     *logclient.Client // for the members' names and the host's currency
	Behind  func() bool       // reports whether the read model lags
	Now     func() time.Time
}

// PortalRoutes returns the routes for clients.
func (p Pages) PortalRoutes() []ui.Route {
	return append(p.commonRoutes(authz.RequestService),
		ui.Handle("GET /fleet", authz.ViewFleet, p.showReport),
		ui.Handle("GET /fleet/export", authz.ViewFleet, p.exportReport),
		ui.Handle("GET /fleet/settings", authz.ManageClient, blank(p.renderSettings)),
		ui.Handle("POST /fleet/settings", authz.ManageClient, p.saveSettings),
		ui.Handle("GET /cars/{vin}/damage", authz.RequestService, blank(p.renderDamageForm)),
		ui.Handle("POST /cars/{vin}/damage", authz.RequestService, p.reportDamage).WithUploads(maxPhotoUpload),
	)
}

// Routes returns the routes for staff.
func (p Pages) Routes() []ui.Route {
	return append(p.commonRoutes(authz.OpenCases),
		ui.Handle("POST /damage/{report}/claim", authz.OpenCases, p.claimDamage),
		ui.Handle("GET /contacts", authz.EditCustomers, p.listContacts),
		ui.Handle("POST /contacts/{vin}", authz.EditCustomers, p.markContacted),
		ui.Handle("GET /market", authz.ManagePortal, blank(p.renderPrices)),
		ui.Handle("POST /market", authz.ManagePortal, p.importPrices).WithUploads(maxFileUpload),
	)
}

func (p Pages) commonRoutes(handleDamage authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /cars/{vin}/forecast", authz.ViewVehicles, p.showOutlook),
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

// present prepares a form for display, with a new ID. If this form was just rejected, it includes the user's input.
func (p Pages) present(r *ui.Request, spec form.Spec, errs form.Errors) form.View {
	view := form.View{Spec: spec, ID: drafts.NewID(p.Now())}
	if errs != nil && r.PostFormValue("do") == spec.Name {
		view.Values, view.Errors = r.PostForm, errs
	}
	return view
}

func pathVIN(r *ui.Request) (string, error) {
	vin, err := authz.VehicleID(r.PathValue("vin"))
	if err != nil {
		return "", ui.ErrNotFound
	}
	return vin, nil
}

func (p Pages) currency(r *ui.Request) string {
	return i18n.CurrencyOf(p.Log.Host(r.Context()).Country)
}

// headings returns table headings from the messages "fleet.column." + name.
func headings(names ...string) (columns []ui.Column) {
	for _, name := range names {
		columns = append(columns, ui.Column{Label: i18n.M("fleet.column." + name)})
	}
	return columns
}
