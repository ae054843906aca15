package cases

import (
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// maxCaseUpload limits the total size of a case form and its files, in bytes.
const maxCaseUpload = 64 << 20

// casePages serves the list of cases, the page of each case, and the forms for new cases.
type casePages struct{ *Area }

func (p casePages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /cases", authz.ViewCases, p.list),
		ui.Handle("GET /claims", authz.ViewPrices, p.claims),
		ui.Handle("GET /cases/{vin}/{case}", authz.ViewCases, ui.WithVIN(p.show)),
		ui.Handle("POST /cases/{vin}/{case}", casework.HandleCases, ui.WithVIN(p.submit)).
			WithUploads(maxCaseUpload).OnExpired(p.rescueDraft),
		ui.Handle("GET /cars/{vin}/open/{what}", authz.OpenCases, ui.WithVIN(p.show)),
		ui.Handle("POST /cars/{vin}/open/{what}", authz.OpenCases, ui.WithVIN(p.submit)).
			WithUploads(maxCaseUpload).OnExpired(p.rescueDraft),
	}
}

func (p casePages) list(r *ui.Request) error {
	heading := byUrgency
	if r.Principal.Role == authz.Support {
		heading = byKind
	}
	agenda, err := loadAgenda(r, p.Cases, heading)
	if err != nil {
		return err
	}
	agenda.ShowMoney = r.Principal.Can(authz.ViewPrices)
	if agenda.Closed, err = closedCases(r, p.Cases); err != nil {
		return err
	}
	return r.Render(http.StatusOK, ui.Page{Template: "cases", Title: i18n.M("menu.cases"), Section: "cases"}, agenda)
}

func caseRequest(r *ui.Request, vin string) casework.Request {
	return casework.Request{
		By: r.Principal, Printer: r.Printer, VIN: vin,
		Case: r.PathValue("case"), Opening: r.PathValue("what"), Visit: r.URL.Query().Get("visit"),
		Ground: r.URL.Query().Get("claim"), Targets: r.URL.Query()["target"], Difference: r.URL.Query().Get("difference"),
	}
}

func (p casePages) show(r *ui.Request, vin string) error {
	result, err := p.Cases.Show(r.Context(), caseRequest(r, vin), r.FormValue("typed"))
	if err != nil {
		return err
	}
	return p.render(r, result)
}

func (p casePages) submit(r *ui.Request, vin string) error {
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	if r.URL.Query().Has("keep") { // the browser saves a draft while the user types
		draft, err := p.Cases.SaveDraft(r.Context(), caseRequest(r, vin), posted.Values)
		if err != nil {
			return err
		}
		return r.JSON(draft.ID)
	}
	result, err := p.Cases.Submit(r.Context(), caseRequest(r, vin), posted)
	if err != nil {
		return err
	}
	return p.render(r, result)
}

// rescueDraft stores the text of a form that was posted after the session had expired.
func (p casePages) rescueDraft(r *ui.Request) (resumeURL string) {
	vin, vinErr := authz.VehicleID(r.PathValue("vin"))
	posted, err := r.ReadForm()
	if vinErr != nil || err != nil {
		return ""
	}
	draft, err := p.Cases.SaveDraft(r.Context(), caseRequest(r, vin), posted.Values)
	if err != nil {
		return ""
	}
	return draft.Link(draft.ID)
}

// caseView is the data of case.html and case-open.html.
type caseView struct {
	*casework.Page
	Identity vehicles.Summary

	Lines, Totals, Orders, OtherClaims ui.Table // only for a warranty claim
}

func (p casePages) render(r *ui.Request, result casework.Result) error {
	page := ui.Page{Section: "cases", URL: result.URL}
	switch {
	case result.Status == casework.Accepted:
		return r.Redirect(result.URL)
	case result.Status == casework.Queued:
		return r.RenderQueued(page.Section, result.URL)
	case result.Status == casework.Unsent:
		page.Template, page.Title = "unsent", i18n.M("error.offline")
		return r.Render(http.StatusServiceUnavailable, page, result.URL)
	case result.Page.Case == nil:
		page.Template, page.Title = "case-open", result.Page.Main.Title
	default:
		page.Template, page.Title = "case", result.Page.Case.Kind
	}
	identity, err := p.Vehicles.Identify(r.Context(), r.Principal, result.Page.VIN)
	if err != nil {
		return err
	}
	if identity.Name == "" && result.Page.Vehicle != identity.VIN { // the read model does not have the vehicle yet
		identity.Name = result.Page.Vehicle
	}
	identity.Known = true // the case was loaded from the vehicle's history
	view := caseView{Page: result.Page, Identity: identity, OtherClaims: relatedTable(result.Page.Related)}
	if detail := result.Page.Case; detail != nil && detail.Claim != nil {
		view.Lines, view.Totals = linesTable(detail.Claim), totalsOf(detail.Order, detail.Claim.Figures)
		if p.ClaimOrders != nil {
			if view.Orders, err = p.ClaimOrders(r, detail.Status.Case); err != nil {
				return err
			}
		}
	}
	if r.Method != http.MethodPost {
		return r.Render(http.StatusOK, page, view)
	}
	return r.Render(ui.FormStatus(result.Page.Errors), page, view)
}
