package billing_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

func TestTrendAndDebtsAgreeWithTheDocuments(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	december := f.issue(draftOf(2, 100_00)) // 240.00 with VAT
	f.pay(december.Number, "40")
	f.now = f.now.Add(2 * time.Hour) // January in Paris
	other := draftOf(1, 50_00)
	other.Customer = 2
	f.issue(other)
	_, err := f.credit(december, map[int]int64{0: 1})
	f.must(err)

	for customer, january := range map[int64]int64{0: 60_00 - 120_00, 1: -120_00} {
		months, err := f.Trend(ctx, admin, customer)
		f.must(err)
		want(t, "the number of months", len(months), 12)
		want(t, "the first month", months[0], billing.Month{Start: time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC)})
		want(t, "December", months[10], billing.Month{Start: months[10].Start, Invoiced: 240_00, Paid: 40_00})
		want(t, "January", months[11].Invoiced, january)
	}
	debts, err := f.Debts(ctx, admin)
	f.must(err)
	want(t, "the debts", debts, billing.Debts{Currency: "EUR", Unpaid: 80_00 + 60_00, UnpaidInvoices: 2})

	due, err := time.Parse(time.DateOnly, december.Due)
	f.must(err)
	f.now = due.Add(36 * time.Hour) // the other invoice is due on this day
	debts, err = f.Debts(ctx, admin)
	f.must(err)
	want(t, "the later debts", debts, billing.Debts{Currency: "EUR", Unpaid: 140_00, UnpaidInvoices: 2, Overdue: 80_00, OverdueInvoices: 1})
	overdue, err := f.Documents(ctx, admin, billing.OverdueInvoices, store.Sort{}, "")
	f.must(err)
	if len(overdue.Items) != 1 || overdue.Items[0].ID != december.ID {
		t.Errorf("the overdue invoices are %v", overdue.Items)
	}

	client := authz.Principal{Role: authz.Owner, Client: 2}
	debts, err = f.Debts(ctx, client)
	f.must(err)
	want(t, "a client's debts", debts, billing.Debts{Currency: "EUR", Unpaid: 60_00, UnpaidInvoices: 1})
	for _, customer := range []int64{0, 1} {
		if _, err := f.Trend(ctx, client, customer); !errors.Is(err, authz.ErrForbidden) {
			t.Errorf("a client's request for the trend of account %d: %v", customer, err)
		}
	}
}

func TestSearchByNumber(t *testing.T) {
	f := newFixture(t)
	first := f.issue(draftOf(1, 10_00))
	f.now = f.now.AddDate(0, 0, 1)
	draft := draftOf(1, 10_00)
	draft.Customer = 2
	second := f.issue(draft) // the first of the next year
	_, withoutPrefix, _ := strings.Cut(first.Number, "-")
	client := authz.Principal{Role: authz.Owner, Client: 2}
	for _, c := range []struct {
		by   authz.Principal
		text string
		want []int64
	}{
		{admin, strings.ToLower(strings.ReplaceAll(first.Number, "-", " ")), []int64{first.ID}},
		{admin, withoutPrefix, []int64{first.ID}},
		{admin, "1", []int64{second.ID, first.ID}},
		{admin, "2", nil},
		{admin, "%", nil},
		{client, "00001", []int64{second.ID}},
		{client, first.Number, nil},
	} {
		page, err := f.Search(t.Context(), c.by, c.text, "")
		f.must(err)
		var got []int64
		for _, d := range page.Items {
			got = append(got, d.ID)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%q as %s finds %v, want %v", c.text, c.by.Role, got, c.want)
		}
	}
}
