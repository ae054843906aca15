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
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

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

// filterParameters are the query parameters that every link within the report retains.
var filterParameters = []string{"from", "to", "workshop", "model", "depot"}

func (p fleetPages) loadReport(r *ui.Request, listWork bool) (layout, error) {
	filter, err := p.parseFilter(r)
	if err != nil {
		return layout{}, err
	}
	filter.ListWork = listWork
	report, err := p.Fleets.Report(r.Context(), r.Principal, filter)
	if err != nil {
		return layout{}, err
	}
	legalNames := map[string]string{}
	for name := range report.Choices.Workshops {
		legalNames[name] = p.Log.Member(r.Context(), name).LegalName
	}
	l := layout{Report: report, printer: r.Printer, behind: p.Model.Behind(), query: url.Values{}}
	l.memberName = func(name string) i18n.Message { return i18n.Raw(cmp.Or(legalNames[name], name)) }
	for _, name := range filterParameters {
		l.query.Set(name, r.FormValue(name))
	}
	return l, nil
}

// selectTables returns the table that the request names, in the requested order. If it names none, it returns all.
func selectTables(r *ui.Request, tables []table) ([]table, error) {
	name := r.FormValue("table")
	if name == "" {
		return tables, nil
	}
	i := slices.IndexFunc(tables, func(t table) bool { return t.name == name })
	if i < 0 {
		return nil, ui.ErrNotFound
	}
	return []table{tables[i].sorted(r.Sort("after"), r.Printer)}, nil
}

type reportView struct {
	Headline         i18n.Message
	Notes            []i18n.Message
	Periods, Exports []ui.Link
	Period           i18n.Message // names the selected period
	Filters          form.View
	Tabs             ui.Tabs

	Overview *fleetOverview // nil if a table is shown
	Only     string         // name of that table
	Rankings []ui.Chart
	Table    ui.Table
}

func (p fleetPages) showReport(r *ui.Request) error {
	only := r.FormValue("table")
	l, err := p.loadReport(r, only == workTable)
	if err != nil {
		return err
	}
	all := l.tables()
	selected, err := selectTables(r, all)
	if err != nil {
		return err
	}
	start, err := strconv.Atoi(cmp.Or(r.FormValue("after"), "0"))
	if err != nil || start < 0 || start > math.MaxInt32 {
		return store.ErrCursor
	}
	view := reportView{
		Headline: l.headline(), Notes: l.notes(), Filters: l.filters(), Tabs: l.tabs(all, only), Only: only,
		Exports: l.exports(only, r.FormValue("sort_after")),
	}
	view.Periods, view.Period = l.periods(only)
	if only == "" {
		view.Overview = l.overview()
	} else {
		view.Rankings, view.Table = l.rankings(only), sortablePage(r, selected[0], start)
	}
	return r.Render(http.StatusOK, r.Page("fleet", "fleet", i18n.M("menu.fleet")), view)
}

func sortablePage(r *ui.Request, t table, start int) ui.Table {
	page, next := t.page(start, store.PageSize), ""
	if start+store.PageSize < t.length {
		next = strconv.Itoa(start + store.PageSize)
	}
	page.Pager, page.Columns = r.Pager("after", next), r.SortableColumns("after", t.columnNames()...)
	for i, column := range t.columns {
		page.Columns[i].Label = column.Label
	}
	return page
}

// tabs omits empty tables, except the one that is shown.
func (l layout) tabs(tables []table, current string) ui.Tabs {
	tabs := ui.Tabs{Label: i18n.M("layout.tabs"), Links: []ui.Link{
		{Label: i18n.M("fleet.overview"), URL: l.tableLink(""), Current: current == ""},
	}}
	for _, t := range tables {
		if t.length > 0 || t.name == current || t.name == workTable && l.Total.Lines > 0 {
			tabs.Links = append(tabs.Links, ui.Link{Label: t.title(), URL: l.tableLink(t.name), Current: t.name == current})
		}
	}
	return tabs
}

// periods returns links to the usual periods, and the name of the report's period.
func (l layout) periods(table string) (links []ui.Link, selected i18n.Message) {
	selected = i18n.M("fleet.period.other")
	add := func(label i18n.Message, first, last time.Time) {
		from, to := first.Format(time.DateOnly), last.Format(time.DateOnly)
		links = append(links, ui.Link{Label: label, URL: l.link("/fleet", "table", table, "from", from, "to", to)})
		if from == l.From.Format(time.DateOnly) && to == l.lastDay().Format(time.DateOnly) {
			selected = label
		}
	}
	newYear := time.Date(l.Now.Year(), 1, 1, 0, 0, 0, 0, l.Now.Location())
	add(i18n.M("fleet.period.this_year"), newYear, l.Now)
	add(i18n.M("fleet.period.last_year"), newYear.AddDate(-1, 0, 0), newYear.AddDate(0, 0, -1))
	for _, months := range []int{3, 12, 24} {
		add(i18n.M("fleet.period.months", "months", months), l.Now.AddDate(0, -months, 1), l.Now)
	}
	return links, selected
}

func (l layout) exports(table, order string) (links []ui.Link) {
	for _, format := range [][2]string{{"xlsx", "Excel"}, {"pdf", "PDF"}, {"csv", "CSV"}} {
		links = append(links, ui.Link{
			Label: i18n.M("fleet.export", "format", format[1]),
			URL:   l.link("/fleet/export", "format", format[0], "table", table, "sort_after", order),
		})
	}
	return links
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
	l, err := p.loadReport(r, true)
	if err != nil {
		return err
	}
	tables, err := selectTables(r, l.tables())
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
