package billing_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl/ubltest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

var admin = authz.Principal{Account: 1, Role: authz.Administrator}

// fixture is a service with the customers 1 and 2, and without a log.
type fixture struct {
	*billing.Service
	t       *testing.T
	now     time.Time
	warning string // the current warning about a spending limit
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, now: time.Date(2026, 12, 31, 22, 30, 0, 0, time.UTC)}
	f.Service = &billing.Service{DB: storetest.OpenWithClock(t, func() time.Time { return f.now })}
	f.Notify = func(_ *store.Tx, event notify.Event) error {
		if event.Path == "/billing" {
			f.warning = event.Message.String()
		}
		return nil
	}
	storetest.Update(t, f.DB, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO customers (name, phone, email) VALUES ('Vans & <Co>', '', ''), ('Taxis', '', '')`)
	})
	billingtest.Configure(t, f.DB, 1, 2)
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) refuses(err error, want i18n.Message) {
	f.t.Helper()
	if !form.Reports(err, want) {
		f.t.Errorf("got the error %v, want %q", err, want)
	}
}

func want[T comparable](t *testing.T, name string, got, expected T) {
	t.Helper()
	if got != expected {
		t.Errorf("%s is %v, want %v", name, got, expected)
	}
}

func draftOf(quantity int64, prices ...int64) billing.Draft {
	draft := billing.Draft{Key: rand.Text(), Customer: 1, Source: "order/1", Currency: "EUR"}
	for _, price := range prices {
		draft.Lines = append(draft.Lines, billing.Line{Description: "Pad", Quantity: quantity, UnitPrice: price})
	}
	return draft
}

func (f *fixture) tryIssue(draft billing.Draft) (d billing.Document, err error) {
	err = f.DB.Update(f.t.Context(), func(tx *store.Tx) error {
		d, err = f.Issue(tx, 1, draft)
		return err
	})
	return d, err
}

func (f *fixture) issue(draft billing.Draft) billing.Document {
	f.t.Helper()
	d, err := f.tryIssue(draft)
	f.must(err)
	return d
}

func (f *fixture) credit(invoice billing.Document, quantities map[int]int64) (billing.Document, error) {
	return f.CreditByHand(f.t.Context(), admin, billing.CreditDraft{
		Key: drafts.NewID(f.now), Invoice: invoice.ID, Reason: "Return #123# of parts", Quantities: quantities,
	})
}

func (f *fixture) pay(invoice, amount string) {
	f.t.Helper()
	payment := billing.Payment{Customer: "1", Invoice: invoice, Date: "2026-12-31", Amount: amount}
	f.must(f.RecordPayment(f.t.Context(), admin, drafts.NewID(f.now), payment))
}

func (f *fixture) state() billing.Account {
	statement, err := f.Statement(f.t.Context(), admin, 1, "")
	f.must(err)
	return statement.Account
}

func (f *fixture) changeTerms(by authz.Principal, change func(*billing.Terms)) error {
	terms := f.state().Terms
	change(&terms)
	return f.SaveTerms(f.t.Context(), by, 1, terms)
}

func (f *fixture) outstanding() string {
	return storetest.Value[string](f.t, f.DB, `SELECT group_concat(outstanding, ' ' ORDER BY id) FROM invoices`)
}

func TestNumbersHaveNoGapsDespiteRollbacksAndRepeats(t *testing.T) {
	f := newFixture(t)
	errRollback := errors.New("rolled back")
	var running sync.WaitGroup
	for i := range 30 {
		running.Go(func() {
			draft := draftOf(1, 10_00)
			draft.Key = strconv.Itoa(i / 3)
			err := f.DB.Update(t.Context(), func(tx *store.Tx) error {
				if _, err := f.Issue(tx, 1, draft); err != nil || i%3 > 0 {
					return err
				}
				return errRollback
			})
			if err != nil && !errors.Is(err, errRollback) {
				t.Error(err)
			}
		})
	}
	running.Wait()
	want(t, "balance", f.state().Balance.String(), "120.00 EUR")
	want(t, "next number", f.issue(draftOf(1, 1)).Number, "INV-2026-00011")
	f.now = f.now.Add(time.Hour)
	want(t, "number after midnight in Paris", f.issue(draftOf(1, 1)).Number, "INV-2027-00001")
}

func TestBadInputChangesNothing(t *testing.T) {
	f := newFixture(t)
	pounds := draftOf(1, 1)
	pounds.Currency = "GBP"
	onlyEuros := i18n.M("billing.wrong_currency", "currency", "EUR")
	refusesDraft := func(draft billing.Draft, want i18n.Message) {
		t.Helper()
		_, err := f.tryIssue(draft)
		f.refuses(err, want)
	}
	refusesDraft(draftOf(1), i18n.M("billing.no_lines"))
	refusesDraft(draftOf(0, 1), i18n.M("billing.bad_line", "line", 1))
	refusesDraft(draftOf(1, -1), i18n.M("billing.negative"))
	refusesDraft(draftOf(4, 1<<62), i18n.M("billing.too_large"))
	refusesDraft(pounds, onlyEuros)
	want(t, "first number", f.issue(draftOf(1, 1)).Number, "INV-2026-00001")

	for _, test := range []struct {
		want   i18n.Message
		change func(*billing.Seller)
	}{
		{i18n.M("billing.bad_iban"), func(s *billing.Seller) { s.IBAN = strings.Replace(s.IBAN, "14", "41", 1) }},
		{i18n.M("billing.bad_country"), func(s *billing.Seller) { s.Country = "UK" }},
		{i18n.M("billing.bad_vat_id"), func(s *billing.Seller) { s.VATID = "123456789" }},
		{onlyEuros, func(s *billing.Seller) { s.Currency = "CHF" }},
		{i18n.Raw("desk_conflict"), func(s *billing.Seller) { s.Revision-- }},
	} {
		seller := f.state().Seller
		test.change(&seller)
		f.refuses(f.SaveSeller(t.Context(), admin, seller), test.want)
	}
	f.refuses(f.changeTerms(admin, func(terms *billing.Terms) { terms.Category = ubl.ReverseCharge }),
		i18n.M("billing.bad_vat_id"))
}

func TestCreditNotesAddUpToTheInvoice(t *testing.T) {
	f := newFixture(t)
	invoice := f.issue(draftOf(3, 10_03)) // the VAT is 6.02 on the whole invoice, but 2.01 on each item
	for i, total := range []int64{12_04, 12_03, 12_04} {
		note, err := f.credit(invoice, map[int]int64{0: 1})
		f.must(err)
		want(t, "number", note.Number, fmt.Sprintf("CN-2026-%05d", i+1))
		want(t, "total", note.Total().Hundredths, total)
		want(t, "rounding", note.Rounding, 0)
	}
	want(t, "balance", f.state().Balance.Hundredths, 0)
	for _, quantities := range []map[int]int64{{0: 1}, {0: -1}, {7: 1}} {
		_, err := f.credit(invoice, quantities)
		f.refuses(err, i18n.M("billing.bad_number", "limit", "0"))
	}
	_, err := f.credit(f.issue(draftOf(1, 100_00, -10_00)), map[int]int64{0: 1})
	f.refuses(err, i18n.M("billing.over_credit"))
}

func TestSpendingLimitCountsOpenOrders(t *testing.T) {
	f := newFixture(t)
	reserve := func(source string, net int64) error {
		return f.DB.Update(t.Context(), func(tx *store.Tx) error {
			return f.Reserve(tx, 1, source, scalar.Amount{Hundredths: net, Currency: "EUR"})
		})
	}
	f.must(f.changeTerms(admin, func(terms *billing.Terms) { terms.Limit = new(int64(1200_00)) }))
	f.must(f.changeTerms(authz.Principal{Role: authz.Reception}, func(terms *billing.Terms) { terms.Limit = nil }))
	f.must(reserve("order/1", 799_99))
	want(t, "warning below 80%", f.warning, "")
	f.must(reserve("order/1", 800_00))
	want(t, "warned at 80%", strings.Contains(f.warning, "240.00"), true)
	f.refuses(reserve("order/2", 200_01), i18n.M("billing.over_limit"))

	invoice := f.issue(draftOf(1, 300_00))
	want(t, "available after a partial invoice", f.state().Available().Hundredths, 240_00)
	f.must(reserve("order/2", 200_00))
	f.pay(invoice.Number, "360")
	want(t, "available after payment", f.state().Available().Hundredths, 360_00)
	want(t, "warning after payment", f.warning, "")

	f.must(f.changeTerms(admin, func(terms *billing.Terms) { terms.Limit = new(int64(0)) }))
	f.must(reserve("order/2", 0)) // an order can be cancelled even while the account is over its limit
	want(t, "open orders", f.state().OpenOrders.Hundredths, 600_00)
}

func TestPaymentsSettleTheNamedInvoiceAndThenTheOldest(t *testing.T) {
	f := newFixture(t)
	for range 3 {
		f.issue(draftOf(1, 1_00))
	}
	for _, step := range []struct{ invoice, amount, outstanding string }{
		{"inv-2026-00002", "1,50", "90 0 120"},
		{"INV-2026-00002", "-0.20", "90 20 120"},
		{"", "1.00", "0 10 120"},
		{"", "2.00", "0 0 0"},
	} {
		f.pay(step.invoice, step.amount)
		want(t, "outstanding after "+step.amount, f.outstanding(), step.outstanding)
	}
	invoice := f.issue(draftOf(1, 1_00))
	want(t, "outstanding after a prepayment", invoice.Outstanding, 50)
	want(t, "overdue on day 30", invoice.Overdue(f.now.AddDate(0, 0, 30)), false)
	want(t, "overdue on day 31", invoice.Overdue(f.now.AddDate(0, 0, 31)), true)
}

func TestPaymentImportIsAtomicAndRepeatable(t *testing.T) {
	f := newFixture(t)
	f.issue(draftOf(1, 100_00))
	const good = "Date;Amount;Reference;Invoice;Customer\n30.12.2026;20,00;T1;INV-2026-00001;\n2026-12-31;5;T2;;1\n"
	for row, column := range map[string]string{
		"2027-01-01;5;T3;;1":               "date",
		"03/04/2026;5;T3;;1":               "date",
		"2026-12-31;5 GBP;T3;;1":           "amount",
		"2026-12-31;5;;;1":                 "reference",
		"2026-12-31;5;T2;;1":               "reference",
		"2026-12-30;20;T1;;1":              "reference",
		"2026-12-31;5;T2;;2":               "reference",
		"2026-12-31;-26;T3;;1":             "amount",
		"2026-12-31;5;T3;;9":               "customer",
		"2026-12-31;5;T3;INV-2026-00001;2": "invoice",
	} {
		_, err := f.ImportPayments(t.Context(), admin, []byte(good+row), billing.ImportOptions{})
		f.refuses(err, i18n.M("form.table.cell", "row", "4", "column", column))
	}
	respelt := strings.NewReplacer("30.12.2026", "30/12/2026", "2026-12-31", "20261231").Replace(good)
	for i, expected := range []billing.Outcome{billing.Added, billing.Recorded, billing.Recorded} {
		result, err := f.ImportPayments(t.Context(), admin, []byte([]string{good, good, respelt}[i]), billing.ImportOptions{})
		f.must(err)
		want(t, "rows "+string(expected), result.Count(expected), 2)
		want(t, "balance", f.state().Balance.Hundredths, 95_00)
	}
}

func TestInvoicesPassTheOfficialChecks(t *testing.T) {
	f := newFixture(t)
	gross := draftOf(1, 10_00, 10_00, 10_00)
	gross.Gross = true
	rounded := f.issue(gross)
	want(t, "total of prices that include VAT", rounded.Total().Hundredths, 30_00)
	documents := map[string][]byte{"rounded": rounded.UBL(), "free": f.issue(draftOf(1, 0)).UBL()}
	repair := draftOf(1, 78_33, 14_99, 50_00)
	repair.Lines[0].Measure, repair.Lines[0].Unit = 1_25, "HUR"
	repair.Lines[1].Measure, repair.Lines[1].Unit, repair.Lines[1].Rate = 4_50, "LTR", new(int64(5_50))
	repair.Lines[2].Rate = new(int64(0))
	mixed := f.issue(repair)
	want(t, "total of fractions at three VAT rates", mixed.Total().Hundredths, 97_91+19_58+67_46+3_71+50_00)
	partial, err := f.credit(mixed, map[int]int64{1: 1})
	f.must(err)
	want(t, "credit at the line's own rate", partial.Total().Hundredths, 67_46+3_71)
	documents["mixed"], documents["partial"] = mixed.UBL(), partial.UBL()
	for _, category := range billing.Categories {
		f.must(f.changeTerms(admin, func(terms *billing.Terms) {
			terms.Category, terms.Country, terms.VATID = category, "de", "DE 123.456.789"
		}))
		invoice := f.issue(draftOf(3, 10_03, 7_77, -1_00))
		note, err := f.credit(invoice, map[int]int64{0: 2, 2: 1})
		f.must(err)
		want(t, "VAT is charged", invoice.VAT > 0, category == ubl.StandardRate)
		documents[invoice.Number], documents[note.Number] = invoice.UBL(), note.UBL()
	}
	for _, document := range documents {
		ubltest.CheckSchema(t, document)
	}
	t.Run("EN 16931", func(t *testing.T) {
		rounded.Net++ // shows that the rules are really applied
		documents["wrong"] = rounded.UBL()
		if broken := ubltest.BrokenRules(t, documents); len(broken) != 1 || !slices.Contains(broken["wrong"], "BR-CO-10") {
			t.Errorf("broken rules: %v", broken)
		}
	})
}

func TestTheNextOwnerDoesNotPayForAnEarlierRepair(t *testing.T) {
	f := newFixture(t)
	storetest.Update(t, f.DB, func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`INSERT INTO vehicles (id, vin, owner_changed_at, customer_since) VALUES (1, 'V', ?1, ?1 + 1)`, f.now),
			tx.Exec(`INSERT INTO registrations (vehicle, plate, customer) VALUES (1, '', 2)`),
		)
	})
	for sinceSale, payer := range map[time.Duration]int64{-time.Hour: 0, time.Hour: 2} {
		order := &visits.Visit{ID: sinceSale.String(), State: visits.Closed, Vehicle: "V", CreatedAt: f.now.Add(sinceSale)}
		storetest.Update(t, f.DB, func(tx *store.Tx) error { return visits.Put(tx, order) })
		repair, err := f.PreviewRepair(t.Context(), admin, order.ID)
		f.must(err)
		want(t, "the payer", repair.Account.Customer, payer)
	}
}
