package recbody_test

import (
	"reflect"
	"testing"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func parse(t *testing.T, text string) jcs.Value {
	t.Helper()
	body, err := jcs.Read([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return body
}

// example returns the body that the definition of a type gives as its example.
func example(t *testing.T, name string) jcs.Value { return parse(t, record.Lookup(name).Example) }

// An example has every field of its type, so a zero means that the reader and the definition disagree about a field's
// name or kind.
func TestReadersFindEveryFieldInTheDefinitions(t *testing.T) {
	for _, read := range []any{
		recbody.ReadingOf(example(t, rectype.OdometerReading)),
		recbody.VisitOf(example(t, rectype.ServiceVisit)),
		recbody.LinesOf(example(t, rectype.ServiceVisit))[0],
		recbody.LinesOf(example(t, rectype.WarrantyClaim))[0],
	} {
		v := reflect.ValueOf(read)
		for i := range v.NumField() {
			if v.Field(i).IsZero() {
				t.Errorf("%T.%s is zero", read, v.Type().Field(i).Name)
			}
		}
	}
}

func TestReadersAssignEachValueToItsField(t *testing.T) {
	visit, external := example(t, rectype.ServiceVisit), example(t, rectype.EvidenceExternal)
	for _, test := range []struct{ got, want any }{
		{recbody.ReadingIn(rectype.OdometerReading, example(t, rectype.OdometerReading)), recbody.Reading{
			Result: "read", Purpose: "service_in", Source: "visual",
			HasValue: true, Value: 31450, Unit: "KMT", Precision: "exact",
		}},
		{recbody.ReadingIn(rectype.EvidenceExternal, external),
			recbody.Reading{HasValue: true, Value: 21840, Unit: "KMT", Precision: "exact"}},
		{recbody.ReadingIn(rectype.ServiceVisit, visit), recbody.Reading{}},
		{recbody.ReadingOf(parse(t, `{"value":0}`)), recbody.Reading{HasValue: true}},
		{recbody.ReadingOf(parse(t, `{"result":"unreadable"}`)), recbody.Reading{Result: "unreadable"}},
		{recbody.VisitOf(visit), recbody.Visit{
			OrderNo: "A-1001", ServiceType: "maintenance", OpenedAt: "2026-05-04T08:00:00+02:00",
			ReadingIn: visit.Get("reading_in").Str, ReadingOut: visit.Get("reading_out").Str,
			HasNextService: true, NextServiceDate: "2027-05-04", NextServiceKM: 45000,
		}},
		{recbody.VisitOf(jcs.Make()), recbody.Visit{}},
		{recbody.LinesOf(visit), []recbody.Line{{
			WorkType: "brakes", OpCode: "BR-1", Pay: "customer", Complaint: "noise", Cause: "worn", Correction: "replaced",
			Cost: visit.Get("lines").List[0].Get("cost").Str, HasHours: true, Hours100: 150,
			PartNumbers: []string{"41060-3NA0A"},
		}}},
		{recbody.LinesOf(parse(t, `{"lines":[{"hours_100":0},{}]}`)), []recbody.Line{{HasHours: true}, {}}},
	} {
		if !reflect.DeepEqual(test.got, test.want) {
			t.Errorf("got %+v, want %+v", test.got, test.want)
		}
	}
}
