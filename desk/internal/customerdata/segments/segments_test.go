package segments

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestInvalidSegmentsAreRejected(t *testing.T) {
	f := newFixture(t, 1)
	for conditions, field := range map[string]string{
		"insurance.product is x":                           "field.0", // no flow
		"finance.amount is 1 EUR":                          "field.0", // not a permitted field
		"survey.score is 1":                                "field.0", // only an aggregate
		"vehicle.make is x":                                "field.0",
		"study.title is x":                                 "field.0",
		"campaign.date is 2027-01-01; campaign.x is 1":     "field.1",
		"campaign.date contains 1":                         "operator.0",
		"campaign.date from 2027-02-30":                    "value.0",
		"campaign.date in_last 3651":                       "value.0",
		"loyalty.points is -1":                             "value.0",
		"campaign.response is a\x00":                       "value.0",
		"campaign.response is " + strings.Repeat("x", 121): "value.0",
		"not campaign.response is x":                       "",
		strings.Repeat("loyalty.tier is x; ", MaxConditions) + "loyalty.tier is x": "",
	} {
		f.wantRejected(segmentOf(authz.Marketing, consent.Marketing, strings.Split(conditions, "; ")...), field)
	}
	f.wantRejected(segmentOf(authz.Marketing, consent.Research, "finance.product is x"), "field.0")
	f.wantRejected(segmentOf(authz.Marketing, "profit", "campaign.response is x"), "purpose")
	f.wantRejected(segmentOf(authz.Finance, consent.Marketing, "finance.amount is 12"), "value.0")
	f.wantRejected(segmentOf(authz.Intelligence, consent.Research, "survey.comment contains Odile"), "field.0")
	f.wantRejected(Segment{Filter: segmentOf(authz.Finance, consent.Marketing, "finance.status is x").Filter}, "name")
	if n := storetest.Value[int](t, f.db, `SELECT count(*) FROM segments`); n != 0 {
		t.Errorf("%d segments were saved", n)
	}
}

func (f *fixture) wantRejected(segment Segment, field string) {
	f.t.Helper()
	_, err := f.Create(f.t.Context(), admin, drafts.NewID(f.now), segment)
	if errs, _ := errors.AsType[form.Errors](err); len(errs) != 1 || errs[field].IsZero() {
		f.t.Errorf("%v: got %v, want an error for the field %q", segment.Filter, err, field)
	}
}

func TestRepeatedAndConcurrentSaves(t *testing.T) {
	f, ctx := newFixture(t, 1), t.Context()
	segment, formID := segmentOf(authz.Finance, consent.Marketing, "finance.status is x"), drafts.NewID(f.now)
	for range 2 {
		if id, err := f.Create(ctx, admin, formID, segment); id != 1 || err != nil {
			t.Fatalf("created segment %d: %v", id, err)
		}
	}
	segment.ID, segment.Revision, segment.Name = 1, 1, "Renamed"
	if _, err := f.Create(ctx, admin, formID, segment); !errors.Is(err, store.ErrConflict) {
		t.Errorf("reusing the form with other content: %v", err)
	}
	f.must(f.Update(ctx, admin, segment))
	f.must(f.Update(ctx, admin, segment))
	segment.Name = "Stale"
	if err := f.Update(ctx, admin, segment); !errors.Is(err, store.ErrConflict) {
		t.Errorf("saving a stale revision: %v", err)
	}
}

func TestOtherUsersAreRefused(t *testing.T) {
	f, ctx := newFixture(t, 1), t.Context()
	for _, owner := range []authz.Function{authz.Finance, AllFunctions} {
		id := f.create(owner, consent.Marketing, "finance.status is x")
		campaign := f.start(id, 0)
		segment, err := f.Get(ctx, admin, id)
		f.must(err)
		disguised := segmentOf(authz.Sales, consent.Marketing, "sale.model is x")
		disguised.ID, disguised.Revision = id, 1
		for _, by := range []authz.Principal{staffOf(authz.Sales), {Role: authz.Reception}, {Role: "function_all"}, {}} {
			for i, err := range []error{
				errorOf(f.Get(ctx, by, id)), errorOf(f.Count(ctx, by, id)), errorOf(f.Members(ctx, by, id, "")),
				errorOf(f.Export(ctx, by, id)), errorOf(f.Create(ctx, by, drafts.NewID(f.now), segment)),
				f.Update(ctx, by, segment), f.Update(ctx, by, disguised), f.Delete(ctx, by, id),
				errorOf(f.StartCampaign(ctx, by, drafts.NewID(f.now), Plan{id, "Name", "2027-03-01", 30, 0})),
				errorOf(f.Campaigns(ctx, by, id, "")), errorOf(f.Measure(ctx, by, campaign)),
				errorOf(f.ExportCampaign(ctx, by, campaign)), f.DeleteCampaign(ctx, by, campaign),
			} {
				if !errors.Is(err, store.ErrNotFound) && !errors.Is(err, authz.ErrForbidden) {
					t.Errorf("call %d on a segment of %s as %q: %v", i, owner, by.Role, err)
				}
			}
		}
	}
	for function, want := range map[authz.Function]int{authz.Sales: 0, authz.Finance: 1, AllFunctions: 2} {
		if page, err := f.List(ctx, staffOf(function), ""); err != nil || len(page.Items) != want {
			t.Errorf("%s lists %v: %v", function, page.Items, err)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestExamples(t *testing.T) {
	f := newFixture(t, 1)
	for function, want := range map[authz.Function][]string{
		AllFunctions:     {"service_due", "lease_ending", "low_satisfaction"},
		authz.AfterSales: {"service_due", "low_satisfaction"},
		authz.Marketing:  {"lease_ending"},
		authz.Sales:      {"lease_ending"},
		authz.Research:   nil,
	} {
		sources, err := f.Sources(t.Context(), admin, function)
		f.must(err)
		var got []string
		for _, e := range sources.Examples() {
			got = append(got, e.ID)
			segment := Segment{Name: e.ID, Filter: Filter{function, e.Purpose, e.Conditions}}
			f.must(errorOf(f.Create(t.Context(), staffOf(function), drafts.NewID(f.now), segment)))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has the examples %v, want %v", function, got, want)
		}
	}
}
