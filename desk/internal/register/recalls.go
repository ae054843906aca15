package register

import (
	"errors"
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// recallPages serves the progress of recalls and the import of NHTSA's notices.
type recallPages struct{ *Area }

func (p recallPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /recalls", authz.ViewReports, func(r *ui.Request) error { return p.list(r, nil) }),
		ui.Handle("POST /recalls", authz.ManageProducts, p.importNotices).WithUploads(maxFileUpload),
		ui.Handle("GET /recalls/{campaign}", authz.ViewReports, p.show),
	}
}

func recallProgress(s recalls.Summary) i18n.Message {
	return i18n.M("recall.progress", "done", s.Counts["remedied"], "total", s.Total())
}

func campaignTable(r *ui.Request, service *recalls.Service) (ui.Table, error) {
	page, err := service.List(r.Context(), r.Principal, r.FormValue("recalls"))
	table := ui.Table{Columns: ui.Columns("recall", "published", "state"), Pager: r.Pager("recalls", page.Next)}
	for _, s := range page.Items {
		progress := ui.Cell{Text: recallProgress(s)}
		if s.Closed {
			progress.Detail = i18n.M("recall.closed")
		}
		table.Rows = append(table.Rows, []ui.Cell{
			{Text: i18n.Raw(s.Number), Detail: i18n.Raw(s.Component), URL: "/recalls/" + s.Number},
			ui.DateCell(s.Published), progress,
		})
	}
	return table, err
}

// recallFinder finds the host's own recalls by their number.
func (a *Area) recallFinder() ui.Finder {
	find := func(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
		found, err := a.Recalls.Search(r.Context(), r.Principal, query, after)
		return ui.Hits(found, func(s recalls.Summary) ui.Hit {
			return ui.Hit{
				Text: i18n.M("recall.title", "number", s.Number), Detail: i18n.Raw(s.Component), URL: "/recalls/" + s.Number,
				Status: ui.Cell{Tone: "info", Text: recallProgress(s)}, Exact: search.Same(query, s.Number),
			}
		}), err
	}
	return ui.Finder{Position: 80, Name: "recalls", Title: i18n.M("menu.recalls"), Permission: authz.ViewReports, Find: find}
}

var noticeForm = form.Spec{
	Name: "nhtsa", Title: i18n.M("recall.import"), Submit: i18n.M("recall.import.submit"),
	Footnote: i18n.M("recall.import.help"),
	Fields: []form.Field{
		{Name: "makes", Kind: form.Text, Label: i18n.M("recall.import.makes"), Required: true},
		{Name: "file", Kind: form.File, Label: i18n.M("import.file"), Accept: ".txt,.zip,.gz", Required: true},
	},
}

func (p recallPages) list(r *ui.Request, errs form.Errors) (err error) {
	view := struct {
		Campaigns, Notices ui.Table
		Import             form.View
		CanManage          bool
		Matching           bool  // only notices with candidate vehicles are listed
		Imported           int64 // number of notices that were just imported
	}{
		Import:    form.View{Spec: noticeForm, Values: r.PostForm, Errors: errs},
		CanManage: r.Principal.Can(authz.ManageProducts) && r.HostIs("MFR"),
		Matching:  r.FormValue("matching") != "", Imported: ui.WholeNumber(r.FormValue("imported")),
	}
	if view.Campaigns, err = campaignTable(r, p.Recalls); err == nil && view.CanManage {
		view.Notices, err = p.noticeTable(r, view.Matching)
	}
	if err != nil {
		return err
	}
	page := ui.Page{Template: "recalls", Title: i18n.M("menu.recalls"), Section: "recalls", URL: "/recalls"}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p recallPages) noticeTable(r *ui.Request, matching bool) (ui.Table, error) {
	page, err := p.Recalls.Pending(r.Context(), r.Principal, matching, r.FormValue("notices"))
	table := ui.Table{Columns: ui.Columns("recall", "models", "state"), Pager: r.Pager("notices", page.Next)}
	for _, n := range page.Items {
		state := ui.Cell{Text: i18n.M("recall.candidates.none")}
		if n.HasCandidates {
			state = ui.Cell{Text: i18n.M("recall.candidates.some"), Tone: "warn"}
		}
		table.Rows = append(table.Rows, []ui.Cell{
			{Text: i18n.Raw(n.Number), Detail: i18n.Value(n.Components), URL: "/record/recall?campaign=" + n.Number},
			{Text: i18n.Value(n.ModelNames())}, state,
		})
	}
	return table, err
}

func (p recallPages) importNotices(r *ui.Request) error {
	file, err := readDataFile(r, noticeForm)
	var count int
	if err == nil {
		count, err = p.Recalls.Import(r.Context(), r.Principal, r.PostFormValue("makes"), file)
	}
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.list(r, errs)
	}
	if err != nil {
		return err
	}
	return r.Redirect("/recalls?imported=" + strconv.Itoa(count))
}

var recallTones = map[string]string{"open": "warn", "notified": "info", "remedied": "good", "lifted": "none"}

type recallView struct {
	recalls.Campaign
	Progress i18n.Message
	States   []string
	List     ui.Table
	Forms    []string // names of the forms that continue the recall
}

func (p recallPages) show(r *ui.Request) error {
	c, err := p.Recalls.Get(r.Context(), r.Principal, r.PathValue("campaign"))
	if err != nil {
		return err
	}
	vins := c.Page(r.FormValue("state"), r.FormValue("after"))
	view := recallView{
		Campaign: c, Progress: recallProgress(c.Summary), States: []string{"open", "notified", "remedied", "lifted"},
		List: ui.Table{Columns: ui.Columns("vehicle", "state"), Pager: r.Pager("after", vins.Next)},
	}
	for _, vin := range vins.Items {
		vehicle, err := p.Vehicles.Identify(r.Context(), r.Principal, vin)
		if err != nil {
			return err
		}
		vehicle.Known = true // its page fetches the history if the desk does not have it
		v := c.Vehicles[vin]
		state := ui.Cell{Text: vehicles.CodeLabel("recall.state", v.State), Tone: recallTones[v.State]}
		if v.AwaitsReopening() {
			state.Detail = i18n.M("code.remedy_withdrawn")
		}
		view.List.Rows = append(view.List.Rows, []ui.Cell{VehicleCell(vehicle), state})
	}
	if c.Own && r.Principal.Can(authz.ManageProducts) {
		if view.Forms = []string{"recall-notified", "recall-lift", "recall-reopen"}; !c.Closed {
			view.Forms = append(view.Forms, "recall-vehicles", "recall-close")
		}
	}
	page := ui.Page{Template: "recall", Title: i18n.M("recall.title", "number", c.Number), Section: "recalls"}
	return r.Render(http.StatusOK, page, view)
}
