package cases

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// ledgerView is the data of claims.html.
type ledgerView struct {
	Tabs           ui.Tabs
	Totals, Claims ui.Table
	Behind         bool
}

// claims shows what the manufacturer owes, to either side.
func (p casePages) claims(r *ui.Request) error {
	year, _ := strconv.Atoi(r.FormValue("year"))
	ledger, err := p.Cases.Ledger(r.Context(), r.Principal, year, r.FormValue("after"))
	if err != nil {
		return err
	}
	title := i18n.M("claims.title")
	view := ledgerView{
		Behind: ledger.Behind, Totals: totalsTable(ledger.Totals),
		Tabs:   ui.Tabs{Label: title, Links: []ui.Link{{Label: i18n.M("claims.unsettled"), URL: "/claims", Current: year == 0}}},
		Claims: ui.Table{Columns: figureColumns("claim", "state"), Pager: r.Pager("after", ledger.Claims.Next)},
	}
	for _, y := range ledger.Years {
		name := strconv.Itoa(y)
		view.Tabs.Links = append(view.Tabs.Links, ui.Link{Label: i18n.Raw(name), URL: "/claims?year=" + name, Current: y == year})
	}
	for _, claim := range ledger.Claims.Items {
		about := []i18n.Message{i18n.Raw(cmp.Or(claim.Plate, claim.VIN)), i18n.Value(i18n.Date(claim.Opened))}
		if claim.Opener != p.Log.Name() && claim.Opener != "" {
			about = append(about, i18n.Raw(p.Log.Member(r.Context(), claim.Opener).LegalName))
		}
		state := ui.Cell{Tone: "none", Text: vehicles.CodeLabel("case.state", claim.State)}
		if state.Detail = casework.Warning(claim.Figures); !state.Detail.IsZero() {
			state.Tone = "warn"
		}
		row := []ui.Cell{{Text: i18n.Raw(claim.Order), Detail: i18n.Join(about...), URL: claim.Path()}, state}
		view.Claims.Rows = append(view.Claims.Rows, append(row, figureCells(claim.All()...)...))
	}
	return r.Render(http.StatusOK, ui.Page{Template: "claims", Title: title, Section: "cases"}, view)
}

// figureColumns returns the named columns, followed by one for each figure of a claim.
func figureColumns(first ...string) []ui.Column {
	return ui.Columns(slices.Concat(first, readmodel.FigureNames)...)
}

func figureCells(figures ...readmodel.Figure) (cells []ui.Cell) {
	for _, figure := range figures {
		cells = append(cells, ui.Cell{Text: figure.Text(), Numeric: true})
	}
	return cells
}

// totalsTable has a row for each currency, and one that counts the claims whose amounts are missing from the sums.
func totalsTable(totals []readmodel.ClaimTotal) ui.Table {
	table := ui.Table{Columns: figureColumns("claim_total")}
	for i, total := range totals {
		label, value := i18n.M("claims.total.others", "currency", total.Sum.Currency), i18n.Value(total.Sum)
		if total.Unknown > 0 {
			label, value = i18n.M("claims.total.unknown"), i18n.M("claims.count", "count", total.Unknown)
		} else if total.Own {
			label = i18n.M("claims.total.own", "currency", total.Sum.Currency)
		}
		if i == 0 || totals[i-1].Own != total.Own || totals[i-1].Sum.Currency != total.Sum.Currency {
			table.Rows = append(table.Rows, append([]ui.Cell{{Text: label}}, figureCells(readmodel.Figures{}.All()...)...))
		}
		table.Rows[len(table.Rows)-1][1+slices.Index(readmodel.FigureNames, total.Figure)].Text = value
	}
	return table
}

// linesTable lists a claim's lines, with their amounts if the user may see prices.
func linesTable(claim *casework.ClaimDetail) ui.Table {
	table := ui.NewTable(ui.Pager{}, i18n.M("claim.work"))
	if claim.Figures != nil {
		table.Columns = append(table.Columns, ui.Columns("claimed", "approved")...)
	}
	amendable := slices.ContainsFunc(claim.Lines, func(line casework.ClaimLine) bool { return line.AmendURL != "" })
	if amendable {
		table.Columns = append(table.Columns, ui.Columns("claim_rest")...)
	}
	for _, line := range claim.Lines {
		row := []ui.Cell{{Text: line.Work, Detail: line.Details}}
		if claim.Figures != nil {
			row = append(row, figureCells(line.Claimed, line.Approved)...)
		}
		if line.AmendURL != "" {
			row = append(row, ui.Cell{Text: i18n.M("claim.amend"), URL: line.AmendURL})
		} else if amendable {
			row = append(row, ui.Cell{})
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// relatedTable lists the vehicle's other claims.
func relatedTable(related []casework.RelatedClaim) ui.Table {
	table := ui.Table{Columns: ui.Columns("claim", "claim_work", "state")}
	for _, other := range related {
		claim := ui.Cell{
			Text: i18n.Raw(other.Order), URL: other.Path(),
			Detail: i18n.Join(i18n.Raw(other.Garage), i18n.Value(i18n.Date(other.Opened))),
		}
		if other.Duplicate {
			claim.Tone, claim.Detail = "warn", i18n.Join(i18n.M("claim.duplicate.possible"), claim.Detail)
		}
		table.Rows = append(table.Rows, []ui.Cell{
			claim, {Text: i18n.And(other.Work...), Detail: casework.Summary(other.Figures)},
			{Tone: "none", Text: vehicles.CodeLabel("case.state", other.State)},
		})
	}
	return table
}

// totalsOf returns one row with the figures of a claim.
func totalsOf(order string, figures *readmodel.Figures) ui.Table {
	if figures == nil {
		return ui.Table{}
	}
	row := append([]ui.Cell{ui.TextCell(order)}, figureCells(figures.All()...)...)
	return ui.Table{Columns: figureColumns("claim"), Rows: [][]ui.Cell{row}}
}

// orderClaims lists a repair order's claims. It offers to file one for a closed order's warranty or recall work.
func (a *Area) orderClaims(r *ui.Request, order *visits.Visit) (workshop.OrderPanel, error) {
	panel := workshop.OrderPanel{
		Title: i18n.M("claims.title"), Table: ui.Table{Columns: ui.Columns("claim", "claimed", "approved", "paid")},
	}
	claims, err := store.Read(r.Context(), a.DB, func(tx *store.Tx) ([]readmodel.Claim, error) {
		return readmodel.ClaimsOfOrder(tx, r.Principal, a.Log.Name(), order.Vehicle, order.Order)
	})
	for _, claim := range claims {
		state := ui.Cell{
			Text: vehicles.CodeLabel("case.state", claim.State), Detail: i18n.Value(i18n.Date(claim.Opened)), URL: claim.Path(),
		}
		amounts := figureCells(claim.Claimed, claim.Approved, claim.Paid)
		panel.Table.Rows = append(panel.Table.Rows, append([]ui.Cell{state}, amounts...))
	}
	claimable := slices.ContainsFunc(order.Done(), work.Job.Claimable)
	if len(claims) == 0 && claimable && order.Work() != nil && r.Principal.Can(authz.OpenCases) {
		panel.Action = ui.Link{
			Label: i18n.M("claims.order.file"), URL: vehicles.Path(order.Vehicle) + "/open/claim?visit=" + order.ID,
		}
	}
	return panel, err
}
