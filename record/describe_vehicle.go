package record

import (
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
)

// vehicleDescribers describe the odometer, the vehicle's owners and losses, and recalls.
var vehicleDescribers = map[string]func(describer) Description{
	"odometer.reading": describeReading,
	"odometer.replaced": func(d describer) Description {
		return titled(d.Clauses(d.title(d.text("kind")), d.when(!d.body.Has("before_ref"), "replaced.unread"))).
			with(d.when(d.flag("door_notice"), "replaced.door_notice"), d.optional("part_no", d.text))
	},
	"odometer.rollover": func(d describer) Description { return titled(d.title("", "digits", d.number("digits"))) },
	"odometer.disclosure": func(d describer) Description {
		certification := d.Code("certification", d.text("certification"))
		return titled(d.title("", "date", d.day("transfer_date"), "certification", certification))
	},
	"vehicle.created":   describeVehicle,
	"vehicle.sold":      describeBy("kind"),
	"ownership.changed": describeBy("kind"),
	"plate.changed":     describePlain,
	"insurance.event": func(d describer) Description {
		variant := ""
		if kind := d.text("kind"); kind == "theft" || kind == "recovered" {
			variant = "ungraded" // the record must have a severity, but it has no meaning here
		}
		return titled(d.title(variant, "kind", d.Code("loss", d.text("kind")), "severity", d.Code("severity", d.text("severity"))))
	},
	"modification.declared": describeModification,
	"recall.published": func(d describer) Description {
		title := d.Plural(d.id, d.body.Get("affected").Int, "campaign", d.text("campaign"), "component", d.text("component"))
		return titled(d.Clauses(title, d.when(d.flag("safety"), "recall.safety")))
	},
	"recall.affects": func(d describer) Description {
		if d.body.Has("again") {
			return titled(d.title("again"), d.optional("reason", d.code))
		}
		return titled(d.title(""))
	},
	"recall.notified": describeBy("means"),
	"recall.remedied": describePlain,
	"recall.lifted":   describePlain,
	"recall.closed":   describePlain,
}

// controlUnitToleranceKM is the difference between a control unit and the odometer that is not worth reporting: both
// values are rounded and are read at different times.
const controlUnitToleranceKM = 100

func describeReading(d describer) Description {
	shownKM := scalar.Distance{Value: d.body.Get("value").Int, Unit: d.text("unit")}.In("KMT")
	difference := d.body.Get("ecu_km").Int - shownKM
	differs := d.body.Has("ecu_km") && d.body.Has("value") && max(difference, -difference) > controlUnitToleranceKM
	result := d.text("result")
	if result != "read" && slices.Contains(d.body.Get("confirmed").Strings(), "stand_in") {
		return titled(d.T("reading.stand_in"))
	}
	return titled(d.title(d.text("purpose")), d.when(result == "unreadable" || result == "no_odometer", "reading."+result)).
		with(d.when(differs, "reading.control_unit", "distance", d.kilometres("ecu_km")),
			d.when(d.text("source") == "estimate", "reading.estimate"))
}

func describeVehicle(d describer) Description {
	facts := locale.List(d.text("body"), d.Code("fuel", d.text("fuel")), d.optional("model_year", d.number),
		d.optional("first_registration", d.day), d.optional("country", d.text))
	return titled(d.title("", "make", d.text("make"), "model", d.text("model"))).
		with(facts, d.when(d.flag("imported"), "vehicle.imported"))
}

func describeModification(d describer) Description {
	permille := d.body.Get("odometer_effect_permille").Int
	return titled(d.Clauses(
		d.title(d.text("by"), "kind", d.code("kind"), "description", d.text("description")),
		d.when(permille > 0, "modification.over", "percent", d.Decimal(permille, 10)),
		d.when(permille < 0, "modification.under", "percent", d.Decimal(-permille, 10)),
	))
}
