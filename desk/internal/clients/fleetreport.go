package clients

import (
	"cmp"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

// previewRows is the number of rows of each table on the overview.
const previewRows = 5

var errPeriod = i18n.NewError("field", i18n.M("fleet.period.invalid"))

// parseFilter reads the report's filters from the request. The period defaults to the twelve months ending today.
func (p fleetPages) parseFilter(r *ui.Request) (fleets.Filter, error) {
	parse := func(name string, fallback time.Time) (time.Time, error) {
		day := cmp.Or(scalar.NormaliseDay(r.FormValue(name)), fallback.Format(time.DateOnly))
		return time.ParseInLocation(time.DateOnly, day, r.Printer.Zone)
	}
	last, err := parse("to", p.Now().In(r.Printer.Zone))
	if err != nil {
		return fleets.Filter{}, errPeriod
	}
	first, err := parse("from", last.AddDate(-1, 0, 1))
	if err != nil || first.After(last) {
		return fleets.Filter{}, errPeriod
	}
	return fleets.Filter{
		From: first, To: last.AddDate(0, 0, 1),
		Model: r.FormValue("model"), Depot: r.FormValue("depot"), Workshop: r.FormValue("workshop"),
	}, nil
}

// loadReport returns the report and the table that the request selects. If the request selects no table, it returns
// all tables.
func (p fleetPages) loadReport(r *ui.Request, listWork bool) (layout, []table, error) {
	filter, err := p.parseFilter(r)
	if err != nil {
		return layout{}, nil, err
	}
	filter.ListWork = listWork
	report, err := p.Fleets.Report(r.Context(), r.Principal, filter)
	if err != nil {
		return layout{}, nil, err
	}
	legalNames := map[string]string{}
	for name := range report.Choices.Workshops {
		legalNames[name] = p.Log.Member(r.Context(), name).LegalName
	}
	l := layout{Report: report, printer: r.Printer, behind: p.Model.Behind(), memberName: func(name string) i18n.Message {
		return i18n.Raw(cmp.Or(legalNames[name], name))
	}}
	only := r.FormValue("table")
	tables := slices.DeleteFunc(l.tables(), func(t table) bool { return only != "" && t.name != only })
	if len(tables) == 0 {
		return layout{}, nil, ui.ErrNotFound
	}
	return l, tables, nil
}

type reportView struct {
	Headline  i18n.Message
	Tiles     []tile
	Notes     []i18n.Message
	Filters   form.View
	Sections  []section
	Only      string // name of the single table that is shown; empty on the overview
	CanManage bool

	query url.Values
}

type section struct {
	Name   string
	Title  i18n.Message
	Length int
	Table  ui.Table
}

// Link returns a URL for the first page at path, with the current filters and one additional query parameter.
func (v reportView) Link(path, name, value string) string {
	query := maps.Clone(v.query)
	query.Del("after")
	query.Set(name, value)
	return path + "?" + query.Encode()
}

func (p fleetPages) showReport(r *ui.Request) error {
	l, tables, err := p.loadReport(r, r.FormValue("table") == workTable)
	if err != nil {
		return err
	}
	start, err := strconv.Atoi(cmp.Or(r.FormValue("after"), "0"))
	if err != nil || start < 0 || start > math.MaxInt32 {
		return store.ErrCursor
	}
	view := reportView{
		Headline: l.headline(), Tiles: l.tiles(), Notes: l.notes(), Filters: l.filters(), Only: r.FormValue("table"),
		CanManage: r.Principal.Can(authz.ManageClient), query: r.URL.Query(),
	}
	for _, t := range tables {
		s := section{Name: t.name, Title: t.title(), Length: t.length}
		if view.Only != "" {
			next := ""
			if start+store.PageSize < t.length {
				next = strconv.Itoa(start + store.PageSize)
			}
			s.Table = t.page(start, store.PageSize)
			s.Table.Pager = r.Pager("after", next)
		} else if t.name == workTable {
			s.Length = l.Total.Lines
		} else {
			s.Table = t.page(0, previewRows)
		}
		view.Sections = append(view.Sections, s)
	}
	return r.Render(http.StatusOK, ui.Page{Template: "fleet", Title: i18n.M("menu.fleet"), Section: "fleet"}, view)
}

func (l layout) filters() form.View {
	choice := func(name, selected string, values map[string]bool, label func(string) i18n.Message) form.Field {
		options := []form.Option{{Label: i18n.M("fleet.all")}}
		all := append(slices.Collect(maps.Keys(values)), selected)
		slices.Sort(all)
		for _, value := range slices.Compact(all) {
			if value != "" {
				options = append(options, form.Option{Value: value, Label: label(value)})
			}
		}
		return form.Field{
			Name: name, Kind: form.Select, Label: i18n.M("fleet.column." + name), Value: selected, Options: options,
		}
	}
	return form.View{Spec: form.Spec{Name: "filter", Fields: []form.Field{
		{Name: "from", Kind: form.Date, Label: i18n.M("fleet.from"), Value: l.From.Format(time.DateOnly)},
		{Name: "to", Kind: form.Date, Label: i18n.M("fleet.to"), Value: l.lastDay().Format(time.DateOnly)},
		choice("workshop", l.Workshop, l.Choices.Workshops, l.memberName),
		choice("model", l.Model, l.Choices.Models, i18n.Raw),
		choice("depot", l.Depot, l.Choices.Depots, i18n.Raw),
	}}}
}

// exportReport sends the report as a file. The default format is XLSX. A CSV file can hold only one table, and
// contains the line items unless the request selects another table.
func (p fleetPages) exportReport(r *ui.Request) error {
	l, tables, err := p.loadReport(r, true)
	if err != nil {
		return err
	}
	format := cmp.Or(r.FormValue("format"), "xlsx")
	name := "fleet-" + l.Now.Format(time.DateOnly) + "." + format
	if format == "csv" {
		const byteOrderMark = "\uFEFF" // without it, Excel misreads accents
		content := tables[len(tables)-1].exported(r.Printer).CSV()
		return r.Download(name, export.CSVType, append([]byte(byteOrderMark), content...))
	}
	sheets := []export.Table{l.summary().exported(r.Printer)}
	for _, t := range tables {
		if format == "xlsx" || len(tables) == 1 || t.name != workTable && t.length > 0 {
			sheets = append(sheets, t.exported(r.Printer))
		}
	}
	var content []byte
	mediaType := export.XLSXType
	switch format {
	case "xlsx":
		content, err = export.XLSX(sheets)
	case "pdf":
		mediaType = export.PDFType
		content, err = export.PDF(export.Document{
			Title: r.Printer.T("menu.fleet"), Notes: []string{r.HostName}, Tables: sheets, Landscape: true,
		})
	default:
		err = ui.ErrNotFound
	}
	if err != nil {
		return err
	}
	return r.Download(name, mediaType, content)
}
