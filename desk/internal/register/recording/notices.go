package recording

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

var components = []string{
	"engine", "gearbox", "cooling", "brakes", "tyres", "battery", "electrical", "steering", "suspension", "body", "other",
}

func cover(c *composer) {
	vins, coverage := c.vins(true), c.code("coverage", "basic", "powertrain", "battery", "corrosion", "extended")
	body := c.body("starts", "ends", "limit_km", "transferable").
		With("coverage", coverage).
		With("parts_groups", jcs.Texts(c.tick("parts_groups", true, codes(components...)))).
		With("exclusions", unlessEmpty(jcs.Texts(c.tick("exclusions", false, codes("wear", "tyres", "oil", "battery")))))
	for _, vin := range vins {
		c.add(submit.Entry{Vehicle: vin, Body: body})
	}
}

// modelMatch declares the fields that select the vehicles to which a notice applies.
func modelMatch(c *composer) jcs.Value {
	if c.initial["vds_pattern"] = "??????"; len(c.host.WMI) > 0 {
		c.initial["wmi"] = c.host.WMI[0]
	}
	return c.object(c.schema("model_match"), "wmi", "vds_pattern")
}

func servicePlan(c *composer) {
	body := c.body("plan").With("model_match", modelMatch(c))
	intervals := c.rows(c.schema("intervals"), "op_codes", "km", "months")
	tolerances := c.object(c.schema("intervals"), "tolerance_km", "tolerance_days")
	for i, interval := range intervals {
		if !interval.Has("km") && !interval.Has("months") {
			c.errs[""] = i18n.M("record.error.interval")
		}
		intervals[i] = jcs.Make(slices.Concat(interval.Obj, tolerances.Obj)...)
	}
	if len(intervals) == 0 {
		c.errs["op_codes0"] = i18n.M("form.required")
	}
	c.record(body.With("intervals", jcs.Array(intervals...)))
}

func requiredSoftware(c *composer) {
	c.record(c.body("ecu", "version").With("model_match", modelMatch(c)))
}

// outage builds the form that declares an outage. The period consists of whole days in the member's time zone.
func outage(c *composer) {
	startOf := func(name string) time.Time {
		day := c.input(form.Field{Name: name, Kind: form.Date, Required: true})
		// Parsing cannot fail, because package intake has validated the date.
		start, _ := time.ParseInLocation(time.DateOnly, day, c.now.Location())
		return start
	}
	c.record(jcs.Make().
		With("from", jcs.Text(record.FormatUTC(startOf("from")))).
		With("to", jcs.Text(record.FormatUTC(startOf("to").AddDate(0, 0, 1).Add(-time.Second)))).
		With("reason", c.code("reason", "network", "power", "system", "other")))
}
