package cases

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/evidence"
	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

const maxListUpload = ui.MaxFileBytes + ui.MaxFormBytes

var allInvestigations = ui.Link{Label: i18n.M("menu.investigations"), URL: "/investigations"}

// investigationPages serves the uploaded lists, their worklists and their findings.
type investigationPages struct{ *Area }

func (p investigationPages) routes() []ui.Route {
	const list, finding = "/investigations/{investigation}", "/investigations/{investigation}/vehicles/{vin}"
	view, conduct := investigation.View, investigation.Conduct
	return []ui.Route{
		ui.Handle("GET /investigations", view, p.index),
		ui.Handle("GET /investigations/new", conduct, ui.Show(uploadPage(p))),
		ui.Handle("POST /investigations/new", conduct, ui.Post(uploadPage(p))).WithUploads(maxListUpload),
		ui.Handle("GET "+list, view, ui.Show(worklistPage(p))),
		ui.Handle("POST "+list, conduct, ui.Post(worklistPage(p))).WithUploads(maxListUpload),
		ui.Handle("GET "+list+"/export", view, p.exportList),
		ui.Handle("GET "+finding, view, ui.Show(findingPage(p))),
		ui.Handle("POST "+finding, conduct, ui.Post(findingPage(p))),
		ui.Handle("GET "+finding+"/export", view, findingPage(p).export),
	}
}

func investigationPath(id int64) string { return fmt.Sprint(allInvestigations.URL, "/", id) }

func findingPath(id int64, vin string) string {
	return investigationPath(id) + "/vehicles/" + url.PathEscape(vin)
}

func stateLabel(state investigation.State) i18n.Message {
	return i18n.M("investigation.state." + string(state))
}

func (p investigationPages) index(r *ui.Request) error {
	page, err := p.Investigations.List(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	table := ui.NewTable(r.Pager("after", page.Next), i18n.M("investigation.name"), i18n.M("column.vehicles"),
		stateLabel(investigation.Open), stateLabel(investigation.Unchecked), i18n.M("column.state"))
	for _, v := range page.Items {
		table.Rows = append(table.Rows, []ui.Cell{
			{Text: i18n.Raw(v.Name), Detail: ui.DateCell(v.Created).Text, URL: investigationPath(v.ID)},
			ui.NumberCell(int64(v.Total())), ui.NumberCell(int64(v.Counts[investigation.Open])),
			ui.NumberCell(int64(v.Counts[investigation.Unchecked])), progressCell(v),
		})
	}
	return r.Render(http.StatusOK, r.Page("investigations", "investigations", allInvestigations.Label), struct {
		Table     ui.Table
		CanUpload bool
	}{table, r.Principal.Can(investigation.Conduct)})
}

func progressCell(v investigation.Investigation) ui.Cell {
	switch {
	case v.Done() < v.Total():
		return ui.Cell{Tone: "info", Text: i18n.M("investigation.progress", "done", v.Done(), "total", v.Total())}
	case v.Counts[investigation.Open] > 0:
		return ui.Cell{Tone: "warn", Text: i18n.M("investigation.to_review")}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("investigation.nothing_open")}
}

var listFields = []form.Field{
	{Name: "file", Kind: form.File, Label: i18n.M("investigation.file"), Help: i18n.M("investigation.file.help"),
		Accept: ".csv,.tsv,.txt,.xlsx", Required: true},
	{Name: "unit", Kind: form.Select, Label: i18n.M("investigation.unit"), Options: []form.Option{
		{Label: i18n.M("case.choose")}, {Value: "KMT", Label: i18n.M("code.KMT")}, {Value: "SMI", Label: i18n.M("code.SMI")},
	}},
}

func readUpload(r *ui.Request, files []form.Upload) investigation.Upload {
	upload := investigation.Upload{Unit: r.PostFormValue("unit")}
	if len(files) == 1 {
		upload.File = files[0].Data
	}
	return upload
}

// uploadPage starts an investigation.
type uploadPage investigationPages

var uploadForm = form.Spec{
	Name: "upload", Title: i18n.M("investigation.new"), Submit: i18n.M("investigation.start"),
	Footnote: i18n.M("investigation.reads"),
	Fields: append([]form.Field{
		{Name: "name", Kind: form.Text, Label: i18n.M("investigation.name"), Required: true},
	}, listFields...),
}

func (uploadPage) Render(r *ui.Request, errs form.Errors) error {
	page := r.Page("investigation-new", "investigations", uploadForm.Title)
	return r.Render(ui.FormStatus(errs), page, r.Present(uploadForm, errs))
}

func (p uploadPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	id, err := p.Investigations.Create(r.Context(), r.Principal,
		r.PostFormValue("id"), r.PostFormValue("name"), readUpload(r, files))
	return investigationPath(id), err
}

// worklistPage lists an investigation's vehicles in one state.
type worklistPage investigationPages

var (
	extendForm = form.Spec{
		Name: "extend", Title: i18n.M("investigation.extend"), Submit: i18n.M("investigation.start"), Fields: listFields,
		Footnote: i18n.M("investigation.extend.effect"),
	}
	deleteForm = form.Spec{
		Name: "delete", Title: i18n.M("investigation.delete"), Submit: i18n.M("investigation.delete"),
		Fields: []form.Field{{
			Name: "confirm", Kind: form.Checkboxes, Label: i18n.M("investigation.delete.effect"), Required: true,
			Options: []form.Option{{Value: "yes", Label: i18n.M("investigation.delete.confirm")}},
		}},
	}
)

func (p worklistPage) Render(r *ui.Request, errs form.Errors) error {
	id := r.PathID("investigation")
	state := cmp.Or(investigation.State(r.FormValue("state")), investigation.Open)
	if !slices.Contains(investigation.States, state) {
		return ui.ErrNotFound
	}
	list, err := p.Investigations.Worklist(r.Context(), r.Principal, id, state, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := struct {
		investigation.Investigation
		Path      string
		Behind    bool
		Unchecked int
		Tabs      ui.Tabs
		Table     ui.Table
		Forms     []form.View
	}{
		Investigation: list.Investigation, Path: investigationPath(id), Behind: p.Model.Behind(),
		Tabs: ui.Tabs{Label: i18n.M("layout.tabs")}, Table: worklistTable(r, state, list.Page),
	}
	for _, s := range investigation.States {
		if list.Counts[s] > 0 || s == state || s == investigation.Open {
			label := i18n.M("investigation.tab", "state", stateLabel(s), "number", list.Counts[s])
			view.Tabs.Links = append(view.Tabs.Links, ui.Link{Label: label, URL: view.Path + "?state=" + string(s), Current: s == state})
		}
	}
	if state == investigation.Open {
		view.Unchecked = list.Counts[investigation.Unchecked]
	}
	if r.Principal.Can(investigation.Conduct) {
		view.Forms = []form.View{r.Present(extendForm, errs), r.Present(deleteForm, errs)}
	}
	return r.Render(ui.FormStatus(errs), r.Page("investigation", "investigations", i18n.Raw(list.Name)), view)
}

func (p worklistPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	switch id := r.PathID("investigation"); {
	case r.Posted(extendForm.Name):
		return investigationPath(id), p.Investigations.Extend(r.Context(), r.Principal, id, readUpload(r, files))
	case !r.Posted(deleteForm.Name):
		return "", errUnknownForm
	case r.PostFormValue("confirm") != "yes":
		return "", form.Errors{"confirm": i18n.M("form.required")}
	default:
		return allInvestigations.URL, p.Investigations.Delete(r.Context(), r.Principal, id)
	}
}

var errUnknownForm = i18n.NewError("request_form", i18n.M("error.malformed"))

func worklistTable(r *ui.Request, state investigation.State, page store.Page[investigation.Item]) ui.Table {
	table := ui.NewTable(r.Pager("after", page.Next), i18n.M("column.vehicle"), i18n.M("investigation.result"))
	flagged := state == investigation.Open || state == investigation.Dismissed
	if flagged || state == investigation.Clear {
		table.Columns = append(table.Columns, ui.Column{Label: i18n.M("investigation.verdict")})
	}
	if flagged {
		table.Columns = append(table.Columns, ui.Column{Label: i18n.M("investigation.doubt")})
	}
	for _, item := range page.Items {
		vehicle := vehicleCell(item.VIN, item.Result.Name, findingPath(item.Investigation, item.VIN))
		vehicle.Detail = i18n.Join(vehicle.Detail, references(item))
		findings := describeItem(item, r.Printer.Language)
		result := ui.Cell{Text: findings[0], Detail: i18n.Join(remarks(item)...)}
		if len(findings) > 1 {
			result.Detail = i18n.Join(i18n.M("investigation.more", "count", len(findings)-1), result.Detail)
		}
		row := []ui.Cell{vehicle, result, verdictCell(item.Result), doubtCell(item.Result)}
		table.Rows = append(table.Rows, row[:len(table.Columns)])
	}
	return table
}

// describeItem returns at least one sentence on the result of a check.
func describeItem(item investigation.Item, lang i18n.Language) []i18n.Message {
	var only i18n.Message
	switch findings := item.Result.Findings(lang); {
	case len(findings) > 0:
		return findings
	case item.State == investigation.Pending:
		only = i18n.M("investigation.pending")
	case item.State == investigation.Unchecked:
		only = i18n.M("investigation.obstacle." + string(item.Result.Obstacle))
	case item.Review.Flagged:
		only = i18n.M("investigation.doubt_gone")
	default:
		only = i18n.M("investigation.clear")
	}
	return []i18n.Message{only}
}

func remarks(item investigation.Item) (all []i18n.Message) {
	if item.Review.Reopened && item.State == investigation.Open {
		all = append(all, i18n.M("investigation.note.new_evidence"))
	}
	if item.Result.Disputed {
		all = append(all, i18n.M("investigation.disputed"))
	}
	return all
}

// references lists the first few of the uploader's references for a vehicle.
func references(item investigation.Item) i18n.Message {
	const shown = 3
	all := item.References()
	if len(all) > shown {
		all = append(all[:shown], "…")
	}
	if len(all) == 0 {
		return i18n.Message{}
	}
	return i18n.Value(all)
}

func verdictCell(result investigation.Result) ui.Cell {
	if result.Verdict == "" {
		return ui.Cell{}
	}
	badge := evidence.Verdict(result.Verdict)
	return ui.Cell{Tone: badge.Tone, Text: badge.Text}
}

func doubtCell(result investigation.Result) ui.Cell {
	switch {
	case result.DoubtKM > 0:
		return ui.Cell{Text: i18n.Distance(result.DoubtKM, "KMT"), Numeric: true}
	case result.Evidence != "":
		return ui.Cell{Text: i18n.M("investigation.doubt.unknown"), Numeric: true}
	}
	return ui.Cell{Numeric: true}
}

// todos lists the investigations that have open findings.
func (p investigationPages) todos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(investigation.Conduct) {
		return ui.Todos{}, nil
	}
	page, err := p.Investigations.Awaiting(r.Context(), r.Principal)
	return ui.FirstTodos(page, allInvestigations, func(v investigation.Investigation) ui.Todo {
		return ui.Todo{
			Tone: "warn", Text: i18n.M("investigation.todo", "count", v.Counts[investigation.Open]),
			Detail: i18n.Raw(v.Name), URL: investigationPath(v.ID), Action: i18n.M("todo.review"),
		}
	}), err
}

func (p investigationPages) findLists(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
	page, err := p.Investigations.Named(r.Context(), r.Principal, query, after)
	return ui.Hits(page, func(v investigation.Investigation) ui.Hit {
		return ui.Hit{
			Text: i18n.Raw(v.Name), Detail: ui.DateCell(v.Created).Text, Status: progressCell(v), URL: investigationPath(v.ID),
		}
	}), err
}

// findVehicles searches the uploaded lists by VIN and by the uploader's reference.
func (p investigationPages) findVehicles(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
	known, err := p.Vehicles.MatchingVINs(r.Context(), r.Principal, query)
	if err != nil {
		return store.Page[ui.Hit]{}, err
	}
	vins := known
	if vin, err := authz.VehicleID(query); err == nil { // the desk does not know a vehicle that it may not read
		vins = append(vins, vin)
	}
	page, err := p.Investigations.Matching(r.Context(), r.Principal, vins, query, after)
	return ui.Hits(page, func(m investigation.Match) ui.Hit {
		return ui.Hit{
			Text: i18n.Raw(cmp.Or(m.Result.Name, m.VIN)), Detail: i18n.Join(i18n.Raw(m.InvestigationName), references(m.Item)),
			Status: ui.Cell{Tone: "none", Text: stateLabel(m.State)}, URL: findingPath(m.Investigation, m.VIN),
			Exact: m.ByReference, Related: !m.ByReference && m.State != investigation.Open && slices.Contains(known, m.VIN),
		}
	}), err
}
