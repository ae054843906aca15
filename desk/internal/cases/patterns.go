package cases

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

func patternPath(figure oversight.Figure) string { return "/members/patterns?figure=" + string(figure) }

// figurePath returns the address of the vehicles behind a member's figure.
func figurePath(member string, figure oversight.Figure) string {
	return "/members/vehicles?" + url.Values{"member": {member}, "figure": {string(figure)}}.Encode()
}

func requestedFigure(r *ui.Request) oversight.Figure {
	return cmp.Or(oversight.Figure(r.FormValue("figure")), oversight.Decrease)
}

func (p oversightPages) patterns(r *ui.Request) error {
	figure := requestedFigure(r)
	report, ranking, err := p.Oversight.Compare(r.Context(), r.Principal, figure)
	if errors.Is(err, oversight.ErrNotAuditor) {
		return renderOversight(r, oversightView{})
	}
	if err != nil {
		return err
	}
	ranking, pager := pageOfMembers(r, "after", ranking, func(c oversight.Comparison) string { return c.Member })
	table := ui.NewTable(pager, i18n.M("column.member"), i18n.M("pattern."+string(figure.Base())),
		i18n.M("pattern.affected"), i18n.M("pattern.share"), i18n.M("pattern.peers"), i18n.M("pattern.assessment"))
	for _, c := range ranking {
		base, affected, peers := ui.NumberCell(int64(c.Own.Of)), ui.NumberCell(int64(c.Own.Count)), ui.Cell{}
		if base.URL = figurePath(c.Member, figure.Base()); c.Own.Count > 0 {
			affected.URL = figurePath(c.Member, figure)
		}
		if c.Peers.Of > 0 {
			peers = shareCell(c.Peers)
			peers.Text = i18n.M("pattern.peers.share", "affected", c.Peers.Count, "total", c.Peers.Of, "share", peers.Text)
		}
		name := ui.TextCell(p.Log.Member(r.Context(), c.Member).LegalName)
		table.Rows = append(table.Rows, []ui.Cell{name, base, affected, shareCell(c.Own), peers, assessmentCell(c)})
	}
	return renderOversight(r, oversightView{Report: report, Auditor: true, Pattern: figure, Table: table})
}

// pageOfMembers returns one page of a list that has a row for each member. An unknown cursor yields the first page.
func pageOfMembers[Row any](r *ui.Request, param string, rows []Row, member func(Row) string) ([]Row, ui.Pager) {
	after := r.FormValue(param)
	rows = rows[slices.IndexFunc(rows, func(row Row) bool { return member(row) == after })+1:]
	if len(rows) <= store.PageSize {
		return rows, r.Pager(param, "")
	}
	return rows[:store.PageSize], r.Pager(param, member(rows[store.PageSize-1]))
}

// shareCell shows a rate with its confidence interval.
func shareCell(share oversight.Share) ui.Cell {
	percent := func(rate float64) i18n.Hundredths { return i18n.Hundredths(math.Round(rate*1000) * 10) }
	low, high := share.Interval()
	return ui.Cell{
		Text:   i18n.M("pattern.percent", "percent", percent(share.Rate())),
		Detail: i18n.M("pattern.interval", "low", percent(low), "high", percent(high)), Numeric: true,
	}
}

func assessmentCell(c oversight.Comparison) ui.Cell {
	switch {
	case c.StandsOut:
		return ui.Cell{Tone: "warn", Text: i18n.M("pattern.stands_out")}
	case c.Peers.Of == 0:
		return ui.Cell{Tone: "none", Text: i18n.M("pattern.no_peers")}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("pattern.no_excess")}
}

// vehicles lists the vehicles behind one figure of one member.
func (p oversightPages) vehicles(r *ui.Request) error {
	member, figure := r.FormValue("member"), requestedFigure(r)
	page, err := p.Oversight.Behind(r.Context(), r.Principal, member, figure, r.FormValue("after"))
	if errors.Is(err, oversight.ErrNotAuditor) {
		return renderOversight(r, oversightView{})
	}
	if err != nil {
		return err
	}
	view := struct {
		Member, Back string
		Figure       i18n.Message
		Table        ui.Table
	}{
		p.Log.Member(r.Context(), member).LegalName, "/members", i18n.M("column." + string(figure)),
		ui.Table{Columns: ui.Columns("vehicle"), Pager: r.Pager("after", page.Next)},
	}
	countsRecords := slices.Contains(oversight.TableFigures, figure) && figure != oversight.Vehicles
	if countsRecords {
		view.Table.Columns = append(view.Table.Columns, ui.Column{Label: view.Figure})
	}
	if !slices.Contains(oversight.TableFigures, figure) {
		view.Figure, view.Back = i18n.M("pattern."+string(figure)), patternPath(oversight.Decrease)
	}
	if slices.Contains(oversight.Patterns, figure) {
		view.Back = patternPath(figure)
	}
	for _, c := range page.Items {
		row := []ui.Cell{vehicleCell(c.VIN, c.Name, vehicles.Path(c.VIN))}
		if countsRecords {
			row = append(row, ui.NumberCell(int64(c.Count)))
		}
		view.Table.Rows = append(view.Table.Rows, row)
	}
	return r.Render(http.StatusOK, r.Page("member-vehicles", "members", view.Figure), view)
}

func vehicleCell(vin, name, link string) ui.Cell {
	if name == "" {
		return ui.Cell{Text: i18n.Raw(vin), URL: link}
	}
	return ui.Cell{Text: i18n.Raw(name), Detail: i18n.Raw(vin), URL: link}
}
