package billing_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

func (f *fixture) lastPayment() int64 {
	return storetest.Value[int64](f.t, f.DB, `SELECT max(id) FROM account_entries WHERE kind = 'payment'`)
}

func TestRefundOfACreditedInvoiceReopensTheUnpaidOne(t *testing.T) {
	f := newFixture(t)
	f.issue(draftOf(1, 100_00))
	second := f.issue(draftOf(1, 100_00))
	f.pay(second.Number, "120")
	_, err := f.credit(second, map[int]int64{0: 1})
	f.must(err)
	want(t, "outstanding after the credit note", f.outstanding(), "0 0 0")
	f.pay(second.Number, "-120")
	want(t, "outstanding after the refund", f.outstanding(), "12000 0 0")
}

func TestPaymentsAreMovedAndReversed(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	first, second, third := f.issue(draftOf(1, 1_00)), f.issue(draftOf(1, 1_00)), f.issue(draftOf(1, 1_00))
	f.pay("", "1.20")
	f.pay(first.Number, "1.20") // displaces the earlier payment to the second invoice
	named := f.lastPayment()
	f.must(f.Reallocate(ctx, admin, named, third.Number))
	want(t, "outstanding after the move", f.outstanding(), "120 0 0")
	f.refuses(f.Reallocate(ctx, admin, named-1, third.Number), i18n.M("billing.payment.not_owed"))
	foreign := draftOf(1, 1_00)
	foreign.Customer = 2
	f.refuses(f.Reallocate(ctx, admin, named, f.issue(foreign).Number), i18n.M("billing.unknown_invoice"))
	f.must(f.ReversePayment(ctx, admin, named))
	f.refuses(f.ReversePayment(ctx, admin, named), i18n.M("billing.payment.spent"))
	want(t, "outstanding after the reversal", f.outstanding(), "120 0 120 120")
	rows, err := f.Allocations(ctx, admin, second)
	f.must(err)
	want(t, "payment on the second invoice", rows[0].Payment, named-1)
	_, err = f.Payment(ctx, authz.Principal{Role: authz.ClientAdministrator, Client: 2}, named)
	f.refuses(err, i18n.Raw("not_found"))
}

func TestStatementIsMatchedOnce(t *testing.T) {
	f := newFixture(t)
	for range 3 {
		f.issue(draftOf(1, 100_00))
	}
	camt, err := os.ReadFile("../bank/testdata/statement.xml")
	f.must(err)
	check := func(file []byte, options billing.ImportOptions, outcomes, outstanding string) {
		t.Helper()
		result, err := f.ImportPayments(t.Context(), admin, file, options)
		f.must(err)
		var got []billing.Outcome
		for _, row := range result.Rows {
			got = append(got, row.Outcome)
		}
		want(t, "outcomes", fmt.Sprint(got), outcomes)
		want(t, "outstanding", f.outstanding(), outstanding)
	}
	assigned := billing.ImportOptions{Assigned: map[int]string{2: "1"}}
	check(camt, billing.ImportOptions{Test: true}, "[added unmatched unmatched pending]", "12000 12000 12000")
	check(camt, billing.ImportOptions{}, "[added unmatched unmatched pending]", "0 12000 0")
	check(camt, assigned, "[already_recorded added unmatched pending]", "0 6000 0")
	check(camt, assigned, "[already_recorded already_recorded unmatched pending]", "0 6000 0")

	f.pay("INV-2026-00002", "30")
	const csv = "Date,Description,Paid in\n31/12/2026,INV202600002,30.00\n30/12/2026,INV202600002,10\n30/12/2026,INV202600002,10\n"
	check([]byte(csv), billing.ImportOptions{}, "[already_recorded added added]", "0 1000 0")
	f.must(f.ReversePayment(t.Context(), admin, f.lastPayment()))
	check([]byte(csv), billing.ImportOptions{}, "[already_recorded already_recorded unmatched]", "0 2000 0")

	_, err = f.ImportPayments(t.Context(), admin, []byte("date,amount,currency,reference,customer\n2026-12-30,25,CZK,T,1\n"), assigned)
	f.refuses(err, i18n.M("billing.wrong_currency"))
}

func TestReportsAgreeWithTheAccount(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	mixed := draftOf(2, 100_00, 50_00)
	mixed.Lines[1].Rate, mixed.Reference = new(int64(5_50)), "PO-9"
	invoice := f.issue(mixed) // 200.00 at 20% and 100.00 at 5.5%
	f.pay(invoice.Number, "45.50")
	f.now = f.now.AddDate(0, 0, 61)
	_, err := f.credit(invoice, map[int]int64{0: 1})
	f.must(err)
	f.issue(draftOf(1, 10_00))

	for period, expected := range map[billing.Period]string{
		{From: "2026-12-31", To: "2026-12-31"}: "[{S 2000 20000 4000 EUR} {S 550 10000 550 EUR}]",
		{From: "2027-01-01", To: "2027-12-31"}: "[{S 2000 -9000 -1800 EUR}]",
	} {
		totals, err := f.VATSummary(ctx, admin, period)
		f.must(err)
		want(t, "VAT summary", fmt.Sprint(totals), expected)
	}
	journal, err := f.Journal(ctx, admin, billing.Period{From: "2026-12-01", To: "2027-12-31"})
	f.must(err)
	var totals []string
	for _, row := range journal.Rows {
		totals = append(totals, row[slices.Index(journal.Columns, "total")].String())
	}
	want(t, "journal", fmt.Sprint(totals), "[240.00 105.50 -45.50 -120.00 12.00]")
	debts, all, err := f.AgedDebts(ctx, admin, "")
	f.must(err)
	want(t, "aged debt", debts.Items[0],
		billing.AgedDebt{Customer: 1, Name: "Vans & <Co>", Currency: "EUR", NotDue: 12_00, Days60: 180_00, Total: 192_00})
	want(t, "all debts", all.Total, f.state().Balance.Hundredths)
	for text, count := range map[string]int{"po-9": 2, "vans": 3, "taxis": 0, "": 3} {
		found, err := f.SearchAll(ctx, admin, text, "")
		f.must(err)
		want(t, "matches of "+text, len(found.Items), count)
	}
}

func TestCatalogueFixesTheCurrency(t *testing.T) {
	f := newFixture(t)
	storetest.Update(t, f.DB, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO catalogue_versions VALUES (1, 0, '', 'EUR', 1, 1, 0)`)
	})
	seller := f.state().Seller
	seller.Currency = "CHF"
	f.refuses(f.SaveSeller(t.Context(), admin, seller), i18n.M("billing.wrong_currency"))
}
