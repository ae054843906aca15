package billing

import (
	"context"
	"database/sql"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// trendMonths is the length of a trend, including the current month.
const trendMonths = 12

// Month holds the totals of the entries that are dated in one month, in hundredths and including VAT.
type Month struct {
	Start    time.Time
	Invoiced int64 // net of credit notes
	Paid     int64 // net of refunds
}

// Trend returns the last twelve months of a customer's account, oldest first. Customer 0 selects all accounts.
func (s *Service) Trend(ctx context.Context, by authz.Principal, customer int64) ([]Month, error) {
	if customer == 0 && !by.Can(authz.ManageBilling) || !mayView(by, customer) {
		return nil, authz.ErrForbidden
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (months []Month, err error) {
		seller, err := loadSeller(tx)
		if err != nil {
			return nil, err
		}
		year, current, _ := seller.localTime(tx.Now()).Date()
		for i := range time.Month(trendMonths) {
			m := Month{Start: time.Date(year, current-trendMonths+1+i, 1, 0, 0, 0, 0, time.UTC)}
			where, args := "day >= ? AND day < ?", []any{m.Start.Format(time.DateOnly), m.Start.AddDate(0, 1, 0).Format(time.DateOnly)}
			if customer != 0 {
				where, args = where+" AND customer = ?", append(args, customer)
			}
			err := tx.Get(`SELECT coalesce(sum(amount) FILTER (WHERE kind <> 'payment'), 0),
				-coalesce(sum(amount) FILTER (WHERE kind = 'payment'), 0) FROM account_entries WHERE `+where, args...).
				Scan(&m.Invoiced, &m.Paid)
			if err != nil {
				return nil, err
			}
			months = append(months, m)
		}
		return months, nil
	})
}

// Debts holds the number and the outstanding amounts of all unpaid invoices, in hundredths.
type Debts struct {
	Unpaid, Overdue                 int64
	UnpaidInvoices, OverdueInvoices int64
	Currency                        string
}

// Debts totals the unpaid invoices: all of them for staff, and a client's own for its users.
func (s *Service) Debts(ctx context.Context, by authz.Principal) (Debts, error) {
	if !mayView(by, by.Client) {
		return Debts{}, authz.ErrForbidden
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (d Debts, err error) {
		seller, err := loadSeller(tx)
		if err != nil {
			return d, err
		}
		err = tx.Get(`SELECT coalesce(sum(outstanding), 0), count(*), coalesce(sum(outstanding) FILTER (WHERE overdue), 0),
				count(*) FILTER (WHERE overdue)
			FROM (SELECT outstanding, `+isOverdue+` AS overdue FROM invoices WHERE outstanding > 0 AND ? IN (0, customer))`,
			seller.today(tx.Now()), by.Client).
			Scan(&d.Unpaid, &d.UnpaidInvoices, &d.Overdue, &d.OverdueInvoices)
		d.Currency = seller.Currency
		return d, err
	})
}

// Search returns a page of the documents that the user may see and whose number matches a text. INV-2026-00012 matches
// any start of that number, 2026-00012 and 12. An empty text matches all.
func (s *Service) Search(ctx context.Context, by authz.Principal, text, after string) (store.Page[Document], error) {
	return s.search(ctx, by, text, sql.NullString{}, after)
}

// SearchAll is like Search, but a document also matches its order number, the start of its buyer's name, and the
// bank's reference of a payment on it.
func (s *Service) SearchAll(ctx context.Context, by authz.Principal, text, after string) (store.Page[Document], error) {
	return s.search(ctx, by, text, sql.NullString{String: tidy(text), Valid: true}, after)
}

// search compares the fields other than the number with typed. A null value matches none of them.
func (s *Service) search(
	ctx context.Context, by authz.Principal, text string, typed sql.NullString, after string,
) (store.Page[Document], error) {
	if !mayView(by, by.Client) {
		return store.Page[Document]{}, authz.ErrForbidden
	}
	text = strings.ToUpper(strings.Join(strings.Fields(text), "-"))
	serial, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		serial = -1
	}
	// The recursion steps through the index to each series, of which there are only a few for each year.
	query := store.Query{Descending: true, After: after, Args: []any{text, text + "~", text, serial, typed, typed, typed, typed}, Where: `id IN (
		WITH RECURSIVE known (series) AS (
			SELECT min(series) FROM invoices
			UNION ALL SELECT (SELECT min(series) FROM invoices WHERE series > known.series) FROM known WHERE series NOTNULL)
		SELECT id FROM invoices WHERE number >= ? AND number < ?
		UNION ALL SELECT id FROM known CROSS JOIN invoices
			ON number = substr(known.series, 1, instr(known.series, '-')) || ?
		UNION ALL SELECT id FROM known CROSS JOIN invoices USING (series) WHERE sequence = ?
		UNION ALL SELECT id FROM invoices WHERE lower(content ->> 'reference') = lower(?) AND +restricted_until = ''
		UNION ALL SELECT id FROM invoices WHERE lower(content ->> '$.buyer.name') BETWEEN lower(?) AND lower(?) || char(1114111)
			AND +restricted_until = ''
		UNION ALL SELECT a.invoice FROM account_entries e CROSS JOIN allocations a ON payment = e.id
			WHERE kind = 'payment' AND reference = ?)`}
	switch {
	case text == "" && by.Client != 0:
		query.Where, query.Args = "id IN (SELECT invoice FROM account_entries WHERE customer = ?)", []any{by.Client}
	case text == "":
		query.Where, query.Args = "true", nil
	case by.Client != 0:
		query.Where, query.Args = query.Where+" AND +customer = ?", append(query.Args, by.Client)
	}
	return s.list(ctx, query)
}
