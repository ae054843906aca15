package segments

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// MaxConditions limits the conditions of a filter, including exclusions.
const MaxConditions = 12

// Filter selects customers on behalf of a function. All conditions on one kind must match the same fact. A member has
// such a fact of every included kind, and of no excluded kind.
type Filter struct {
	Function   authz.Function
	Purpose    consent.Purpose
	Conditions []Condition
}

// clause is a set of conditions that a single fact must match.
type clause struct {
	kind       string
	fields     []string // the fields that a hand-over must permit
	conditions []Condition
	columns    string // SQL to select after the customer and the item, with a leading comma; optional
}

// clauses groups either the including or the excluding conditions by kind.
func (f Filter) clauses(exclude bool) (clauses []clause) {
	for _, c := range f.Conditions {
		if c.Exclude != exclude {
			continue
		}
		i := slices.IndexFunc(clauses, func(other clause) bool { return other.kind == c.Kind })
		if i < 0 {
			i, clauses = len(clauses), append(clauses, clause{kind: c.Kind})
		}
		clauses[i].fields = append(clauses[i].fields, c.Field)
		clauses[i].conditions = append(clauses[i].conditions, c)
	}
	return clauses
}

// validate reports the errors of condition number N, counted from 0, as "field.N", "operator.N" and "value.N".
func (f Filter) validate(sources Sources) form.Errors {
	errs := form.Errors{}
	if !slices.Contains(consent.Purposes, f.Purpose) {
		errs["purpose"] = i18n.M("flows.error.choice")
	}
	// Exclusions alone would list customers about whom the function knows nothing.
	if len(f.clauses(false)) == 0 || len(f.Conditions) > MaxConditions {
		errs[""] = i18n.M("segments.error.conditions", "limit", MaxConditions)
		return errs
	}
	for i, c := range f.Conditions {
		switch source := sources.find(c.Kind); {
		case !slices.Contains(source.Fields, c.Field):
			errs[fmt.Sprint("field.", i)] = i18n.M("flows.error.choice")
		case !source.serves(f.Purpose):
			errs[fmt.Sprint("field.", i)] = i18n.M("segments.error.purpose", "purpose", source.Purpose.Label())
		case !c.checkOperator().IsZero():
			errs[fmt.Sprint("operator.", i)] = c.checkOperator()
		case !c.checkValue().IsZero():
			errs[fmt.Sprint("value.", i)] = c.checkValue()
		}
	}
	return errs
}
