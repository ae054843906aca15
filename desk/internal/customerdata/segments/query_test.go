package segments

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

const leases = "finance-marketing" // permits product and ends for 180 days, with consent to marketing

func TestFunctionSeesOnlyCurrentHandOvers(t *testing.T) {
	f := newFixture(t, 7)
	for customer := range int64(6) {
		f.put(customer+1, "finance", "product", "Lease")
		f.put(customer+1, "campaign", "response", "Opened")
	}
	f.grant(1, consent.Marketing, 365, "email")
	f.grant(2, consent.Marketing, 365, "email")
	f.grant(3, consent.Marketing, 365, "email")
	f.grant(4, consent.Marketing, 10, "email")
	f.grant(5, consent.Insurance, 365, "email")
	handed := f.create(authz.Marketing, consent.Marketing, "finance.product is lease")
	without := f.create(authz.Marketing, consent.Marketing, "campaign.response is opened", "not finance.product is lease")
	own := f.create(authz.Finance, consent.Marketing, "finance.product is lease")
	f.wantMembers(own, 1, 2, 3, 4, 5, 6)
	f.editFlow("finance-sales", func(flow *handovers.Flow) { flow.Purpose = consent.Marketing })
	f.deliver("finance-sales")
	f.wantMembers(handed)
	f.wantMembers(without, 1, 2, 3, 4, 5, 6) // an exclusion must not reveal facts either

	f.deliver(leases)
	f.grant(7, consent.Marketing, 365, "email")
	f.put(7, "finance", "product", "Lease")
	f.wantMembers(handed, 1, 2, 3, 4)
	f.wantMembers(without, 5, 6)
	f.exec(`UPDATE delivery_rows SET released = 0`) // as while a webhook destination has not accepted them
	f.wantMembers(handed)
	f.exec(`UPDATE delivery_rows SET released = 1`)

	f.withdraw(2, consent.Marketing)
	f.wantMembers(handed, 1, 3, 4)
	f.wantMembers(own, 1, 3, 4, 5, 6, 7)
	f.wantMembers(f.create(authz.Finance, consent.Fulfilment, "finance.product is lease"), 1, 2, 3, 4, 5, 6, 7)
	f.exec(`DELETE FROM customers WHERE id = 3`)
	f.wantMembers(handed, 1, 4)
	f.now = f.now.AddDate(0, 0, 10) // customer 4's consent expires
	f.wantMembers(handed, 1)
	f.now = f.now.AddDate(0, 0, 170) // the retention period ends
	f.wantMembers(handed)
	f.grant(2, consent.Marketing, 365, "post")
	f.wantMembers(own, 1, 2, 4, 5, 6, 7)
}

func TestNewTermsDoNotWidenEarlierDeliveries(t *testing.T) {
	f := newFixture(t, 1)
	f.put(1, "finance", "product", "Lease", "status", "Arrears")
	f.grant(1, consent.Marketing, 365, "email")
	f.grant(1, consent.Research, 365, "email")
	f.deliver(leases)

	f.editFlow(leases, func(flow *handovers.Flow) { flow.Fields = []string{"product", "status"} })
	byStatus := f.create(authz.Marketing, consent.Marketing, "finance.product is lease", "finance.status is arrears")
	f.wantMembers(byStatus)
	f.deliver(leases)
	f.wantMembers(byStatus, 1)

	f.editFlow(leases, func(flow *handovers.Flow) { flow.Purpose = consent.Research })
	forResearch := f.create(authz.Marketing, consent.Research, "finance.product is lease")
	f.wantMembers(forResearch)
	f.deliver(leases)
	f.wantMembers(forResearch, 1)
}

func TestHandedFactFollowsItsCustomer(t *testing.T) {
	f := newFixture(t, 2)
	f.put(1, "finance", "product", "Lease")
	f.grant(1, consent.Marketing, 365, "email")
	f.deliver(leases)
	handed := f.create(authz.Marketing, consent.Marketing, "finance.product is lease")
	f.exec(`UPDATE facts SET customer = 2`) // as when two customers are merged
	f.wantMembers(handed)
	f.grant(2, consent.Marketing, 365, "email")
	f.wantMembers(handed, 2)
}

// A plan that leaves the covering indexes is correct, but takes minutes on a large desk.
func TestQueriesUseCoveringIndexes(t *testing.T) {
	f := newFixture(t, 1)
	filter := segmentOf(authz.Marketing, consent.Marketing, "finance.product is x", "not campaign.response is x").Filter
	for _, build := range []func(*query) string{
		(*query).members,
		func(q *query) string { return q.campaignMembers(1) },
		func(q *query) string { return `SELECT ` + q.contactDetail("email") + ` FROM customers c WHERE id = 1` },
	} {
		steps := storetest.Read(t, f.db, func(tx *store.Tx) ([]string, error) {
			q := newQuery(tx, filter, idRange{1, 2})
			statement := `EXPLAIN QUERY PLAN ` + build(q)
			return store.All(tx, func(row store.Row) (step string, err error) {
				err = row.Scan(new(int), new(int), new(int), &step)
				return step, err
			}, statement, q.args...)
		})
		plan := strings.Join(steps, "\n")
		expected := regexp.MustCompile(`(f|facts) USING COVERING INDEX facts_for_segments \(kind=\? AND customer|` +
			`r USING COVERING INDEX delivery_rows_for_segments \(owner=\? AND fact=|d USING INTEGER PRIMARY KEY`)
		accesses := regexp.MustCompile(`(SCAN|SEARCH) (f|facts|r|d)\b.*`).FindAllString(plan, -1)
		if len(accesses) < 3 || slices.ContainsFunc(accesses, func(step string) bool { return !expected.MatchString(step) }) {
			t.Errorf("unexpected plan:\n%s", plan)
		}
	}
}

func TestContactDetailsNeedConsentAndAccess(t *testing.T) {
	f := newFixture(t, 5)
	for customer := range int64(5) {
		f.put(customer+1, "finance", "product", "Lease")
	}
	f.exec(`UPDATE customers SET name = '=1+1' WHERE id = 1;
		INSERT INTO function_customers SELECT id, 'finance', true FROM customers`)
	f.grant(1, consent.Marketing, 365, "email", "phone")
	f.grant(2, consent.Marketing, 365, "phone")
	f.grant(3, consent.Marketing, 1, "email")
	f.grant(4, consent.Insurance, 365, "email", "phone")
	f.now = f.now.AddDate(0, 0, 1)
	for _, function := range []authz.Function{authz.Finance, AllFunctions} {
		f.wantExport(f.create(function, consent.Marketing, "finance.product is lease"),
			"1,'=1+1,1@example.org,061", "2,Name 2,,062", "3,,,", "4,,,", "5,,,")
	}

	// The flow permits no contact details, so consent alone does not reveal them.
	f.deliver(leases)
	handed := f.create(authz.Marketing, consent.Marketing, "finance.product is lease")
	f.wantExport(handed, "1,,,", "2,,,")
	// Marketing imports a fact for customer 1 by number, and one for a duplicate of customer 2 by name.
	f.put(1, "campaign")
	f.exec(`INSERT INTO function_customers VALUES (1, 'marketing', false), (5, 'marketing', true);
		UPDATE customers SET merged_into = 2 WHERE id = 5`)
	f.wantExport(handed, "1,,,", "2,Name 2,,062")
	f.editFlow(leases, func(flow *handovers.Flow) { flow.Fields = []string{"product", "email"} })
	f.deliver(leases)
	f.wantExport(handed, "1,,1@example.org,", "2,Name 2,,062")
}
