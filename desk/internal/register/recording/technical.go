package recording

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

func singleReading(c *composer) {
	purpose := c.code("purpose", "periodic", "delivery", "purchase", "inspection", "insurance")
	c.date()
	if c.reading("km", purpose.Str, true); len(c.entries) > 0 {
		c.entries[0].Attachments = c.in.Files
	}
	c.file("photo", false)
}

func inspection(c *composer) {
	c.date()
	reading := c.reading("km", "inspection", true)
	body := c.body("test_no", "passed", "expires").With("reading_ref", reading)
	var failed []form.Option // failed inspections since the vehicle last passed
	for _, r := range c.inForce() {
		if r.Type == c.recordType && r.Body.Get("passed").Int == 1 {
			failed = nil
		} else if r.Type == c.recordType {
			failed = append(failed, c.option(r))
		}
	}
	if len(failed) > 0 {
		c.initial["retest_of"] = failed[len(failed)-1].Value
		body = body.With("retest_of", unlessEmpty(jcs.Text(c.choose("retest_of", false, failed))))
	}
	defects := c.rows(c.schema("defects"), "code", "text", "severity")
	c.add(submit.Entry{
		Body: body.With("defects", unlessEmpty(jcs.Array(defects...))), Attachments: c.file("document", false),
	})
	if body.Get("passed").Int == 1 {
		c.complete("inspection")
	} else {
		c.expect("inspection", "")
	}
}

func scan(c *composer) {
	body := c.body("tool", "mil_on", "battery_12v_mv", "soh_100")
	c.record(body.
		With("source", jcs.Text("workshop")).
		With("dtcs", unlessEmpty(jcs.Array(c.rows(c.schema("dtcs"), "code", "status", "failure_type")...))).
		With("brake_pad_wear", unlessEmpty(c.object(c.schema("brake_pad_wear"), "fl", "fr", "rl", "rr"))).
		With("reading_ref", c.reading("km", "periodic", false)))
}

func modification(c *composer) {
	kind := c.code("kind", "engine", "gearbox", "tyres", "brakes", "suspension", "electrical", "body", "other")
	body := c.body("description", "by", "odometer_effect_permille").With("kind", kind)
	c.date()
	c.add(submit.Entry{Body: body, Attachments: c.file("document", false)})
}

func fittedPart(c *composer) {
	c.initial["quantity_100"] = "1"
	c.date()
	c.record(c.body("no", "quantity_100", "origin", "brand", "position", "serial", "replaces", "warranty_until"))
}

func softwareUpdate(c *composer) {
	if c.history != nil {
		c.spec.Facts = append(c.spec.Facts, vehicles.Software(c.history)...)
	}
	c.date()
	c.record(c.body("ecu", "before", "after", "method"))
}

func odometerWork(c *composer) {
	c.record(c.body("kind", "part_no", "door_notice").
		With("before_ref", c.reading("km_before", "service_in", false)).
		With("after_ref", c.reading("km", "after_replacement", true)))
}

func rollover(c *composer) {
	var earlier []form.Option
	for _, r := range slices.Backward(c.inForce()) {
		if reading := recbody.ReadingOf(r.Body); r.Type == rectype.OdometerReading && reading.HasValue {
			option := c.option(r)
			option.Label = i18n.Value([]i18n.Message{
				i18n.Distance(reading.Value, reading.Unit), i18n.Value(i18n.Date(r.EventTime)),
			})
			earlier = append(earlier, option)
		}
	}
	body := c.body("digits").With("before_ref", jcs.Text(c.choose("before_ref", true, earlier)))
	after := unlessEmpty(jcs.Text(c.choose("after_ref", false, earlier)))
	if current := c.reading("km", "periodic", false); after.Str == "" {
		after = current
	}
	if after.Str == "" {
		c.errs["km"] = i18n.M("case.invalid_mileage")
	}
	c.record(body.With("after_ref", after))
}
