package identity_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles/profilestest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

const surveyFlow = "intelligence-aftersales"

// pair has the customers 1 and 2, with the source IDs A and B and one survey each. They await a review.
type pair struct {
	*profilestest.Fixture
	t *testing.T
}

func newPair(t *testing.T) pair {
	p := pair{profilestest.New(t), t}
	p.Import(intelligence, "survey", "id,date,customer_id,name,email,comment",
		"1,2027-01-04,A,Odile Exemple,family@owner.example,first", "2,2027-01-04,B,O. Doublon,family@owner.example,second")
	return p
}

func (p pair) merge() { p.Must(p.Identity.Merge(p.t.Context(), admin, 1, 2)) }

func (p pair) undo() { p.Must(p.Identity.Undo(p.t.Context(), admin, 1, 2)) }

// wantConsents compares each channel's customer and remaining days, which are 0 for a withdrawal.
func (p pair) wantConsents(want string) {
	p.t.Helper()
	days := fmt.Sprintf("max(0, (expires_at - %d) / 86400000)", p.DB.Now().UnixMilli())
	p.Want("customer, channel, "+days, "consents", want)
}

func (p pair) wantRows(delivery int64, want string) {
	p.t.Helper()
	_, rows, err := p.Handovers.Open(p.t.Context(), admin, delivery, "")
	p.Must(err)
	var got []string
	for _, row := range rows.Items {
		got = append(got, row["name"]+": "+row["comment"])
	}
	if strings.Join(got, ", ") != want {
		p.t.Errorf("delivery %d has %q, want %s", delivery, got, want)
	}
}

func TestMergeAndUndoMoveFactsAndVehicles(t *testing.T) {
	p := newPair(t)
	p.Must(p.Customers.Assign(t.Context(), admin, 2, vin, ""))
	for range 2 {
		p.merge()
	}
	p.Import(intelligence, "survey", "id,date,customer_id", "3,2027-01-05,B", "4,2027-01-05,A")
	p.Want("customer", "facts ORDER BY source_id", "1, 1, 1, 1")
	p.Want("customer", "registrations", "1")
	p.Want("count(*)", "match_reviews", "0")
	for _, query := range []string{"", "Doublon", "family@owner.example"} {
		found, err := p.Customers.Search(t.Context(), admin, query, "")
		if p.Must(err); len(found.Items) != 1 || found.Items[0].ID != 1 {
			t.Errorf("searching for %q finds %v", query, found.Items)
		}
	}
	_, consentErr := p.Consent.Set(t.Context(), admin, consent.Decision{
		Customer: 2, Purpose: consent.Marketing, Channels: consent.Channels, Wording: "No", Source: "test",
	})
	for _, err := range []error{
		consentErr, p.Customers.Erase(t.Context(), admin, 2), p.Customers.Assign(t.Context(), admin, 2, vin, ""),
	} {
		if !errors.Is(err, store.ErrNotFound) {
			t.Errorf("changing a merged record: %v", err)
		}
	}

	for range 2 {
		p.undo()
	}
	p.Want("customer", "facts ORDER BY source_id", "1, 2, 2, 1")
	p.Want("customer", "registrations", "2")
	p.Want("action", "audit_events WHERE action LIKE '%merged'", "customer.merged, customer.unmerged")
}

func TestMergeAndUndoNeverWidenAConsent(t *testing.T) {
	p := newPair(t)
	const none, withdrawn = -1, 0
	for _, test := range []struct {
		retained, duplicate int // days
		merged              string
	}{
		{none, none, ""}, {none, withdrawn, "1 email 0"}, {none, 30, ""},
		{withdrawn, none, "1 email 0"}, {withdrawn, withdrawn, "1 email 0"}, {withdrawn, 30, "1 email 0"},
		{60, none, "1 email 60"}, {60, withdrawn, "1 email 0"}, {60, 30, "1 email 30"}, {30, 60, "1 email 30"},
	} {
		p.Exec(`DELETE FROM consents`)
		var before []string
		for i, days := range []int{test.retained, test.duplicate} {
			if days != none {
				p.Decide(int64(i+1), consent.Marketing, days, "email")
				before = append(before, fmt.Sprint(i+1, " email ", days))
			}
		}
		p.merge()
		p.wantConsents(test.merged)
		p.undo()
		p.wantConsents(strings.Join(before, ", "))
	}

	// During the merge, a withdrawal applies to both people, and a new consent to neither of them afterwards.
	p.merge()
	p.Decide(1, consent.Marketing, withdrawn, "email")
	p.Decide(1, consent.Marketing, 90, "email", "post")
	p.wantConsents("1 email 90, 1 post 90")
	p.undo()
	p.wantConsents("1 email 0, 2 email 0")
	p.Want("count(*)", "unmerged_consents", "0")
}

func TestRepeatedFileDoesNotReviveAConsent(t *testing.T) {
	p := newPair(t)
	report := func(day string) {
		p.Import(intelligence, factimport.Consents, "id,date,customer_id,purpose,channels,granted,wording,expires",
			"1,"+day+",B,service,email,yes,Call me,2027-03-31")
	}
	report("2027-02-01")
	p.merge()
	report("2027-02-01")
	p.wantConsents("")
	p.Advance(1)
	report("2027-03-02")
	p.wantConsents("1 email 28")

	// A shared withdrawal outlasts the erasure of the record on which it was made.
	p.Decide(1, consent.ServiceCare, 0, "email")
	p.undo()
	p.Must(p.Customers.Erase(t.Context(), admin, 1))
	report("2027-03-02")
	p.wantConsents("2 email 0")
}

func TestUndoingOneOfSeveralMerges(t *testing.T) {
	p := newPair(t)
	third := p.AddCustomer(customers.Contact{Name: "Odile E."})
	p.Decide(1, consent.Marketing, 60, "email", "phone")
	p.Decide(2, consent.Marketing, 0, "email")
	p.Decide(third, consent.Marketing, 0, "phone")
	p.merge()
	p.Must(p.Identity.Merge(t.Context(), admin, 1, third))
	p.wantConsents("1 email 0, 1 phone 0")
	p.undo()
	p.wantConsents("1 email 60, 1 phone 0, 2 email 0")
	p.Must(p.Identity.Undo(t.Context(), admin, 1, third))
	p.wantConsents("1 email 60, 1 phone 60, 2 email 0, 3 phone 0")
}

func TestHandOversFollowAMergeAndItsUndoing(t *testing.T) {
	p := newPair(t)
	p.Decide(1, consent.ServiceCare, 60, "email")
	earlier := p.Deliver(surveyFlow)
	p.merge()
	during := p.Deliver(surveyFlow)
	p.wantRows(during, "Odile Exemple: second")

	p.undo()
	p.wantRows(during, "")
	p.wantRows(earlier, "") // the recipient is asked to delete everything that it holds under this number
	p.Want("customer, recipient, purpose, unmerged", "deletion_notices", "1 aftersales service 1")
	p.wantRows(p.Deliver(surveyFlow), "Odile Exemple: first")

	// Without a hand-over during the merge, undoing it recalls nothing.
	p.Decide(2, consent.ServiceCare, 60, "email")
	separate := p.Deliver(surveyFlow)
	p.merge()
	p.wantRows(separate, "")
	p.undo()
	p.Want("count(*)", "deletion_notices", "1")

	// A withdrawal reaches the copies that the recipient holds under either number.
	p.merge()
	disclosures, err := p.Handovers.Disclosures(t.Context(), admin, 1, "")
	if p.Must(err); len(disclosures.Items) != 4 {
		t.Errorf("the merged customer sees %d hand-overs, want 4", len(disclosures.Items))
	}
	p.Decide(1, consent.ServiceCare, 0, "email")
	p.Want("customer", "deletion_notices WHERE NOT unmerged", "1, 2")
}

func TestMergeExtendsAWithdrawalToEarlierHandOvers(t *testing.T) {
	for _, withdrawing := range []int64{1, 2} {
		p, other := newPair(t), 3-withdrawing
		p.Decide(withdrawing, consent.ServiceCare, 0, "email")
		p.Decide(other, consent.ServiceCare, 60, "email")
		p.Deliver(surveyFlow)
		p.merge()
		p.Want("customer, purpose", "deletion_notices", fmt.Sprint(other, " service"))
		p.wantRows(p.Deliver(surveyFlow), "")
	}
}

func TestRefusedMerges(t *testing.T) {
	p := newPair(t)
	ctx, third := t.Context(), p.AddCustomer(customers.Contact{Name: "Portal user"})
	p.Exec(`INSERT INTO clients (customer, kind) VALUES (?, 'owner')`, third)
	for _, by := range []authz.Principal{intelligence, {Role: authz.Workshop}, {Role: authz.Owner, Client: 1}} {
		_, listErr := p.Identity.Reviews(ctx, by, "")
		_, summaryErr := p.Identity.Summary(ctx, by, 1)
		for _, err := range []error{
			listErr, summaryErr,
			p.Identity.Merge(ctx, by, 1, 2), p.Identity.Undo(ctx, by, 1, 2), p.Identity.Dismiss(ctx, by, 1, 2),
		} {
			if !errors.Is(err, authz.ErrForbidden) {
				t.Errorf("%s: %v", by.Role, err)
			}
		}
	}
	p.merge()
	for why, ids := range map[string][2]int64{
		"itself": {1, 1}, "portal access": {1, third}, "merged records": {third, 1}, "already merged": {third, 2},
		"into a merged record": {2, 1}, "unknown": {1, 99},
	} {
		if p.Identity.Merge(ctx, admin, ids[0], ids[1]) == nil {
			t.Errorf("%s: the merge was accepted", why)
		}
	}
	p.Must(p.Identity.Undo(ctx, admin, third, 2))
	p.Want("id, merged_into", "customers", "1, 2 1, 3")
}
