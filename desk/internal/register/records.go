package register

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/imports"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// maxFileUpload limits the total size of a form that has one file, in bytes.
const maxFileUpload = ui.MaxFileBytes + ui.MaxFormBytes

// recordPages serves the forms of package recording.
type recordPages struct{ *Area }

// routes returns the pages' routes. Each form also requires its own permission.
func (p recordPages) routes() []ui.Route {
	routes := []ui.Route{ui.Handle("GET /record", recording.RecordReadings, p.list)}
	for _, path := range []string{"/record/{form}", "/cars/{vin}/record/{form}"} {
		routes = append(routes,
			ui.Handle("GET "+path, recording.RecordReadings, p.show),
			ui.Handle("POST "+path, recording.RecordReadings, p.send).WithUploads(maxFileUpload).OnExpired(p.rescueDraft),
		)
	}
	return routes
}

type formGroup struct {
	Heading i18n.Message
	Forms   []recording.Definition
}

type formListView struct {
	VIN       string // the vehicle for which the forms open; may be empty
	Groups    []formGroup
	CanImport bool
}

func (p recordPages) list(r *ui.Request) error {
	view := formListView{CanImport: r.Principal.Can(imports.ImportRecords) && r.HostIs("DLR", "MFR", "PTI", "INS", "FIN")}
	view.VIN, _ = authz.VehicleID(r.FormValue("vin")) // Without a valid VIN, each form asks for one.
	forms := p.Records.Available(r.Context(), r.Principal)
	for i, d := range forms {
		if i == 0 || d.Group != forms[i-1].Group {
			view.Groups = append(view.Groups, formGroup{Heading: i18n.M("record.group." + d.Group)})
		}
		group := &view.Groups[len(view.Groups)-1]
		group.Forms = append(group.Forms, d)
	}
	return r.Render(http.StatusOK, ui.Page{Template: "records", Title: i18n.M("menu.record"), Section: "record"}, view)
}

func recordRequest(r *ui.Request) recording.Request {
	request := recording.Request{By: r.Principal, Form: r.PathValue("form"), Query: r.URL.Query()}
	if vin, err := authz.VehicleID(r.PathValue("vin")); err == nil {
		request.VIN = vin
	}
	return request
}

func (p recordPages) show(r *ui.Request) error {
	request := recordRequest(r)
	d, err := p.Records.Find(r.Context(), r.Principal, request.Form)
	if err != nil {
		return err
	}
	if d.Vehicle && request.VIN == "" {
		return p.askForVehicle(r, d)
	}
	result, err := p.Records.Show(r.Context(), request, r.FormValue("typed"))
	if errors.Is(err, recording.ErrNoTarget) {
		return r.Redirect(vehicles.Path(request.VIN) + "/entries")
	}
	if err != nil {
		return err
	}
	return p.render(r, http.StatusOK, result)
}

func (p recordPages) askForVehicle(r *ui.Request, d recording.Definition) error {
	view := struct {
		Title, Error i18n.Message
		Typed        string
		Plates       bool
	}{Title: d.Title(), Plates: r.Principal.Can(authz.ViewCustomers), Typed: strings.TrimSpace(r.FormValue("vin"))}
	resolved, err := p.Vehicles.ResolvePlate(r.Context(), r.Principal, view.Typed)
	if err != nil {
		return err
	}
	if vin, err := authz.VehicleID(resolved); err == nil {
		return r.Redirect(d.Path(vin))
	}
	status := http.StatusOK
	if view.Typed != "" {
		status, view.Error = http.StatusUnprocessableEntity, i18n.M("vehicle.invalid_vin")
	}
	return r.Render(status, ui.Page{Template: "record-vehicle", Title: view.Title, Section: "record"}, view)
}

func (p recordPages) send(r *ui.Request) error {
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	if r.URL.Query().Has("keep") { // the browser saves a draft while the user types
		draft, err := p.Records.SaveDraft(r.Context(), recordRequest(r), posted.Values)
		if err != nil {
			return err
		}
		return r.JSON(draft.ID)
	}
	switch result, err := p.Records.Send(r.Context(), recordRequest(r), posted); {
	case err != nil:
		return err
	case result.Edit != nil:
		return p.render(r, ui.FormStatus(result.Edit.Errors), result)
	case result.Review != nil, result.Signed != nil && result.Signed.Link != "":
		return p.render(r, http.StatusOK, result)
	case result.Signed != nil:
		return r.Redirect(result.URL)
	default:
		page := ui.Page{Template: "unsent", Title: i18n.M("error.offline"), Section: "record", URL: result.URL}
		return r.Render(http.StatusServiceUnavailable, page, result.URL)
	}
}

// rescueDraft stores the text of a form that was posted after the session had expired.
func (p recordPages) rescueDraft(r *ui.Request) (resumeURL string) {
	posted, err := r.ReadForm()
	if err != nil {
		return ""
	}
	draft, err := p.Records.SaveDraft(r.Context(), recordRequest(r), posted.Values)
	if err != nil {
		return ""
	}
	return draft.Link(draft.ID)
}

func (p recordPages) render(r *ui.Request, status int, result recording.Result) error {
	subject, err := p.Vehicles.Identify(r.Context(), r.Principal, result.VIN)
	if err != nil {
		return err
	}
	subject.Name = cmp.Or(result.VehicleName, subject.Name)
	page := ui.Page{Template: "record", Title: result.Title(), Section: "record", URL: result.URL}
	return r.Render(status, page, struct {
		recording.Result
		Subject       vehicles.Summary
		ReadsVehicles bool // true if this kind of member can usually read the histories that it writes to
	}{result, subject, result.VehicleName != "" || r.HostIs("DLR", "PTI", "MFR", "ARB", "AUD")})
}
