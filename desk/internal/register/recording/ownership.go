package recording

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

func newVehicles(c *composer) {
	vins := c.vins(true)
	c.initial["imported"] = "no"
	body := c.body("make", "model", "model_year", "fuel", "body", "first_registration", "country", "imported",
		"odometer_unit", "odometer_digits")
	for _, vin := range vins {
		c.add(submit.Entry{Vehicle: vin, Body: body})
	}
}

func sale(c *composer) {
	body := jcs.Make().With("kind", c.code("kind", "first_sale", "resale", "import", "export"))
	c.date()
	reading := c.reading("km", "sale", true)
	c.record(body.With("reading_ref", reading))
	if !slices.Contains(c.host.Kinds, "DLR") {
		return
	}
	statements := codes("actual", "exceeds_mechanical_limits", "not_actual", "exempt")
	if certified := c.choose("certification", false, statements); certified != "" {
		c.add(submit.Entry{Type: rectype.OdometerDisclosure, Body: jcs.Make().
			With("certification", jcs.Text(certified)).
			With("reading_ref", reading).
			With("transfer_date", jcs.Text(cmp.Or(c.day, c.today()))),
		})
	}
}

func changeOfOwner(c *composer) {
	kind := c.code("kind", "sale", "inheritance", "repossession", "scrapped", "stolen", "recovered")
	c.date()
	c.record(jcs.Make().With("kind", kind).With("reading_ref", c.reading("km", "sale", false)))
	if kind.Str == "repossession" || kind.Str == "scrapped" {
		c.complete("lease-end")
	}
}

func changeOfPlate(c *composer) {
	mark := c.secret("mark")
	registration := customers.CheckIn{VIN: c.request.VIN, Plate: mark[0].Value}
	if problem, invalid := registration.Validate()["plate"]; invalid {
		c.errs["mark"] = problem
	}
	c.date()
	c.add(submit.Entry{Body: jcs.Make(), Amounts: mark})
	c.effects = append(c.effects, func(tx *store.Tx, _ submit.Record) error {
		_, err := c.service.Customers.CheckIn(tx, c.request.By, registration)
		return err
	})
}

func leaseStart(c *composer) {
	c.date()
	c.record(jcs.Make().With("kind", jcs.Text("lease_start")).With("reading_ref", c.reading("km", "delivery", true)))
	c.expect("lease-end", c.input(form.Field{Name: "due", Kind: form.Date}))
}

func leaseEnd(c *composer) {
	c.date()
	c.record(jcs.Make().With("kind", jcs.Text("lease_end")).With("reading_ref", c.reading("km", "lease_end", true)))
	c.complete("lease-end")
}
