package segments

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

// start begins a campaign today that measures for 30 days.
func (f *fixture) start(segment, controlPercent int64) (id int64) {
	f.t.Helper()
	plan := Plan{Segment: segment, Name: "Spring", Sent: dayOf(f.now), Days: 30, ControlPercent: controlPercent}
	formID := drafts.NewID(f.now)
	for range 2 { // the form and the job must be safe to repeat
		var err error
		id, err = f.StartCampaign(f.t.Context(), admin, formID, plan)
		f.must(err)
		f.must(f.selectMembers(f.t.Context(), fmt.Sprint(id)))
	}
	return id
}

// wantResults checks the groups' sizes and all available outcomes.
func (f *fixture) wantResults(campaign int64, members Groups, want ...Outcome) {
	f.t.Helper()
	results, err := f.Measure(f.t.Context(), admin, campaign)
	f.must(err)
	got := slices.DeleteFunc(results.Outcomes, func(o Outcome) bool { return !o.Available })
	if results.Members != members || !slices.Equal(got, want) {
		f.t.Errorf("got members %v and outcomes %v, want %v and %v", results.Members, got, members, want)
	}
}

func contacted(kind string, customers, events int64) Outcome {
	return Outcome{Kind: kind, Available: true, Customers: Groups{Contacted: customers}, Events: Groups{Contacted: events}}
}

func TestOutcomesUseOnlyVisibleFactsInThePeriod(t *testing.T) {
	f := newFixture(t, 5)
	for customer := range int64(5) {
		f.grant(customer+1, consent.Marketing, 50+int(customer), "email")
	}
	f.addLeases()
	f.deliver(leases)
	segment := f.create(authz.Marketing, consent.Marketing, "finance.product is lease")
	f.exec(`DELETE FROM facts WHERE customer = 5`)
	campaign := f.start(segment, 0)
	everything := f.start(f.create(AllFunctions, consent.Marketing, "finance.product is lease"), 0)

	f.put(1, "sale", "date", "2027-03-02")
	f.put(1, "sale", "date", "2027-03-31")
	f.put(2, "sale", "date", "2027-03-01") // on the day of sending
	f.put(2, "sale", "date", "2027-04-01") // after the period
	f.put(3, "sale", "date", "2027-03-05")
	f.put(4, "sale", "date", "2027-03-05")
	f.put(5, "sale", "date", "2027-03-05") // not a member
	f.put(2, "service", "date", "2027-03-05")
	noOrders, noVisits := contacted("online_order", 0, 0), contacted(visitKind, 0, 0)
	f.now = f.now.AddDate(0, 0, 1)
	f.wantResults(everything, Groups{4, 0}, noVisits, contacted("service", 0, 0), contacted("sale", 1, 1), noOrders)
	f.now = f.now.AddDate(0, 0, 39)
	f.wantResults(everything, Groups{4, 0}, noVisits, contacted("service", 1, 1), contacted("sale", 3, 4), noOrders)
	results, err := f.Measure(t.Context(), admin, everything)
	f.must(err)
	if want := (map[string]Groups{"2027-03-02": {1, 0}, "2027-03-05": {3, 0}}); !maps.Equal(results.FirstResponses, want) {
		t.Errorf("the first responses are %v, want %v", results.FirstResponses, want)
	}

	f.wantResults(campaign, Groups{4, 0}, contacted("sale", 0, 0), noOrders)
	f.deliver("sales-marketing", "aftersales-marketing")
	f.editFlow("sales-marketing", func(flow *handovers.Flow) { flow.Fields = []string{"date"} })
	f.deliver("sales-marketing") // the same sales again must not count twice
	f.wantResults(campaign, Groups{4, 0}, contacted("sale", 3, 4), noOrders)

	f.withdraw(3, consent.Marketing)
	f.grant(3, consent.Marketing, 365, "email")
	f.deliver(leases, "sales-marketing")
	f.wantResults(campaign, Groups{3, 0}, contacted("sale", 2, 3), noOrders)
	f.exec(`DELETE FROM customers WHERE id = 4`)
	f.wantResults(campaign, Groups{2, 0}, contacted("sale", 1, 2), noOrders)
	f.now = f.now.AddDate(0, 0, 10) // customer 1's consent expires
	f.wantResults(campaign, Groups{1, 0}, contacted("sale", 0, 0), noOrders)

	f.must(f.DeleteCampaign(t.Context(), admin, everything))
	f.must(f.Delete(t.Context(), admin, segment))
	if n := storetest.Value[int](t, f.db, `SELECT count(*) FROM campaign_members`); n != 0 {
		t.Errorf("%d members remain after the deletions", n)
	}
}

func TestControlGroupIsMeasuredButNotExported(t *testing.T) {
	const customers = 1000
	f := newFixture(t, customers)
	f.rangeSize = 400
	f.addLeases()
	campaign := f.start(f.create(AllFunctions, consent.Marketing, "finance.product is lease"), 20)
	control := storetest.Value[int64](t, f.db, `SELECT sum(control) FROM campaign_members`)
	if control < 100 || control > 300 { // eight standard deviations
		t.Fatalf("the control group has %d of %d members", control, customers)
	}
	held := storetest.Value[int64](t, f.db, `SELECT min(customer) FROM campaign_members WHERE control`)
	f.exec(`DELETE FROM facts`) // customers remain members when they no longer match
	f.now = f.now.AddDate(0, 0, 1)
	f.put(held, "sale")
	f.wantResults(campaign, Groups{customers - control, control}, contacted(visitKind, 0, 0), contacted("service", 0, 0),
		Outcome{"sale", true, Groups{0, 1}, Groups{0, 1}}, contacted("online_order", 0, 0))

	write, err := f.ExportCampaign(t.Context(), admin, campaign)
	f.must(err)
	var out strings.Builder
	f.must(write(&out))
	rows := int64(strings.Count(out.String(), "\n") - 1)
	if rows != customers-control || strings.Contains(out.String(), fmt.Sprintf("\n%d,", held)) {
		t.Errorf("exported %d rows, want %d without customer %d", rows, customers-control, held)
	}
}

func TestMergesRemoveDoubtfulMembers(t *testing.T) {
	f := newFixture(t, 3)
	f.addLeases()
	f.start(f.create(authz.Finance, consent.Marketing, "finance.product is lease"), 0)
	for _, step := range []struct{ mergedInto, want string }{{"1", "1,3"}, {"NULL", "3"}} {
		f.exec(`UPDATE customers SET merged_into = ` + step.mergedInto + ` WHERE id = 2`)
		got := storetest.Value[string](t, f.db, `SELECT group_concat(customer ORDER BY customer) FROM campaign_members`)
		if got != step.want {
			t.Errorf("after setting merged_into to %s, the members are %s, want %s", step.mergedInto, got, step.want)
		}
	}
}

func TestInvalidAndUnfinishedCampaigns(t *testing.T) {
	f, ctx := newFixture(t, 1), t.Context()
	segment := f.create(authz.Finance, consent.Marketing, "finance.product is lease")
	_, err := f.StartCampaign(ctx, admin, drafts.NewID(f.now), Plan{segment, " ", "2020-01-01", 366, 100})
	if errs, _ := errors.AsType[form.Errors](err); len(errs) != 4 {
		t.Errorf("got %v, want four errors", err)
	}
	id, err := f.StartCampaign(ctx, admin, drafts.NewID(f.now), Plan{segment, "Spring", "2027-03-01", 30, 0})
	f.must(err)
	for _, err := range []error{errorOf(f.Measure(ctx, admin, id)), errorOf(f.ExportCampaign(ctx, admin, id))} {
		if !errors.Is(err, store.ErrNotFound) {
			t.Errorf("reading a campaign whose members are incomplete: %v", err)
		}
	}
	f.must(f.Delete(ctx, admin, segment))
	f.must(f.selectMembers(ctx, fmt.Sprint(id)))
}
