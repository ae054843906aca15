package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/record/jcs"
)

// This file formats the detail lines of records. Costs, owners and registration plates are omitted, because records
// contain only commitments to them.

func visitDetails(b jcs.Value) (all []string) {
	if b.Get("odometer_work").Int == 1 {
		all = append(all, "the odometer was worked on")
	}
	all = append(all, workDetails(b.Get("lines"))...)
	next := b.Get("next_service")
	if due := oneLine(" or ", next.Get("date").Str, distance("at ", next, "km")); due != nil {
		all = append(all, "next service due "+due[0])
	}
	return all
}

// workDetails describes the lines of a repair order: work, parts and payer.
func workDetails(lines jcs.Value) (all []string) {
	for _, l := range lines.List {
		parts := []string{l.Get("correction").Str, labelled("found: ", l, "cause"), labelled("complaint: ", l, "complaint")}
		if !l.Has("correction") {
			parts = append(parts, labelled("operation ", l, "op_code"))
		}
		parts = append(parts, labelled("caused by part ", l, "causal_part"))
		var used []string
		for _, p := range l.Get("parts").List {
			used = append(used, decimal(p.Get("quantity_100").Int, 100)+" x "+p.Get("no").Str)
		}
		payer := map[string]string{"customer": "customer", "warranty": "warranty", "campaign": "the recall", "internal": "the workshop"}[l.Get("pay").Str]
		parts = append(parts, strings.Join(used, ", "), labelled("for recall ", l, "campaign"), "paid by "+payer)
		all = append(all, word(l, "work_type")+": "+strings.Join(oneLine("; ", parts...), ""))
	}
	return all
}

// inspectionDetails lists defects, most severe first.
func inspectionDetails(b jcs.Value) (all []string) {
	for _, severity := range []string{"dangerous", "major", "minor", "advisory"} {
		for _, d := range b.Get("defects").List {
			if d.Get("severity").Str != severity {
				continue
			}
			what := d.Get("code").Str
			if d.Has("text") {
				what = d.Get("text").Str + " (" + what + ")"
			}
			all = append(all, severity+": "+what)
		}
	}
	return append(all, oneLine("", labelled("valid until ", b, "expires"))...)
}

func scanDetails(b jcs.Value) (all []string) {
	if b.Has("mil_on") {
		light := "warning light off"
		if b.Get("mil_on").Int == 1 {
			light = "warning light on"
		}
		all = append(all, light+distance(", driven with it on: ", b, "distance_with_mil_km"))
	}
	for _, status := range []string{"permanent", "stored", "pending"} {
		var codes []string
		for _, d := range b.Get("dtcs").List {
			if d.Get("status").Str == status {
				codes = append(codes, d.Get("code").Str+labelled("-", d, "failure_type"))
			}
		}
		if codes != nil {
			all = append(all, status+" codes: "+strings.Join(codes, ", "))
		}
	}
	var pads []string
	for _, at := range []struct{ field, name string }{{"fl", "front left"}, {"fr", "front right"}, {"rl", "rear left"}, {"rr", "rear right"}} {
		if worn := b.Get("brake_pad_wear").Get(at.field); worn.Kind != 0 {
			pads = append(pads, fmt.Sprintf("%s %d%%", at.name, worn.Int))
		}
	}
	if pads != nil {
		all = append(all, "brake pads worn: "+strings.Join(pads, ", "))
	}
	if b.Has("battery_12v_mv") {
		all = append(all, "starter battery: "+decimal(b.Get("battery_12v_mv").Int, 1000)+" V")
	}
	if b.Has("soh_100") {
		all = append(all, "traction battery, state of health: "+decimal(b.Get("soh_100").Int, 100)+"%")
	}
	return all
}

func vehicleDetails(b jcs.Value) []string {
	year := ""
	if b.Has("model_year") {
		year = "model year " + strconv.FormatInt(b.Get("model_year").Int, 10)
	}
	all := oneLine(", ", b.Get("body").Str, word(b, "fuel"), year, labelled("first registered ", b, "first_registration"), labelled("built for or first sold in ", b, "country"))
	if b.Get("imported").Int == 1 {
		all = append(all, "imported: it came from another country after its first registration")
	}
	return all
}

// readingDetails reports a control unit whose stored mileage differs from the odometer. It ignores differences of up
// to 100 km, because both values are rounded and are read at different times.
func readingDetails(b jcs.Value) []string {
	shown := b.Get("value").Int
	if b.Get("unit").Str == "SMI" {
		shown = shown * 1_609_344 / 1_000_000
	}
	if !b.Has("ecu_km") || !b.Has("value") || abs(b.Get("ecu_km").Int-shown) <= 100 {
		return nil
	}
	return []string{distance("a control unit of the vehicle gives ", b, "ecu_km")}
}

func coverDetails(b jcs.Value) []string {
	codes := func(what, field string) string {
		if !b.Has(field) {
			return ""
		}
		return what + strings.ReplaceAll(strings.Join(b.Get(field).Strings(), ", "), "_", " ")
	}
	sold := ""
	if b.Get("transferable").Int == 0 {
		sold = "ends when the vehicle is sold"
	}
	return oneLine("; ", codes("for ", "parts_groups"), codes("without ", "exclusions"), sold)
}

// oneLine joins the non-empty parts. It returns nil if all are empty.
func oneLine(sep string, parts ...string) []string {
	parts = slices.DeleteFunc(parts, func(s string) bool { return s == "" })
	if len(parts) == 0 {
		return nil
	}
	return []string{strings.Join(parts, sep)}
}

// labelled returns a text field prefixed with label, or "" if the field is absent.
func labelled(label string, b jcs.Value, field string) string {
	if !b.Has(field) {
		return ""
	}
	return label + b.Get(field).Str
}

// distance is like the function labelled, but formats a field in kilometres.
func distance(label string, b jcs.Value, field string) string {
	if !b.Has(field) {
		return ""
	}
	return label + Thousands(b.Get(field).Int) + " km"
}

// decimal formats a fixed-point number: 150 hundredths become 1.5.
func decimal(n int64, parts float64) string {
	return strconv.FormatFloat(float64(n)/parts, 'f', -1, 64)
}
