package recording

import (
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record/jcs"
)

func insuranceEvent(c *composer, kind, severity jcs.Value) {
	claim := c.secret("claim")
	c.date()
	body := jcs.Make().With("kind", kind).With("severity", severity)
	if kind.Str != "theft" {
		body = body.With("reading_ref", c.reading("km", "insurance", false))
	}
	c.add(submit.Entry{Body: body, Amounts: claim, Attachments: c.file("document", false)})
}

func damage(c *composer) {
	insuranceEvent(c, c.code("kind", "damage", "flood", "repair"), c.code("severity", "minor", "moderate", "severe"))
}

func writeOff(c *composer) {
	insuranceEvent(c, c.code("kind", "total_loss", "salvage"), jcs.Text("severe"))
}

func theft(c *composer) {
	insuranceEvent(c, jcs.Text("theft"), jcs.Text("severe"))
	c.expect("recovery", "")
}

// recovery builds the form for the recovery of a stolen vehicle. The record has the lowest severity, because any
// damage is reported separately.
func recovery(c *composer) {
	insuranceEvent(c, jcs.Text("recovered"), jcs.Text("minor"))
	c.complete("recovery")
}
