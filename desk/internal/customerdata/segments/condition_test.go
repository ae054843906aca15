package segments

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestConditions(t *testing.T) {
	f := newFixture(t, 6)
	f.put(1, "finance", "product", "Lease", "ends", "2027-03-01", "amount", "310.10 EUR")
	f.put(2, "finance", "product", "Crédit-bail", "ends", "2027-03-31", "amount", "1000.00 EUR")
	f.put(3, "finance", "product", "100% [a*]'", "ends", "2027-04-01", "amount", "1000.00 CHF")
	f.put(4, "finance", "product", "Lease", "ends", "2027-01-30")
	f.put(4, "finance", "product", "Loan", "ends", "2027-03-10")
	f.put(5, "finance", "ends", "2027-01-29")
	f.put(1, "survey", "score", "9")
	f.put(2, "survey", "score", "10")
	f.put(6, "survey", "score", "2")
	f.put(5, "survey")
	for conditions, want := range map[string][]int64{
		"finance.product is LEASE":                              {1, 4},
		"finance.product is leas":                               nil,
		"finance.product is_not lease":                          {2, 3, 4},
		"finance.product contains CRÉDIT":                       {2},
		"finance.product contains *":                            {3},
		"finance.product contains [a*]'":                        {3},
		"finance.product contains ?":                            nil,
		"finance.product is ' OR 1 --":                          nil,
		"finance.amount is 310.10 EUR":                          {1},
		"finance.amount at_least 400 EUR":                       {2},
		"finance.amount at_most 1000 CHF":                       {3},
		"finance.ends is 2027-03-31":                            {2},
		"finance.ends from 2027-03-31":                          {2, 3},
		"finance.ends until 2027-01-30":                         {4, 5},
		"finance.ends in_next 30":                               {1, 2, 4},
		"finance.ends in_last 30":                               {1, 4},
		"finance.ends due_within 30":                            {1, 2, 4, 5},
		"finance.ends older_than 30":                            {5},
		"survey.score at_least 9":                               {1, 2},
		"survey.score at_most 9":                                {1, 6},
		"survey.score is_not 9":                                 {2, 6},
		"survey.score is 010":                                   {2},
		"finance.product is lease; finance.ends in_next 30":     {1}, // customer 4 matches only with different facts
		"finance.ends in_next 30; survey.score at_least 10":     {2},
		"finance.ends in_next 30; not survey.score at_least 9":  {4},
		"finance.product is lease; not finance.product is loan": {1},
	} {
		f.wantMembers(f.create(AllFunctions, consent.Marketing, strings.Split(conditions, "; ")...), want...)
	}
}

// FuzzCondition checks that every accepted condition runs, and that text matches itself and nothing longer.
func FuzzCondition(f *testing.F) {
	f.Add("product", "is", `[^a-]*?'"\ſ`)
	f.Add("amount", "at_least", "1,5 EUR")
	f.Add("ends", "in_next", "3650")
	f.Add("product') --", "is", "x")
	db := storetest.Open(f)
	sources := Sources{{Kind: "finance", Fields: []string{"product", "amount", "ends", "mileage"}}}
	f.Fuzz(func(t *testing.T, field, operator, value string) {
		c := Condition{Kind: "finance", Field: field, Operator: Operator(operator), Value: value}
		filter := Filter{Function: authz.Finance, Purpose: consent.Marketing, Conditions: []Condition{c}}
		if len(filter.validate(sources)) > 0 {
			return
		}
		matches := func(stored string) bool {
			return storetest.Read(t, db, func(tx *store.Tx) (bool, error) {
				q := newQuery(tx, filter, idRange{})
				statement := `SELECT ` + q.test(c) + ` FROM (SELECT ` +
					q.bind(store.JSON(&map[string]string{field: stored})) + ` AS fields) f`
				return store.Value[bool](tx, statement, q.args...)
			})
		}
		if same, longer := matches(value), matches(value+"x"); field == "product" && c.Operator == Is && (!same || longer) {
			t.Errorf("%q matches itself: %t; a longer text: %t", value, same, longer)
		}
	})
}
