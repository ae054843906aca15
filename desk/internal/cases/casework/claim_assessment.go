package casework

import (
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// assessClaim records which lines of a registered claim the warranty covers. It does not decide the claim.
func (c *caseFile) assessClaim([]cases.Possible) *action {
	spec := form.Spec{Name: "assess", Title: i18n.M("claim.assess"), Submit: i18n.M("case.send")}
	findings := slices.Concat(
		[]form.Option{noChoice, {Value: "within_term", Label: i18n.M("claim.assess.covered")}},
		options("case.reason", "not_covered", "no_cover", "wear"),
	)
	for i := range c.claimLines() {
		spec.Fields = append(spec.Fields, form.Field{
			Name: indexed("finding", i), Kind: form.Select, Label: c.describeLine(i), Options: findings, Required: true,
		})
	}
	spec.Fields = append(spec.Fields,
		form.Field{Name: "rules", Kind: form.Text, Label: i18n.M("claim.assess.rules"), Value: "1", Required: true})
	return &action{Spec: spec, build: func(in input) ([]submit.Entry, form.Errors) {
		version, err := strconv.ParseInt(in.text("rules"), 10, 32)
		if err != nil || version < 1 {
			return invalid("rules", i18n.M("record.error.invalid"))
		}
		var lines []jcs.Value
		for i := range c.claimLines() {
			rule := in.text(indexed("finding", i))
			lines = append(lines,
				jcs.Make(number("line", int64(i)), boolean("covered", rule == "within_term"), text("rule", rule)))
		}
		return single(c.entry(rectype.WarrantyAssessed,
			number("rules", version), jcs.Field{Name: "lines", Value: jcs.Array(lines...)}))
	}}
}

func (c *caseFile) assessmentStatements(body jcs.Value) []i18n.Message {
	statements := []i18n.Message{i18n.M("case.statement.warranty.assessed")}
	for _, line := range body.Get("lines").List {
		finding := vehicles.CodeLabel("case.reason", line.Get("rule").Str)
		if line.Get("covered").Int == 1 {
			finding = i18n.M("claim.assess.covered")
		}
		work := c.describeLines(func(i int) bool { return int64(i) == line.Get("line").Int })
		statements = append(statements, i18n.M("dispute.statement.finding", "entry", work, "finding", finding))
	}
	return statements
}
