package segments

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// query builds one SQL statement about a range of customers. It is the only code that decides what a function sees.
// Every value, including field names, is bound as an argument.
type query struct {
	Filter
	customers idRange
	now       time.Time
	args      []any
}

func newQuery(tx *store.Tx, filter Filter, customers idRange) *query {
	return &query{Filter: filter, customers: customers, now: tx.Now()}
}

// bind adds an argument and returns its placeholder.
func (q *query) bind(value any) string {
	q.args = append(q.args, value)
	return fmt.Sprint("?", len(q.args))
}

func (q *query) inRange(column string) string {
	return column + ` BETWEEN ` + q.bind(q.customers.first) + ` AND ` + q.bind(q.customers.last)
}

// members selects the column customer for the filter's current members.
func (q *query) members() string {
	var included []string
	for _, c := range q.clauses(false) {
		included = append(included, `SELECT DISTINCT customer FROM (`+q.matches(c)+`)`)
	}
	statement := strings.Join(included, ` INTERSECT `)
	for _, c := range q.clauses(true) {
		statement += ` EXCEPT SELECT customer FROM (` + q.matches(c) + `)`
	}
	return `SELECT customer FROM (` + statement + `) WHERE customer NOT IN (` + q.objectors() + `)`
}

// campaignMembers selects the columns customer and control for a campaign's members. Membership reveals something
// about the facts that selected a customer, so it is visible only as long as the hand-overs of such facts are.
func (q *query) campaignMembers(campaign int64) string {
	statement := `SELECT customer, control FROM campaign_members m WHERE campaign = ` + q.bind(campaign) +
		` AND ` + q.inRange("customer") + ` AND customer NOT IN (` + q.objectors() + `)`
	for _, c := range q.clauses(false) {
		if isHandedOver(c.kind, q.Function) {
			statement += ` AND EXISTS (` + q.received(c.fields, "") + ` AND f.customer = m.customer AND f.kind = ` +
				q.bind(c.kind) + `)`
		}
	}
	return statement
}

// objectors selects the customers who withdrew consent for the purpose, and have no current consent for any channel.
func (q *query) objectors() string {
	purpose := q.bind(q.Purpose)
	return `SELECT customer FROM consents o INDEXED BY consents_withdrawn
		WHERE purpose = ` + purpose + ` AND ` + q.inRange("customer") + ` AND NOT granted AND NOT EXISTS (
			SELECT 1 FROM consents WHERE customer = o.customer AND purpose = ` + purpose + `
			AND expires_at > ` + q.bind(q.now) + `)`
}

// matches selects the columns customer and item for the visible facts that match a clause. Rows may repeat.
func (q *query) matches(c clause) string {
	where := `f.kind = ` + q.bind(c.kind)
	for _, condition := range c.conditions {
		where += ` AND ` + q.test(condition)
	}
	switch {
	case isHandedOver(c.kind, q.Function):
		return q.received(c.fields, c.columns) + ` AND ` + q.inRange("f.customer") + ` AND ` + where
	case isFromLog(c.kind):
		return `SELECT r.customer, f.vehicle || '/' || f.number AS item` + c.columns + `
			FROM registrations r CROSS JOIN log_facts f ON f.vehicle = r.vehicle CROSS JOIN vehicles v ON v.id = r.vehicle
			WHERE ` + q.inRange("r.customer") + ` AND ` + where + ` AND v.has_customer
			UNION ALL SELECT c.customer, f.vehicle || '/' || f.number` + c.columns + `
			FROM client_vehicles c CROSS JOIN vehicles v USING (vin) CROSS JOIN log_facts f ON f.vehicle = v.id
			WHERE ` + q.inRange("c.customer") + ` AND ` + where
	}
	return `SELECT f.customer, f.id AS item` + c.columns + ` FROM facts f WHERE ` + q.inRange("f.customer") + ` AND ` + where
}

// received selects the facts f that the function may currently use with all the given fields. The caller appends
// further conditions. The view received_facts is equivalent, but would scan whole deliveries for every range.
func (q *query) received(fields []string, columns string) string {
	return `SELECT f.customer, f.fact AS item` + columns + ` FROM deliverable_facts f
		JOIN delivery_rows r INDEXED BY delivery_rows_for_segments ON r.owner = +f.customer AND r.fact = +f.fact
		WHERE f.delivery = r.delivery AND r.released AND r.owner IS NOT NULL
		AND +r.delivery IN (` + q.deliveries(fields) + `) AND f.usable_until > ` + q.bind(q.now)
}

// deliveries selects the unexpired deliveries to the function for the filter's purpose that permit all given fields.
func (q *query) deliveries(fields []string) string {
	return `SELECT id FROM deliveries WHERE recipient = ` + q.bind(q.Function) + ` AND purpose = ` + q.bind(q.Purpose) + `
		AND expires_at > ` + q.bind(q.now) + ` AND NOT EXISTS (
			SELECT 1 FROM json_each(` + q.bind(store.JSON(&fields)) + `)
			WHERE value NOT IN (SELECT value FROM json_each(terms, '$.fields')))`
}

// contactDetail selects "name", "email" or "phone" of the customer c, or an empty string. The customer must currently
// consent to the purpose: by the detail's channel, or by any channel for the name. The function must also have
// identified the customer by name in an import, or have been handed that detail.
func (q *query) contactDetail(column string) string {
	visible := `EXISTS (SELECT 1 FROM consents WHERE customer = c.id AND purpose = ` + q.bind(q.Purpose) +
		` AND expires_at > ` + q.bind(q.now)
	if column != "name" {
		visible += ` AND channel = ` + q.bind(column)
	}
	visible += `)`
	if q.Function != AllFunctions {
		named := `AND function = ` + q.bind(q.Function) + ` AND named`
		visible += ` AND (EXISTS (SELECT 1 FROM function_customers WHERE customer = c.id ` + named + `)
			OR EXISTS (SELECT 1 FROM customers m CROSS JOIN function_customers ON customer = m.id
				WHERE m.merged_into = c.id ` + named + `)
			OR EXISTS (` + q.received([]string{column}, "") + ` AND f.customer = c.id AND f.kind IN (
				SELECT kind FROM deliveries WHERE recipient = ` + q.bind(q.Function) + `)))`
	}
	return `CASE WHEN ` + visible + ` THEN c.` + column + ` ELSE '' END`
}
