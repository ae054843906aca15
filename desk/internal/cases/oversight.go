package cases

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/verify/fleet"
)

// oversightPages serves the per-member statistics for auditors.
type oversightPages struct{ *Area }

func (p oversightPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /members", authz.ViewReports, p.show),
		ui.Handle("POST /members", authz.ViewReports, p.start),
		ui.Handle("GET /members/patterns", authz.ViewReports, p.patterns),
		ui.Handle("GET /members/vehicles", authz.ViewReports, p.vehicles),
	}
}

var memberColumns = []string{
	"member", "vehicles", "readings", "late", "contradicted", "corrected", "self_corrected", "unattended",
}

// memberFigures returns a member's statistics, both as numbers and as table cells. It omits the first column, which
// holds the member's name.
func memberFigures(row fleet.MemberRow) (values []int, cells []ui.Cell) {
	for _, count := range []int{row.Vehicles, row.Readings} {
		values, cells = append(values, count), append(cells, ui.Cell{Text: i18n.Value(count), Numeric: true})
	}
	for _, rate := range []fleet.MemberRate{row.Late, row.Contradicted, row.Corrected, row.SelfCorrected} {
		text := i18n.M("oversight.rate", "count", rate.Count, "percent", i18n.Hundredths(rate.Percent100))
		values, cells = append(values, rate.Percent100), append(cells, ui.Cell{Text: text, Numeric: true})
	}
	unattended := row.UnattendedGrants + row.UnattendedLinks + row.UnattendedSales
	return append(values, unattended), append(cells, ui.Cell{Text: i18n.Value(unattended), Numeric: true})
}

func (p oversightPages) show(r *ui.Request) error {
	report, err := p.Oversight.Report(r.Context(), r.Principal)
	if err != nil && !errors.Is(err, oversight.ErrNotAuditor) {
		return err
	}
	name := func(row fleet.MemberRow) string { return p.Log.Member(r.Context(), row.Member).LegalName }
	rows, order := report.Members.Rows(), r.Sort("members")
	column := slices.Index(memberColumns[1:], order.Column)
	slices.SortStableFunc(rows, func(a, b fleet.MemberRow) int {
		if column < 0 {
			return cmp.Compare(name(a), name(b))
		}
		first, _ := memberFigures(a)
		second, _ := memberFigures(b)
		return cmp.Compare(first[column], second[column])
	})
	if order.Descending {
		slices.Reverse(rows)
	}
	table := ui.Table{Columns: r.SortableColumns("members", memberColumns...)}
	rows, table.Pager = pageOfMembers(r, "members", rows, func(row fleet.MemberRow) string { return row.Member })
	for _, row := range rows {
		_, cells := memberFigures(row)
		for i, count := range oversight.TableCounts(row) {
			if count > 0 && report.Patterns != nil {
				cells[i].URL = figurePath(row.Member, oversight.TableFigures[i])
			}
		}
		table.Rows = append(table.Rows, slices.Insert(cells, 0, ui.TextCell(name(row))))
	}
	return renderOversight(r, oversightView{Report: report, Auditor: err == nil, Table: table})
}

// oversightView is the data of oversight.html.
type oversightView struct {
	oversight.Report
	Auditor bool
	Pattern oversight.Figure // empty for the table of readings
	Tabs    ui.Tabs
	Table   ui.Table
}

func renderOversight(r *ui.Request, view oversightView) error {
	view.Tabs = ui.Tabs{Label: i18n.M("layout.tabs"), Links: []ui.Link{
		{Label: i18n.M("column.readings"), URL: "/members", Current: view.Pattern == ""},
	}}
	for _, figure := range oversight.Patterns {
		view.Tabs.Links = append(view.Tabs.Links, ui.Link{
			Label: i18n.M("pattern." + string(figure)), URL: patternPath(figure), Current: figure == view.Pattern,
		})
	}
	return r.Render(http.StatusOK, r.Page("oversight", "members", i18n.M("oversight.title")), view)
}

func (p oversightPages) start(r *ui.Request) error {
	if err := p.Oversight.Start(r.Context(), r.Principal); err != nil {
		return err
	}
	return r.Redirect("/members")
}
