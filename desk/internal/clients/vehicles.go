package clients

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

// vehiclePages serves each vehicle's page, its repair orders and the requests that its owner can make.
type vehiclePages struct{ *Area }

func (p vehiclePages) routes() []ui.Route {
	const maxUpload = ui.MaxFileBytes + 2*ui.MaxFormBytes
	book, receipt := p.serveRequest(p.SelfService.Booking), p.serveRequest(p.SelfService.Receipt)
	correction := p.serveRequest(p.SelfService.Correction)
	return append(register.VehicleTabRoutes(authz.UsePortal, p.card),
		ui.Handle("GET /cars", authz.UsePortal, p.list),
		ui.Handle("POST /cars/{vin}/share", authz.ShareVehicles, ui.WithVIN(p.share)),
		ui.Handle("GET /cars/{vin}/book", authz.RequestService, book),
		ui.Handle("POST /cars/{vin}/book", authz.RequestService, book),
		ui.Handle("GET /cars/{vin}/receipt", authz.RequestService, receipt),
		ui.Handle("POST /cars/{vin}/receipt", authz.RequestService, receipt).WithUploads(maxUpload),
		ui.Handle("GET /cars/{vin}/correction", authz.RequestService, correction),
		ui.Handle("POST /cars/{vin}/correction", authz.RequestService, correction).WithUploads(maxUpload),
		ui.Handle("GET /repairs/{id}", authz.UsePortal, p.repair),
		ui.Handle("POST /repairs/{id}", authz.RequestService, p.decide),
	)
}

// vehicleSection returns the menu item to which a vehicle's pages belong. Only companies have one for vehicles.
func vehicleSection(r *ui.Request) string {
	if r.Principal.Role.IsStaff() || r.Principal.Can(fleets.ViewFleet) {
		return "cars"
	}
	return "home"
}

type ownedVehicleView struct {
	*vehicles.Card
	Activity           selfservice.Activity
	Open               []openRepair
	Path               string
	Tab                register.VehicleTab
	Tabs               ui.Tabs
	Filter             vehicles.Filter
	Pager, RepairPager ui.Pager

	NoHistory bool // the host cannot read the vehicle's history yet
	Sent      bool // the user has just added a record

	CanRequest, CanSeeCosts bool
}

func (p vehiclePages) card(r *ui.Request, vin string, tab register.VehicleTab) (err error) {
	if tab == register.TabOverview && r.URL.Query().Has("repairs") {
		tab = register.TabOrders
	}
	costOver, _ := strconv.ParseInt(r.FormValue("cost"), 10, 32) // an invalid value disables the filter
	view := ownedVehicleView{
		Path: vehicles.Path(vin), Tab: tab, Sent: r.FormValue("sent") != "",
		CanRequest:  r.Principal.Can(authz.RequestService) && r.HostIs("DLR"),
		CanSeeCosts: r.Principal.Can(authz.ViewInvoices),
		Filter: vehicles.Filter{
			Work: r.FormValue("work"), CostOver: costOver,
			From: scalar.NormaliseDay(r.FormValue("from")), To: scalar.NormaliseDay(r.FormValue("to")),
			Attached: tab == register.TabDocuments, After: r.FormValue("after"),
		},
	}
	view.Card, err = p.Vehicles.Card(r.Context(), r.Principal, vin, r.Printer.Language, view.Filter)
	if errors.Is(err, vehicles.ErrUnknown) {
		view.Card, view.NoHistory = &vehicles.Card{VIN: vin}, true
	} else if err != nil {
		return err
	}
	if view.Activity, err = p.SelfService.Activity(r.Context(), r.Principal, vin, r.FormValue("repairs")); err != nil {
		return err
	}
	view.Pager, view.RepairPager = r.Pager("after", view.Timeline.Next), r.Pager("repairs", view.Activity.Repairs.Next)
	for _, order := range view.Activity.Repairs.Items {
		if order.Stage != visits.Collected && order.Stage != visits.Cancelled {
			view.Open = append(view.Open, describeRepair(r, order))
		}
	}
	view.Cases = view.Activity.Cases
	view.Tabs = register.VehicleTabs(view.Card, tab, len(view.Activity.Repairs.Items) > 0)
	return r.Render(http.StatusOK, r.Page("portal-card", vehicleSection(r), i18n.Raw(view.Title())), view)
}

func (p vehiclePages) share(r *ui.Request, vin string) error {
	seenAtAdmission := []string{"contract"}
	if r.Principal.Role == authz.Owner {
		seenAtAdmission = []string{"registration", "identity"}
	}
	link, err := p.Vehicles.Share(r.Context(), r.Principal, vin, seenAtAdmission)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "share", Title: i18n.M("share.scan"), Section: vehicleSection(r), URL: vehicles.Path(vin)}
	return r.Render(http.StatusOK, page, link)
}

type requestOpener func(ctx context.Context, by authz.Principal, vin string) (selfservice.Request, error)

// serveRequest returns a handler that shows and submits the form for an owner's request. Only a dealer's portal has
// these forms.
func (p vehiclePages) serveRequest(open requestOpener) ui.Handler {
	return ui.WithVIN(func(r *ui.Request, vin string) error {
		if !r.HostIs("DLR") {
			return ui.ErrNotFound
		}
		// Read the form before checking ownership, because the vehicle could be sold during a slow upload.
		posted, err := r.ReadForm()
		if err != nil {
			return err
		}
		request, err := open(r.Context(), r.Principal, vin)
		if err != nil {
			return err
		}
		view := form.View{Spec: request.Spec, ID: drafts.NewID(p.Now())}
		if r.Method == http.MethodPost {
			posted.Values.Set("language", string(r.Printer.Language))
			result, err := request.Send(r.Context(), posted)
			switch errs, invalid := errors.AsType[form.Errors](err); {
			case invalid:
				view.Values, view.Errors = posted.Values, errs
				if request.Questions != nil {
					view.Fields = append(view.Fields, request.Questions()...)
				}
			case err != nil:
				return err
			case result.Pending:
				return renderMessage(r, i18n.M("queued.title"), i18n.M("portal.queued"))
			default:
				return r.Redirect(result.Path)
			}
		}
		return p.renderVehicleForm(r, vehicleSection(r), vin, view)
	})
}

// renderVehicleForm shows a client's form about one vehicle.
func (a *Area) renderVehicleForm(r *ui.Request, section, vin string, view form.View) error {
	vehicle, err := a.Vehicles.Identify(r.Context(), r.Principal, vin)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "portal-request", Title: view.Title, Section: section, URL: r.URL.RequestURI()}
	return r.Render(ui.FormStatus(view.Errors), page, struct {
		Vehicle vehicles.Summary
		Form    form.View
	}{vehicle, view})
}
