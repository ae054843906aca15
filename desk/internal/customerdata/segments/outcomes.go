package segments

import (
	"cmp"
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// outcomeKinds lists the kinds of fact that count as a response to a campaign.
var outcomeKinds = []string{visitKind, "service", "sale", "online_order"}

// Groups holds a number for each of a campaign's two groups.
type Groups struct{ Contacted, Control int64 }

// Add adds to the numbers of both groups.
func (g *Groups) Add(other Groups) {
	g.Contacted += other.Contacted
	g.Control += other.Control
}

// Outcome counts the facts of one kind that are dated within a campaign's period.
type Outcome struct {
	Kind      string
	Available bool   // the function can see the dates of such facts for the campaign's purpose
	Customers Groups // members with at least one such fact
	Events    Groups
}

// Results holds the size of a campaign's groups and their outcomes up to today.
type Results struct {
	Members  Groups
	Outcomes []Outcome
	// FirstResponses counts the members by the day (YYYY-MM-DD) of their first outcome of any kind.
	FirstResponses map[string]Groups
}

func (r *Results) addResponses(day string, more Groups) {
	if r.FirstResponses == nil {
		r.FirstResponses = map[string]Groups{}
	}
	groups := r.FirstResponses[day]
	groups.Add(more)
	r.FirstResponses[day] = groups
}

// response holds one customer's facts of a kind.
type response struct {
	Events   int64  `json:"events"`
	FirstDay string `json:"first"`
}

// Measure returns a campaign's results, or store.ErrNotFound until the campaign is ready.
func (s *Service) Measure(ctx context.Context, by authz.Principal, id int64) (Results, error) {
	c, err := s.Campaign(ctx, by, id)
	if err != nil {
		return Results{}, err
	}
	if !c.Ready {
		return Results{}, store.ErrNotFound
	}
	sources, err := s.Sources(ctx, by, c.Function)
	if err != nil {
		return Results{}, err
	}
	var total Results
	for _, kind := range outcomeKinds {
		source := sources.find(kind)
		available := slices.Contains(source.Fields, "date") && source.serves(c.Purpose)
		total.Outcomes = append(total.Outcomes, Outcome{Kind: kind, Available: available})
	}
	parts, err := readAll(ctx, s, func(tx *store.Tx, customers idRange) (Results, error) {
		return c.measure(tx, customers, total.Outcomes)
	})
	if err != nil {
		return Results{}, err
	}
	for _, part := range parts {
		total.Members.Add(part.Members)
		for day, groups := range part.FirstResponses {
			total.addResponses(day, groups)
		}
		for i, outcome := range part.Outcomes {
			total.Outcomes[i].Customers.Add(outcome.Customers)
			total.Outcomes[i].Events.Add(outcome.Events)
		}
	}
	return total, nil
}

// measure returns the results for one range of customers. It does not modify the given outcomes.
func (c Campaign) measure(tx *store.Tx, customers idRange, outcomes []Outcome) (Results, error) {
	inControl, err := c.readGroups(tx, customers)
	if err != nil || len(inControl) == 0 {
		return Results{}, err
	}
	count := func(groups *Groups, customer, n int64) {
		if control, member := inControl[customer]; control {
			groups.Control += n
		} else if member {
			groups.Contacted += n
		}
	}
	results := Results{Outcomes: make([]Outcome, len(outcomes))}
	for customer := range inControl {
		count(&results.Members, customer, 1)
	}
	firstDays := map[int64]string{}
	for i, outcome := range outcomes {
		if !outcome.Available {
			continue
		}
		events, err := c.readEvents(tx, customers, outcome.Kind)
		if err != nil {
			return Results{}, err
		}
		for customer, found := range events {
			count(&results.Outcomes[i].Customers, customer, 1)
			count(&results.Outcomes[i].Events, customer, found.Events)
			firstDays[customer] = min(cmp.Or(firstDays[customer], found.FirstDay), found.FirstDay)
		}
	}
	for customer, day := range firstDays {
		var member Groups
		if count(&member, customer, 1); member != (Groups{}) {
			results.addResponses(day, member)
		}
	}
	return results, nil
}

// readGroups reports, for each member in a range, whether the member is in the control group.
func (c Campaign) readGroups(tx *store.Tx, customers idRange) (inControl map[int64]bool, err error) {
	q := newQuery(tx, c.Filter, customers)
	statement := `SELECT json_group_object(customer, json(iif(control, 'true', 'false')))
		FROM (` + q.campaignMembers(c.ID) + `)`
	err = tx.Get(statement, q.args...).Scan(store.JSON(&inControl))
	return inControl, err
}

// readEvents counts each customer's visible facts of a kind within the campaign's period.
func (c Campaign) readEvents(tx *store.Tx, customers idRange, kind string) (events map[int64]response, err error) {
	first, last := c.Period()
	q := newQuery(tx, c.Filter, customers)
	matches := q.matches(clause{kind: kind, columns: ", f.fields ->> 'date' AS day", fields: []string{"date"}, conditions: []Condition{
		{Field: "date", Operator: From, Value: first},
		{Field: "date", Operator: Until, Value: min(last, dayOf(tx.Now()))},
	}})
	err = tx.Get(`SELECT json_group_object(customer, json_object('events', events, 'first', first)) FROM (
		SELECT customer, count(DISTINCT item) AS events, min(day) AS first FROM (`+matches+`) GROUP BY customer)`,
		q.args...).Scan(store.JSON(&events))
	return events, err
}
