package buyer

import (
	"cmp"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// dashboardValue returns the value that the buyer entered. The caller has checked that there is one.
func (c *car) dashboardValue() locale.Distance {
	unit := c.unit
	if c.reference != nil {
		unit = c.displayed(c.reference).Unit
	}
	return locale.Distance{Value: *c.question.Dashboard, Unit: cmp.Or(c.question.DashboardUnit, unit)}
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
	return c.analysis.Compare(c.reference, entered, c.today), args
}

func (c *car) odometerFalse() bool {
	return cmp.Or(c.decidedRollback(), c.certifiedFalse(), c.unexplainedDecrease()) != nil
}

func (c *car) dashboardLower() *finding {
	if result, args := c.compareDashboard(); result == mileage.DashboardLower {
		return newFinding(No, "dashboard_lower", args).advise("advice.retype").advise("fell.advice")
	}
	return nil
}

func (c *car) dashboardDoubtful() *finding {
	result, args := c.compareDashboard()
	if result == "" || result == mileage.DashboardConsistent || result == mileage.DashboardLower {
		return nil
	}
	return newFinding(Careful, "dashboard_"+string(result), args).advise("advice.retype").advise("advice.new_reading")
}

// compared describes how the dashboard value compares with the history. This is shown regardless of the verdict.
func (c *car) compared() *Reason {
	if c.question.Dashboard == nil {
		return nil
	}
	if result, args := c.compareDashboard(); result != "" {
		return &Reason{string(result), c.lang.Text("dashboard_"+string(result), args)}
	}
	d := c.dashboardValue()
	args := locale.Args{"dashboard": d}
	if c.odometerFalse() && c.total != nil {
		if missing := judge.In(d.Unit, c.total.Distance()) - d.Value; missing > 0 {
			args["distance"] = locale.Distance{Value: missing, Unit: d.Unit}
			return &Reason{string(mileage.DashboardLower), c.lang.Text("dashboard_lower.total", args)}
		}
	}
	return &Reason{"unknown", c.lang.Text("dashboard_unknown", args)}
}
