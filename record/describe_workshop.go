package record

import "github.com/milepost-log/milepost/internal/locale"

// workshopDescribers describe work on the vehicle, inspections, scans and service plans.
var workshopDescribers = map[string]func(describer) Description{
	"service.visit": func(d describer) Description {
		return titled(d.title(d.text("service_type")), d.optional("order_no", d.text)).
			with(d.when(d.flag("odometer_work"), "visit.odometer_work")).
			with(d.workLines()...).
			with(d.within(d.body.Get("next_service")).nextService())
	},
	"service.progress": func(d describer) Description {
		title := d.title("", "state", d.code("state"))
		if d.body.Has("order_no") {
			title = d.title("numbered", "order", d.text("order_no"), "state", d.code("state"))
		}
		return titled(title, d.optional("expected", d.day))
	},
	"inspection.result": describeInspection,
	"part.fitted":       describePart,
	"diagnostic.scan":   describeScan,
	"software.updated": func(d describer) Description {
		return titled(d.title("", "unit", d.text("ecu"), "version", d.text("after")), d.optional("before", d.text),
			d.when(d.text("method") == "ota", "software.ota"))
	},
	"software.required": func(d describer) Description {
		return titled(d.title("", "unit", d.text("ecu"), "version", d.text("version"), "pattern", d.vinPattern()))
	},
	"service.plan": func(d describer) Description {
		return titled(d.Plural(d.id, d.length("intervals"), "plan", d.text("plan"), "pattern", d.vinPattern()))
	},
	"outage.declared": func(d describer) Description {
		title := d.title("open", "from", d.text("from"))
		if d.body.Has("to") {
			title = d.title("", "from", d.text("from"), "to", d.text("to"))
		}
		return titled(title, d.optional("reason", d.code))
	},
}

// vinPattern returns the beginning of the VINs to which a notice applies.
func (d describer) vinPattern() string {
	match := d.within(d.body.Get("model_match"))
	return match.text("wmi")[:min(3, len(match.text("wmi")))] + match.text("vds_pattern")
}

// workLines describes the lines of a repair order or claim: work, parts and payer.
func (d describer) workLines() (lines []string) {
	for _, object := range d.body.Get("lines").List {
		line := d.within(object)
		var parts []string
		for _, part := range object.Get("parts").List {
			parts = append(parts, d.within(part).quantity())
		}
		lines = append(lines, d.Labelled(line.code("work_type"), d.Clauses(
			line.text("correction"), line.optional("cause", line.text), line.optional("complaint", line.text),
			line.optional("op_code", line.text), line.optional("causal_part", line.text), locale.List(parts...),
			line.optional("campaign", line.text), d.Code("payer", line.text("pay")),
		)))
	}
	return lines
}

// quantity formats a part with its quantity. Records have no unit, so the phrase must suit pieces and litres alike.
func (d describer) quantity() string {
	hundredths := d.body.Get("quantity_100").Int
	if hundredths == 100 {
		return d.text("no")
	}
	return d.T("work.part", "quantity", d.Decimal(hundredths, 100), "part", d.text("no"))
}

func (d describer) nextService() string {
	return d.NextService(d.text("date"), locale.Distance{Value: d.body.Get("km").Int, Unit: "KMT"})
}

// describeInspection lists the defects, most severe first.
func describeInspection(d describer) Description {
	result := "failed"
	if d.flag("passed") {
		result = "passed"
	}
	if d.body.Has("retest_of") {
		result = "retest_" + result
	}
	out := titled(d.title(result))
	if count := d.length("defects"); count > 0 {
		out = titled(out.Title, d.Plural("inspection.defects", count))
	}
	for _, severity := range []string{"dangerous", "major", "minor", "advisory"} {
		for _, defect := range d.body.Get("defects").List {
			what := d.Remarked(defect.Get("text").Str, defect.Get("code").Str)
			out = out.with(d.when(defect.Get("severity").Str == severity, "defect."+severity, "defect", what))
		}
	}
	return out.with(d.optional("expires", d.day))
}

func describePart(d describer) Description {
	return titled(d.title(d.text("origin"), "part", d.text("no")), d.text("position")).with(d.Clauses(
		d.quantity(), d.optional("brand", d.text), d.optional("replaces", d.text), d.optional("serial", d.text),
		d.optional("warranty_until", d.day),
	))
}

func describeScan(d describer) Description {
	out := titled(d.title("clear"))
	if count := d.length("dtcs"); count > 0 {
		out = titled(d.Plural(d.id, count))
	}
	if d.body.Has("mil_on") {
		out = out.with(locale.List(d.when(d.flag("mil_on"), "scan.light_on"), d.when(!d.flag("mil_on"), "scan.light_off"),
			d.when(d.body.Has("distance_with_mil_km"), "scan.driven", "distance", d.kilometres("distance_with_mil_km"))))
	}
	for _, status := range []string{"permanent", "stored", "pending"} {
		codes := d.troubleCodes(status)
		out = out.with(d.when(codes != "", "scan.codes."+status, "codes", codes))
	}
	var pads []string
	for _, wheel := range []string{"fl", "fr", "rl", "rr"} {
		if wear := d.within(d.body.Get("brake_pad_wear")); wear.body.Has(wheel) {
			pads = append(pads, d.T("scan.pad."+wheel, "percent", wear.number(wheel)))
		}
	}
	millivolts, health := d.body.Get("battery_12v_mv").Int, d.body.Get("soh_100").Int
	return out.with(
		d.when(pads != nil, "scan.pads", "pads", locale.List(pads...)),
		d.when(d.body.Has("battery_12v_mv"), "scan.starter_battery", "volts", d.Decimal(millivolts, 1000)),
		d.when(d.body.Has("soh_100"), "scan.traction_battery", "percent", d.Decimal(health, 100)),
	)
}

func (d describer) troubleCodes(status string) string {
	var codes []string
	for _, trouble := range d.body.Get("dtcs").List {
		code := trouble.Get("code").Str
		if trouble.Has("failure_type") {
			code += "-" + trouble.Get("failure_type").Str
		}
		if trouble.Get("status").Str == status {
			codes = append(codes, code)
		}
	}
	return locale.List(codes...)
}
