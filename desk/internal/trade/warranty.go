package trade

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// addReview compares a warranty order with its claim and with the claim's other orders.
func (p shopPages) addReview(r *ui.Request, v *view, o *orders.Order) error {
	all, err := p.Orders.ClaimOrders(r.Context(), r.Principal, o.Claim)
	if err != nil {
		return err
	}
	covered := newTable("part", "claimed", "on_log", "ordered")
	for _, c := range o.Cover(all) {
		quantity := func(hundredths int64) ui.Cell {
			return ui.Cell{Text: i18n.Value(i18n.Hundredths(hundredths)), Numeric: true}
		}
		ordered := quantity(c.Ordered)
		if c.Ordered > c.Claimed {
			ordered.Tone = "warn"
			if o.State.Undecided() {
				v.notice("warn", i18n.M("parts.beyond_claim", "number", c.Number))
			}
		}
		addRow(&covered, ui.TextCell(c.Number), quantity(c.Claimed), quantity(c.OnLog), ordered)
	}
	v.add(section{Title: label("claim"), Table: covered})
	if i := slices.IndexFunc(all, func(other orders.ClaimOrder) bool { return other.ID == o.ID }); i >= 0 {
		v.tile("list_value", listValue(all[i]).Text)
	}
	if len(all) > 1 {
		v.add(section{Title: label("claim_orders"), Table: claimOrderTable(r, all)})
	}
	return nil
}

func listValue(o orders.ClaimOrder) ui.Cell {
	if o.ListValue.Currency == "" {
		return ui.Cell{Text: label("unknown_value"), Numeric: true}
	}
	return ui.MoneyCell(o.ListValue)
}

func claimOrderTable(r *ui.Request, all []orders.ClaimOrder) ui.Table {
	list := newTable("order", "date", "state", "list_value")
	for _, o := range all {
		addRow(&list, ui.Cell{Text: i18n.Raw(o.Number()), Detail: buyerName(r, o.Client, o.ClientName), URL: orders.Path(o.ID)},
			ui.DayCell(o.Day), stateBadge(o.State), listValue(o))
	}
	return list
}

// claimOrders lists the warranty orders on a claim's page.
func (a *Area) claimOrders(r *ui.Request, claim string) (ui.Table, error) {
	if !r.Principal.Can(parts.ViewParts) {
		return ui.Table{}, nil
	}
	all, err := a.Orders.ClaimOrders(r.Context(), r.Principal, claim)
	return claimOrderTable(r, all), err
}
