package api

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// referenceFields maps each record type to the field that holds the author's own reference number. A repeated number
// usually means that the record was entered twice. That matters because, for example, a part return would then be
// credited twice.
var referenceFields = map[string]string{
	rectype.ServiceVisit: "order_no", rectype.WarrantyClaim: "order_no",
	rectype.PartReturn: "order_case", rectype.PartOrder: "part_no",
	rectype.InspectionResult: "test_no",
}

// duplicateWarning warns if the author appears to have entered the record already.
func (k *preview) duplicateWarning(r *record.Record, v *car) *client.Warning {
	field := referenceFields[r.Type]
	what := r.Body.Get(field)
	if field == "" || what.Kind != jcs.String || r.Body.Get("version").Int > 1 {
		return nil
	}
	same := func(other *record.Record) bool {
		return other.Type == r.Type && other.Author == r.Author && other.Body.Get(field).Str == what.Str && other.UUID != r.UUID
	}
	var before *record.Record
	for _, e := range v.entries {
		if same(e.Record) {
			before = e.Record
		}
	}
	for _, other := range k.earlier {
		if same(other) && other.Vehicle() == r.Vehicle() {
			before = other
		}
	}
	// Claims and part records are in the workshop history.
	if at := slices.IndexFunc(r.Subjects, func(s string) bool { return strings.HasPrefix(s, "workshop/") }); at >= 0 && before == nil {
		if err := fsm.EachRecord(k.view, r.Subjects[at], func(_ verify.Entry, other *record.Record) error {
			if same(other) {
				before = other
			}
			return nil
		}); err != nil {
			return nil // ignore the failure, because the warning is only advisory
		}
	}
	if before == nil {
		return nil
	}
	name := what.Str
	if len(name) == 64 {
		name = name[:12]
	}
	return &client.Warning{Code: "entered_twice", Text: fmt.Sprintf("%s has already entered a %s with the %s %s for this vehicle, dated %s: is this a duplicate?",
		r.Author, strings.TrimSuffix(r.Type, "/1"), strings.ReplaceAll(field, "_", " "), name, before.EventTime.Format("2006-01-02"))}
}
