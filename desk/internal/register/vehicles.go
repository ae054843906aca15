package register

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/media"
)

// reportPolicy is the evidence report's Content Security Policy. It allows only the report's own style sheet.
const reportPolicy = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'"

// vehiclePages serves the vehicle list and each vehicle's card.
type vehiclePages struct{ *Area }

func (p vehiclePages) routes() []ui.Route {
	tabs := VehicleTabRoutes(authz.ViewVehicles, func(r *ui.Request, vin string, tab VehicleTab) error {
		return p.renderCard(r, vin, tab, nil)
	})
	return append(slices.Concat(p.sharedRoutes(), tabs),
		ui.Handle("GET /cars", authz.ViewVehicles, p.list),
		ui.Handle("GET /cars/{vin}/sheet", authz.ViewVehicles, ui.WithVIN(p.sheet)),
		ui.Handle("GET /cases/{vin}/{case}/report", authz.ViewCases, ui.WithVIN(p.report)),
		ui.Handle("POST /cars/{vin}/share", authz.ShareVehicles, ui.WithVIN(p.share)),
	)
}

// sharedRoutes returns the routes that the portal serves too.
func (p vehiclePages) sharedRoutes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /cars/{vin}/proof", authz.ViewVehicles, ui.WithVIN(p.proof)),
		ui.Handle("GET /cars/{vin}/report", authz.ViewVehicles, ui.WithVIN(p.report)),
		ui.Handle("GET /cars/{vin}/documents/{leaf}/{number}", authz.ViewVehicles, ui.WithVIN(p.document)),
		ui.Handle("POST /cars/{vin}/stop", authz.ShareVehicles, ui.WithVIN(p.revoke)),
	}
}

type vehicleListView struct {
	Filters    form.View
	Filtered   bool
	Vehicles   ui.Table
	OnlyFilled bool // the current sort order omits vehicles without a plate or customer
	Behind     bool
	CanCheckIn bool
}

func (p vehiclePages) find(r *ui.Request, query string) (store.Page[vehicles.Summary], error) {
	if query == "" {
		return p.Vehicles.Sorted(r.Context(), r.Principal, r.Sort("after"), r.FormValue("after"))
	}
	return p.Vehicles.Search(r.Context(), r.Principal, query, r.FormValue("after"))
}

func (p vehiclePages) list(r *ui.Request) error {
	if query := r.FormValue("q"); query != "" { // the search of earlier releases
		return r.Redirect("/search?" + url.Values{"q": {query}}.Encode())
	}
	filter := strings.TrimSpace(r.FormValue("filter"))
	found, err := p.find(r, filter)
	if err != nil {
		return err
	}
	field := form.Field{Name: "filter", Kind: form.Search, Label: i18n.M("vehicle.filter"), Value: filter}
	return r.Render(http.StatusOK, r.Page("vehicles", "cars", i18n.M("menu.cars")), vehicleListView{
		Filters: form.View{Spec: form.Spec{Name: "vehicles", Fields: []form.Field{field}}}, Filtered: filter != "",
		Vehicles:   vehicleTable(r, found, filter == "" && r.Principal.Role.IsStaff()),
		OnlyFilled: r.Sort("after").Column == "plate" || r.Sort("after").Column == "customer",
		Behind:     p.Vehicles.Behind(), CanCheckIn: r.Principal.Can(authz.EnterVisits) && r.HostIs("DLR"),
	})
}

var errHistoryOffline = i18n.NewError("unreachable", i18n.M("error.offline")).WithHint(i18n.M("error.offline.hint"))

type cardView struct {
	*vehicles.Card
	Path         string
	Registration customers.Registration
	Unavailable  *i18n.Error // why the history cannot be shown; the card then has only the desk's own data
	OpenRecalls  []form.Fact // only if Unavailable is set
	ShareForm    form.View
	Pager        ui.Pager
	Tab          VehicleTab
	Tabs         ui.Tabs
	Orders       VehicleOrders
	Forms        []recording.Definition // the records that this kind of member enters most often

	// Examiner is true for members that judge a history rather than work on the vehicle. They see the evidence first.
	Examiner bool

	Checker, CanCheckIn, CanOpenCases, CanRegister, CanRecord bool
}

func (p vehiclePages) renderCard(r *ui.Request, vin string, tab VehicleTab, shareErrors form.Errors) (err error) {
	view := cardView{
		Path: vehicles.Path(vin), Tab: tab, ShareForm: shareForm(vin, shareErrors), Checker: p.Checker,
		Examiner:     !r.HostIs("DLR", "PTI", "FLT"),
		CanCheckIn:   r.Principal.Can(authz.EnterVisits) && r.HostIs("DLR"),
		CanOpenCases: r.Principal.Can(authz.OpenCases),
		CanRecord:    r.Principal.Can(recording.RecordReadings),
		CanRegister:  r.Principal.Can(authz.EditCustomers),
		Forms: slices.DeleteFunc(slices.Clone(p.Records.Daily(r.Context(), r.Principal)),
			func(d recording.Definition) bool { return !d.Vehicle }),
	}
	costOver, _ := strconv.ParseInt(r.FormValue("cost"), 10, 32) // an invalid value disables the filter
	card, cardErr := p.Vehicles.Card(r.Context(), r.Principal, vin, r.Printer.Language, vehicles.Filter{
		Kind: r.FormValue("kind"), Author: r.FormValue("who"), Year: r.FormValue("year"),
		CostOver: costOver, Attached: tab == TabDocuments, After: r.FormValue("after"),
	})
	if r.Principal.Can(authz.ViewCustomers) {
		if view.Registration, err = p.Customers.OfVehicle(r.Context(), r.Principal, vin); err != nil {
			return err
		}
	}
	// A vehicle in the desk's own lists has a page even if its history cannot be read.
	listed := view.Registration.Revision > 0
	if cardErr != nil && !listed {
		matches, err := p.Vehicles.MatchingVINs(r.Context(), r.Principal, vin)
		if err != nil {
			return err
		}
		listed = slices.Contains(matches, vin)
	}
	status := ui.FormStatus(shareErrors)
	switch {
	case cardErr == nil:
		view.Card, view.Pager = card, r.Pager("after", card.Timeline.Next)
	case listed && errors.Is(cardErr, vehicles.ErrUnknown):
		view.Card, view.Unavailable = &vehicles.Card{VIN: vin}, vehicles.ErrUnknown
	case view.Registration.Revision > 0 && logclient.IsUnavailable(cardErr):
		view.Card, view.Unavailable = &vehicles.Card{VIN: vin}, errHistoryOffline
	case view.CanCheckIn && errors.Is(cardErr, vehicles.ErrUnknown): // a new customer's vehicle
		view.Card, view.Unavailable = &vehicles.Card{VIN: vin}, vehicles.ErrUnknown
		status, _ = ui.Explain(cardErr)
	default:
		return cardErr
	}
	if view.Unavailable != nil && r.Principal.Role.IsStaff() && r.HostIs("DLR") {
		open, err := p.OpenRecalls.Find(r.Context(), r.Principal, vin)
		if err != nil {
			return err
		}
		view.OpenRecalls = open.Facts()
	}
	if view.Orders, err = p.OrdersOf(r, vin); err != nil {
		return err
	}
	view.Tabs = VehicleTabs(view.Card, tab, len(view.Orders.Table.Rows) > 0)
	page := ui.Page{Template: "card", Title: i18n.Raw(view.Title()), Section: "cars", URL: tab.Path(vin)}
	return r.Render(status, page, view)
}

func shareForm(vin string, errs form.Errors) form.View {
	return form.View{Action: vehicles.Path(vin) + "/share", Errors: errs, Spec: form.Spec{
		Name: "share", Title: i18n.M("share.title"), Submit: i18n.M("share.submit"),
		Fields: []form.Field{{
			Name: "paper", Kind: form.Checkboxes, Label: i18n.M("share.proof"), Help: i18n.M("share.proof.help"),
			Options: vehicles.OwnershipProofs,
		}},
	}}
}

func (p vehiclePages) share(r *ui.Request, vin string) error {
	link, err := p.Vehicles.Share(r.Context(), r.Principal, vin, r.PostForm["paper"])
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderCard(r, vin, TabAccess, errs)
	}
	if err != nil {
		return err
	}
	page := ui.Page{Template: "share", Title: i18n.M("share.scan"), Section: "cars", URL: vehicles.Path(vin)}
	return r.Render(http.StatusOK, page, link)
}

func (p vehiclePages) revoke(r *ui.Request, vin string) error {
	pending, err := p.Vehicles.Revoke(r.Context(), r.Principal, vin, r.FormValue("grant"))
	if err != nil {
		return err
	}
	if pending {
		return r.RenderQueued("cars", TabAccess.Path(vin))
	}
	return r.Redirect(TabAccess.Path(vin))
}

func (p vehiclePages) sheet(r *ui.Request, vin string) error {
	sheet, err := p.Vehicles.Sheet(r.Context(), r.Principal, vin, r.Printer.Language)
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, ui.Page{Template: "history-sheet", Title: i18n.M("sheet.history"), Section: "cars"}, sheet)
}

func (p vehiclePages) proof(r *ui.Request, vin string) error {
	file, err := p.Vehicles.Proof(r.Context(), r.Principal, vin)
	if err != nil {
		return err
	}
	return r.Download(file.Name, file.MediaType, file.Content)
}

func (p vehiclePages) report(r *ui.Request, vin string) error {
	report, err := p.Vehicles.Report(r.Context(), r.Principal, vin, vehicles.ReportOptions{
		Language: r.Printer.Language, Summary: r.URL.Query().Has("summary"), Case: r.PathValue("case"),
	})
	if err != nil {
		return err
	}
	r.Writer.Header().Set("Content-Security-Policy", reportPolicy)
	return r.Send(http.StatusOK, "text/html; charset=utf-8", report)
}

// document serves an attachment. Photos and letters are displayed inline. Other files are sent as downloads, because
// the media type declared by the author cannot be trusted.
func (p vehiclePages) document(r *ui.Request, vin string) error {
	index, err := strconv.Atoi(r.PathValue("number"))
	if err != nil {
		return ui.ErrNotFound
	}
	file, err := p.Vehicles.Document(r.Context(), r.Principal, vin, r.PathValue("leaf"), index)
	switch {
	case err != nil:
		return err
	case file.MediaType == attachments.LetterType:
		return r.Send(http.StatusOK, "text/plain; charset=utf-8", file.Content)
	case media.Displayable(file.MediaType):
		return r.Send(http.StatusOK, file.MediaType, file.Content)
	}
	return r.Download(file.Name, "application/octet-stream", file.Content)
}
