package readmodel

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/cases"
)

// caseRoles lists the log roles that affect which steps an actor may take in a case. The empty string represents an
// actor who has no role.
var caseRoles = []string{"", "support", "arbitrator", "financier"}

// Case is an open case in which the member takes part.
type Case struct {
	VIN        string       `json:"vin"`
	Status     cases.Status `json:"status"`
	Makers     []string     `json:"makers"` // members that represent the vehicle's manufacturer
	Parties    []Party      `json:"parties"`
	Assessment Assessment   `json:"assessment"`

	VehicleName, Plate, Customer string  `json:"-"` // filled in by ListCases
	Accepted                     bool    `json:"-"` // likewise; see AcceptDecision
	Figures                      Figures `json:"-"` // likewise, for a warranty claim and a user who may see prices
}

// indexedCase is a case together with the values that are used to filter and sort lists of cases.
type indexedCase struct {
	Case
	due   int64 // earliest deadline in Unix milliseconds; math.MaxInt64 if there is none
	steps []step
}

// step is a row of the table case_steps.
type step struct {
	recordType string
	role       string
	barred     []string
}

// Awaited returns those steps of a Turn that the case is waiting for. A possible appeal counts as such a step until
// its deadline.
func Awaited(turn cases.Turn, asOf int64) []cases.Possible {
	appeals := slices.DeleteFunc(slices.Clone(turn.Also), func(p cases.Possible) bool { return p.Until < asOf })
	return slices.Concat(turn.Next, appeals)
}

// indexCases selects, from a node's response, the cases that are waiting for a step.
func indexCases(response *client.CasesAnswer, host *client.MemberAnswer) (indexed []indexedCase) {
	for _, status := range response.Cases {
		vin, ok := vehicleOf(status.Subject)
		if !ok || !status.Open || status.Kind == "recall" {
			continue
		}
		c := indexedCase{Case: Case{VIN: vin, Status: status, Makers: response.Makers[status.Subject]}, due: math.MaxInt64}
		turn := status.Turn(nil, c.Makers, response.AsOf)
		awaited := Awaited(turn, response.AsOf)
		if len(awaited)+len(turn.Later) == 0 {
			continue
		}
		if turn.Due != 0 {
			c.due = turn.Due
		}
		for _, appeal := range awaited[len(turn.Next):] {
			c.due = min(c.due, appeal.Until)
		}
		for _, role := range caseRoles {
			c.steps = append(c.steps, c.stepsFor(host, role, response.AsOf)...)
		}
		indexed = append(indexed, c)
	}
	return indexed
}

// stepsFor returns the steps that the case is waiting for and that the host member's staff may take if they have the
// given role.
func (c *Case) stepsFor(host *client.MemberAnswer, role string, asOf int64) (steps []step) {
	awaitedFrom := func(actor string) (types []string) {
		party := cases.Party{Member: host.Name, Actor: actor}
		turn := c.Status.Turn(&cases.Actor{Party: party, Kinds: host.Kinds, Roles: []string{role}}, c.Makers, asOf)
		for _, possible := range Awaited(turn, asOf) {
			types = append(types, possible.Type)
		}
		slices.Sort(types)
		return slices.Compact(types)
	}
	for _, recordType := range awaitedFrom(newcomer) {
		s := step{recordType: recordType, role: role, barred: []string{}}
		for _, decision := range c.Status.Decisions {
			if decision.By.Member == host.Name && !slices.Contains(awaitedFrom(decision.By.Actor), recordType) {
				s.barred = append(s.barred, decision.By.Actor)
			}
		}
		steps = append(steps, s)
	}
	return steps
}

// newcomer is a placeholder for any member or actor that has not yet taken part in a case.
const newcomer = "*"

// fingerprint returns a value that changes whenever a new record or an expired deadline affects how the case is
// listed.
func (c *indexedCase) fingerprint() string {
	return fmt.Sprintln(c.Status.Last, c.Status.State, c.Status.OverdueSince(), c.due, c.Makers, c.steps)
}

func (c *indexedCase) insert(tx *store.Tx) error {
	err := tx.Exec(`INSERT OR REPLACE INTO cases (id, vin, due, fingerprint, detail) VALUES (?, ?, ?, ?, ?)`,
		c.Status.Case, c.VIN, c.due, c.fingerprint(), store.JSON(&c.Case))
	if err != nil {
		return err
	}
	for _, s := range c.steps {
		err := tx.Exec(`INSERT INTO case_steps (case_id, type, role, barred) VALUES (?, ?, ?, ?)`,
			c.Status.Case, s.recordType, s.role, store.JSON(&s.barred))
		if err != nil {
			return err
		}
	}
	return nil
}

// Conditions on a row of the table cases. Only the claimant can appeal against a refusal, so its acceptance ends the case.
const (
	accepted        = `EXISTS (SELECT 1 FROM accepted_decisions a WHERE a.case_id = cases.id)`
	acceptedRefusal = `(` + accepted + ` AND detail ->> '$.status.state' = 'refused')`
)

// AcceptDecision notes that the member does not intend to appeal in a case, so that lists stop waiting for the appeal.
func AcceptDecision(tx *store.Tx, id string) error {
	return tx.Exec(`INSERT OR IGNORE INTO accepted_decisions (case_id) VALUES (?)`, id)
}

// DecisionAccepted reports whether AcceptDecision was called for a case.
func DecisionAccepted(tx *store.Tx, id string) (bool, error) {
	return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM accepted_decisions WHERE case_id = ?)`, id)
}

// CaseQuery selects the open cases that await a user, or those that await others.
type CaseQuery struct {
	Scope authz.Scope
	Actor string
	Roles []string // the actor's roles on the log
	Types []string // record types that the user may submit
	Mine  bool
	After string

	Viewer authz.Principal // determines whether plates and customers are included
	Sort   store.Sort
}

// ListCases returns a page of open cases, earliest deadline first.
func ListCases(tx *store.Tx, q CaseQuery) (store.Page[Case], error) {
	inScope, args := q.Scope.SQL("cases.vin")
	columns := VehicleColumns(q.Viewer)
	columns["state"], columns["due"] = "(detail ->> '$.status.state')", "due"
	return store.List(tx, scanCase, store.Query{
		Select: "detail, " + accepted + ", " + figuresColumn(q.Viewer, "cases.id") + ", " + columns.Select(),
		From:   "cases" + JoinVehicle("cases.vin"),
		Where: inScope + ` AND NOT ` + acceptedRefusal + ` AND ? = EXISTS (
			SELECT 1 FROM case_steps
			WHERE case_id = cases.id
				AND +type IN (SELECT value FROM json_each(?))
				AND NOT (type LIKE '%.appealed/%' AND ` + accepted + `)
				AND (role = '' OR role IN (SELECT value FROM json_each(?)))
				AND ? NOT IN (SELECT value FROM json_each(barred)))`,
		Args:  append(args, q.Mine, store.JSON(&q.Types), store.JSON(&q.Roles), q.Actor),
		Key:   []string{"due", "cases.id"},
		After: q.After,
	}.Sorted(q.Sort, columns))
}

func scanCase(row store.Row) (c Case, err error) {
	err = row.Scan(store.JSON(&c), &c.Accepted, store.JSON(&c.Figures), &c.VehicleName, &c.Plate, &c.Customer)
	return c, err
}

// vehicleOf returns the vehicle to which a subject belongs, if any.
func vehicleOf(subject string) (vin string, ok bool) {
	class, vin, _ := strings.Cut(subject, "/")
	return vin, class == "vehicle" || class == "workshop" || class == "access"
}
