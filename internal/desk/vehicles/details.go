package vehicles

import (
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// details returns the lines that are shown below a record's headline.
func details(r *record.Record) []i18n.Message {
	switch body := r.Body; r.Type {
	case "service.visit/1":
		return visitDetails(body)
	case "part.fitted/1":
		quantity := i18n.Hundredths(body.Get("quantity_100").Int)
		return []i18n.Message{i18n.M("history.part", "quantity", quantity, "part", body.Get("no").Str)}
	case "inspection.result/1":
		return inspectionDetails(body)
	case "vehicle.created/1":
		return vehicleDetails(body)
	case "warranty.cover/1":
		return coverDetails(body)
	case "odometer.reading/1":
		if len(r.Def.Details(body)) > 0 { // the control unit disagrees with the odometer
			return []i18n.Message{i18n.M("history.control_unit", "distance", i18n.Distance(body.Get("ecu_km").Int, "KMT"))}
		}
	}
	return nil
}

// labelled returns a message for each of the text fields that an object has.
func labelled(object jcs.Value, fields ...string) (items []i18n.Message) {
	for _, field := range fields {
		if object.Has(field) {
			items = append(items, i18n.M("history.field."+field, "value", object.Get(field).Str))
		}
	}
	return items
}

func visitDetails(body jcs.Value) (lines []i18n.Message) {
	if body.Get("odometer_work").Int == 1 {
		lines = append(lines, i18n.M("history.odometer_work"))
	}
	for _, line := range body.Get("lines").List {
		items := []i18n.Message{CodeLabel("component", line.Get("work_type").Str)}
		if line.Has("correction") {
			items[0] = i18n.Raw(line.Get("correction").Str)
		}
		items = append(items, labelled(line, "complaint", "cause", "op_code", "causal_part", "campaign")...)
		for _, part := range line.Get("parts").List {
			quantity := i18n.Hundredths(part.Get("quantity_100").Int)
			items = append(items, i18n.M("history.part", "quantity", quantity, "part", part.Get("no").Str))
		}
		lines = append(lines, i18n.Value(append(items, CodeLabel("history.pay", line.Get("pay").Str))))
	}
	if next := body.Get("next_service"); next.Has("date") || next.Has("km") {
		limit := DayOrDistance(next.Get("date").Str, next.Get("km").Int)
		lines = append(lines, i18n.M("history.next_service", "limit", limit))
	}
	return lines
}

func inspectionDetails(body jcs.Value) (lines []i18n.Message) {
	for _, severity := range []string{"dangerous", "major", "minor", "advisory"} {
		for _, defect := range body.Get("defects").List {
			if defect.Get("severity").Str == severity {
				description := strings.TrimSpace(defect.Get("code").Str + " " + defect.Get("text").Str)
				lines = append(lines, i18n.M("history.defect."+severity, "defect", description))
			}
		}
	}
	if body.Has("expires") {
		lines = append(lines, i18n.M("history.valid_until", "day", i18n.Day(body.Get("expires").Str)))
	}
	return lines
}

func vehicleDetails(body jcs.Value) []i18n.Message {
	items := labelled(body, "body", "country")
	if body.Has("fuel") {
		items = append(items, CodeLabel("history.fuel", body.Get("fuel").Str))
	}
	if body.Has("model_year") {
		items = append(items, i18n.M("history.model_year", "year", strconv.FormatInt(body.Get("model_year").Int, 10)))
	}
	if body.Has("first_registration") {
		items = append(items, i18n.M("history.first_registered", "day", i18n.Day(body.Get("first_registration").Str)))
	}
	if body.Get("imported").Int == 1 {
		items = append(items, i18n.M("history.imported"))
	}
	if len(items) == 0 {
		return nil
	}
	return []i18n.Message{i18n.Value(items)}
}

func coverDetails(body jcs.Value) []i18n.Message {
	groups := func(field string) []i18n.Message { return CodeLabels("component", body.Get(field).Strings()) }
	lines := []i18n.Message{i18n.M("vehicle.covered", "groups", groups("parts_groups"))}
	if body.Has("exclusions") {
		lines = append(lines, i18n.M("history.excluded", "groups", groups("exclusions")))
	}
	if body.Get("transferable").Int == 0 {
		lines = append(lines, i18n.M("history.not_transferable"))
	}
	return lines
}
