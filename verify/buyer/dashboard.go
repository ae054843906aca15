package buyer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// dashboardValue returns the value that the buyer entered. The caller has checked that there is one.
func (c *car) dashboardValue() locale.Distance {
	return locale.Distance{Value: *c.question.Dashboard, Unit: cmp.Or(c.question.DashboardUnit, c.unit)}
}

// compareDashboard compares the entered value with the last reliable reading. The result is empty if there is no value
// or no such reading, or if the odometer is already known to be false.
func (c *car) compareDashboard() (mileage.Comparison, locale.Args) {
	if c.question.Dashboard == nil || c.reference == nil || c.odometerFalse() {
		return "", nil
	}
	d, args := c.dashboardValue(), c.readingArgs(c.reference)
	entered := judge.Value{Value: d.Value, Unit: d.Unit}
	driven := mileage.Length(entered) - c.reference.Displayed()
	args["dashboard"] = d
	args["distance"] = locale.Distance{Value: judge.In(d.Unit, max(driven, -driven)), Unit: d.Unit}
	return c.view.Compare(c.reference, entered, c.today), args
}

func (c *car) odometerFalse() bool {
	return cmp.Or(c.decidedRollback(), c.certifiedFalse()) != nil || len(c.view.With(mileage.Rollback, mileage.Repeated)) > 0
}

// aboutDashboard returns a finding if the comparison has one of the given results.
func (c *car) aboutDashboard(state State, results ...mileage.Comparison) *finding {
	result, args := c.compareDashboard()
	if !slices.Contains(results, result) {
		return nil
	}
	d := c.dashboardValue()
	lacking := max(0, c.reference.Displayed()-d.Value*judge.Length(d.Unit))
	return newFinding(state, "dashboard_"+string(result), args).sized(lacking, c.today).advise("advice.retype")
}

func (c *car) dashboardLower() *finding {
	if f := c.aboutDashboard(No, mileage.DashboardLower); f != nil {
		return f.advise("fell.advice")
	}
	return nil
}

func (c *car) dashboardDoubtful() *finding {
	f := c.aboutDashboard(Careful, mileage.DashboardSlightlyLower, mileage.DashboardRolledOver, mileage.DashboardStationary)
	if f != nil {
		return f.advise("advice.new_reading")
	}
	return nil
}

func (c *car) dashboardHigher() *finding {
	if f := c.aboutDashboard(Careful, mileage.DashboardHigher); f != nil {
		return f.advise("advice.new_reading")
	}
	return nil
}

// compared describes how the dashboard value compares with the history. This is shown regardless of the verdict. It
// uses the view in which the mileage is refuted or the dashboard is in doubt, if there is one.
func (c *car) compared(findings []finding) *Reason {
	if c.question.Dashboard == nil {
		return nil
	}
	for _, f := range findings {
		switch {
		case f.source == nil:
		case strings.HasPrefix(f.code, "dashboard_"):
			reason := f.reason(c.lang)
			reason.Code = strings.TrimPrefix(reason.Code, "dashboard_")
			return &reason
		case f.state == No:
			return f.source.comparedInView()
		}
	}
	return c.comparedInView()
}

func (c *car) comparedInView() *Reason {
	if result, args := c.compareDashboard(); result != "" {
		return &Reason{Code: string(result), Sentence: c.lang.Text("dashboard_"+string(result), args)}
	}
	d := c.dashboardValue()
	args := locale.Args{"dashboard": d}
	if c.odometerFalse() && c.total != nil {
		if missing := judge.In(d.Unit, c.total.Distance()) - d.Value; missing > 0 {
			args["distance"] = locale.Distance{Value: missing, Unit: d.Unit}
			return &Reason{Code: string(mileage.DashboardLower), Sentence: c.lang.Text("dashboard_lower.total", args)}
		}
	}
	return &Reason{Code: "unknown", Sentence: c.lang.Text("dashboard_unknown", args)}
}
