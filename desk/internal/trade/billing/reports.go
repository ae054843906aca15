package billing

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/export"
)

// Period is a range of days, including both ends. Its dates have the form YYYY-MM-DD.
type Period struct{ From, To string }

// check limits a period to two years, because a report reads all its entries.
func (p Period) check() error {
	from, err := time.Parse(time.DateOnly, p.From)
	if err != nil {
		return fieldError("from", i18n.M("billing.bad_period"))
	}
	if to, err := time.Parse(time.DateOnly, p.To); err != nil || to.Before(from) || !to.Before(from.AddDate(2, 0, 0)) {
		return fieldError("to", i18n.M("billing.bad_period"))
	}
	return nil
}

// journal visits the entries of a period in order of date, each with the document that it posts or names.
func (s *Service) journal(ctx context.Context, by authz.Principal, p Period, visit func(Seller, Entry, Document)) error {
	if err := cmp.Or(by.Require(authz.ManageBilling), p.check()); err != nil {
		return err
	}
	query := store.Query{
		Select: entryColumns + ", NOT EXISTS (SELECT 1 FROM customers WHERE customers.id = customer)", From: "account_entries",
		Where: "day BETWEEN ? AND ?", Args: []any{p.From, p.To}, Key: []string{"day", "id"}, Limit: 1000,
	}
	scan := func(row store.Row) (e Entry, err error) {
		var erased bool
		if err = row.Scan(append(e.targets(), &erased)...); erased && e.Kind == PaymentKind {
			e.Reference = ""
		}
		return e, err
	}
	return s.DB.View(ctx, func(tx *store.Tx) error {
		seller, err := loadSeller(tx)
		for more := true; more && err == nil; more = query.After != "" {
			var page store.Page[Entry]
			page, err = store.List(tx, scan, query)
			for _, e := range page.Items {
				d, err := store.One(tx, scanListed, selectDocuments+`id = ?`, e.Document)
				if err != nil && e.Document != 0 {
					return err
				}
				visit(seller, e, d)
			}
			query.After = page.Next
		}
		return err
	})
}

// sign is -1 for a credit note.
func (d Document) sign() int64 {
	if d.Kind() == CreditKind {
		return -1
	}
	return 1
}

// VATTotal is the turnover of a period at one VAT treatment and rate, net of credit notes.
type VATTotal struct {
	Category ubl.VATCategory `json:"category" doc:"UNCL 5305 code"`
	Rate     int64           `json:"rate" doc:"hundredths of a per cent"`
	Net      int64           `json:"net"`
	VAT      int64           `json:"vat"`
	Currency string          `json:"currency"`
}

// VATSummary totals the documents that were issued in a period.
func (s *Service) VATSummary(ctx context.Context, by authz.Principal, p Period) (totals []VATTotal, err error) {
	err = s.journal(ctx, by, p, func(seller Seller, e Entry, d Document) {
		if e.Kind == PaymentKind {
			return
		}
		for _, tax := range d.taxes() {
			i := slices.IndexFunc(totals, func(t VATTotal) bool { return t.Category == d.Category && t.Rate == tax.Rate })
			if i < 0 {
				i, totals = len(totals), append(totals, VATTotal{Category: d.Category, Rate: tax.Rate, Currency: seller.Currency})
			}
			totals[i].Net += d.sign() * tax.Net
			totals[i].VAT += d.sign() * tax.VAT
		}
	})
	slices.SortFunc(totals, func(a, b VATTotal) int {
		return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Category, b.Category))
	})
	return totals, err
}

// Journal returns a row for each payment of a period, and for each VAT rate of each document. The column "total"
// is the change in the customer's debt.
func (s *Service) Journal(ctx context.Context, by authz.Principal, p Period) (export.Table, error) {
	t := export.Table{Name: "journal", Columns: strings.Fields(
		"date kind number invoice customer currency total net vat rounding vat_category vat_rate due buyer country vat_id")}
	err := s.journal(ctx, by, p, func(seller Seller, e Entry, d Document) {
		row := func(invoice string, total int64, rest ...export.Cell) {
			cells := append([]export.Cell{
				export.Day(e.Day), export.Text(string(e.Kind)), export.Text(e.Reference), export.Text(invoice),
				export.Int(e.customer), export.Text(seller.Currency), export.Hundredths(total),
			}, rest...)
			t.Rows = append(t.Rows, append(cells, make([]export.Cell, len(t.Columns)-len(cells))...))
		}
		if e.Kind == PaymentKind {
			row(d.Number, e.Amount)
			return
		}
		rounding := d.sign() * d.Rounding
		for _, tax := range d.taxes() {
			net, vat := d.sign()*tax.Net, d.sign()*tax.VAT
			row(cmp.Or(d.CreditedNumber, d.Number), net+vat+rounding,
				export.Hundredths(net), export.Hundredths(vat), export.Hundredths(rounding),
				export.Text(string(d.Category)), export.Hundredths(tax.Rate), export.Day(d.Due),
				export.Text(d.Buyer.Name), export.Text(d.Buyer.Country), export.Text(d.Buyer.VATID))
			rounding = 0
		}
	})
	return t, err
}

// AgedDebt divides the outstanding amount of a customer's invoices by the days since they fell due.
type AgedDebt struct {
	Customer int64  `json:"customer"`
	Name     string `json:"name" doc:"empty for an erased customer"`
	Currency string `json:"currency"`
	NotDue   int64  `json:"not_due"`
	Days30   int64  `json:"days_1_30"`
	Days60   int64  `json:"days_31_60"`
	Days90   int64  `json:"days_61_90"`
	Older    int64  `json:"days_over_90"`
	Total    int64  `json:"total"`
}

// AgedDebts returns a page of the customers with unpaid invoices, and the totals of all of them.
func (s *Service) AgedDebts(ctx context.Context, by authz.Principal, after string) (page store.Page[AgedDebt], total AgedDebt, err error) {
	seller, err := s.Seller(ctx, by)
	if err != nil {
		return page, total, err
	}
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		today := seller.localTime(tx.Now())
		day := func(ago int) string { return today.AddDate(0, 0, -ago).Format(time.DateOnly) }
		age := func(customer int64, condition string) (d AgedDebt, err error) {
			d.Customer, d.Currency = customer, seller.Currency
			err = tx.Get(`SELECT coalesce((SELECT name FROM customers WHERE id = ?1), ''),
					coalesce(sum(outstanding) FILTER (WHERE due >= ?2), 0),
					coalesce(sum(outstanding) FILTER (WHERE due < ?2 AND due >= ?3), 0),
					coalesce(sum(outstanding) FILTER (WHERE due < ?3 AND due >= ?4), 0),
					coalesce(sum(outstanding) FILTER (WHERE due < ?4 AND due >= ?5), 0),
					coalesce(sum(outstanding) FILTER (WHERE due < ?5), 0), coalesce(sum(outstanding), 0)
				FROM (SELECT outstanding, content ->> 'due' AS due FROM invoices WHERE outstanding > 0 AND `+condition+`)`,
				customer, day(0), day(30), day(60), day(90)).
				Scan(&d.Name, &d.NotDue, &d.Days30, &d.Days60, &d.Days90, &d.Older, &d.Total)
			return d, err
		}
		debtors, err := store.List(tx, store.Column[int64], store.Query{
			Select: "customer", From: "(SELECT DISTINCT customer FROM invoices WHERE outstanding > 0)", Where: "true",
			Key: []string{"customer"}, After: after,
		})
		if page.Next = debtors.Next; err != nil {
			return err
		}
		for _, customer := range debtors.Items {
			debt, err := age(customer, "customer = ?1")
			if page.Items = append(page.Items, debt); err != nil {
				return err
			}
		}
		total, err = age(0, "true")
		return err
	})
	return page, total, err
}
