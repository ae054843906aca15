package fleet

import (
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

func entry(t *testing.T, typ, id, at, body string) judge.Entry {
	t.Helper()
	when, err := record.ParseTime(at)
	if err != nil {
		t.Fatal(err)
	}
	v, err := jcs.Read([]byte(body))
	if err != nil {
		t.Fatal(err)
	}
	return judge.Entry{Hash: id, Record: &record.Record{Author: "dealer.example/lyon", ID: id, Type: typ, Body: v, EventTime: when, Precision: "minute"}}
}

func vehicle(label string, es ...judge.Entry) Vehicle {
	j := judge.Judge(&judge.History{Entries: es}, judge.ParamsOf(nil), 1_800_000_000_000)
	return Vehicle{Label: label, VIN: "VF1FLEET00000000" + label, Entries: es, Judged: j,
		Answers: answers.Of(&answers.Input{Entries: es, Judgement: j, AsOf: 1_800_000_000_000})}
}

// Costs come from openings and are totalled per currency. Overlapping orders count once towards downtime, and each
// part counts towards its component group.
func TestSums(t *testing.T) {
	t.Parallel()
	var openings []record.Opening
	cost := func(id, value string) string {
		o := record.NewOpening(record.CommitmentKey{1}, id, "cost", value)
		openings = append(openings, o)
		return o.Commitment
	}
	a := vehicle("1",
		entry(t, "vehicle.created/1", "0", "2020-01-01T00:00:00Z", `{"make":"Nissan","model":"Leaf"}`),
		entry(t, "odometer.reading/1", "r", "2024-03-01T08:00:00Z", `{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"SMI","value":1000}`),
		entry(t, "service.visit/1", "v1", "2024-03-02T08:00:00Z", `{"opened_at":"2024-03-01T08:00:00Z","service_type":"repair","lines":[`+
			`{"cost":"`+cost("v1", "10.50 EUR")+`","hours_100":150,"pay":"customer","work_type":"brakes","parts":[{"no":"41060-A","quantity_100":100},{"no":"41060-B","quantity_100":100}]},`+
			`{"cost":"`+cost("v1", "-0.75 EUR")+`","pay":"customer","work_type":"brakes"}]}`),
		entry(t, "service.visit/1", "v2", "2024-03-02T20:00:00Z", `{"opened_at":"2024-03-01T20:00:00+01:00","service_type":"maintenance","next_service":{"date":"2025-03-02","km":9000},"lines":[`+
			`{"cost":"`+cost("v2", "99.00 USD")+`","pay":"customer","work_type":"oil"}]}`))
	b := vehicle("2",
		entry(t, "service.visit/1", "v3", "2025-01-05T08:00:00Z", `{"service_type":"tyres","lines":[{"cost":"`+cost("other", "5.00 EUR")+`","pay":"customer","work_type":"tyres"}]}`),
		entry(t, "service.visit/1", "v4", "2023-12-31T23:00:00Z", `{"service_type":"repair","lines":[{"pay":"customer","work_type":"brakes"}]}`))
	c := Vehicle{Label: "3", VIN: "VF1FLEET000000003", Refused: "no_access"}
	a.Cases = []cases.Status{{Kind: "recall", Open: true, Campaign: "campaign/26V-014", Opened: 1_700_000_000_000, Words: "open", Clocks: []cases.ClockStatus{{Overdue: 5}}},
		{Kind: "recall", Campaign: "campaign/25V-001"}, {Kind: "dispute", Open: true}, {Kind: "warranty", Open: true, Clocks: []cases.ClockStatus{{Overdue: 5, Met: 6}}}}
	forged := record.NewOpening(record.CommitmentKey{2}, "v3", "cost", "1.00 EUR")
	forged.Value = "2.00 EUR"
	all := []Vehicle{a, b, c}
	r := Of(all, OpenCosts("cost", append(openings, forged)), Options{AsOf: "2027-01-15"})
	if got := fmt.Sprintf("%d %d %d %s %d %d %d", r.Total.Visits, r.Total.Lines, r.Total.Hours100, r.Total.Cost.Text(), r.Total.Unopened, r.Down, r.Refused); got != "4 5 150 9.75 EUR + 99.00 USD 1 129600 1" {
		t.Errorf("total: %s", got)
	}
	groups := func(rows []GroupRow) (out []string) {
		for _, g := range rows {
			out = append(out, fmt.Sprint(g.Group, ": ", g.Repairs, " repairs, ", g.Vehicles, " vehicles, ", g.Visits, " visits, ", g.Lines, " lines, ", g.Cost.Text()))
		}
		return out
	}
	for name, test := range map[string]struct{ got, want []string }{
		"work": {groups(r.Work), []string{"brakes: 3 repairs, 2 vehicles, 2 visits, 3 lines, 9.75 EUR", "tyres: 1 repairs, 1 vehicles, 1 visits, 1 lines, ",
			"oil: 0 repairs, 1 vehicles, 1 visits, 1 lines, 99.00 USD"}},
		"parts":  {groups(r.Parts), []string{"41060: 1 repairs, 1 vehicles, 1 visits, 1 lines, 10.50 EUR"}},
		"models": {groups(r.Models), []string{"Nissan Leaf: 2 repairs, 1 vehicles, 2 visits, 3 lines, 9.75 EUR + 99.00 USD", "not shown: 2 repairs, 1 vehicles, 2 visits, 2 lines, "}},
		"years": {groups(r.Years), []string{"2023: 1 repairs, 1 vehicles, 1 visits, 1 lines, ", "2024: 2 repairs, 1 vehicles, 2 visits, 3 lines, 9.75 EUR + 99.00 USD",
			"2025: 1 repairs, 1 vehicles, 1 visits, 1 lines, "}},
	} {
		if !slices.Equal(test.got, test.want) {
			t.Errorf("%s: %q", name, test.got)
		}
	}
	v := r.Vehicles[0]
	if v.Make != "Nissan" || *v.KM != 1609 || v.Read != "2024-03-01" || v.DownSeconds != 36*3600 || v.NextDay != "2025-03-02" || *v.NextKM != 9000 || !v.Overdue {
		t.Errorf("%+v", v)
	}
	if len(r.Due) != 1 || !r.Due[0].Overdue || r.Due[0].Label != "1" {
		t.Errorf("%+v", r.Due)
	}
	if len(r.Recalls) != 1 || r.Recalls[0].Campaign != "26V-014" || !r.Recalls[0].Overdue || r.Recalls[0].Since != "2023-11-14" || len(r.Claims) != 1 || r.Claims[0].Overdue {
		t.Errorf("%+v %+v", r.Recalls, r.Claims)
	}
	// A period includes its first and last days.
	for _, test := range []struct {
		o    Options
		want int
	}{{Options{From: "2024-03-02"}, 4}, {Options{From: "2024-03-03"}, 1}, {Options{To: "2024-03-02"}, 4}, {Options{To: "2024-03-01"}, 1}, {Options{From: "2023-12-31", To: "2023-12-31"}, 1}} {
		if got := Of(all, nil, test.o).Total.Lines; got != test.want {
			t.Errorf("%+v: %d lines, want %d", test.o, got, test.want)
		}
	}
}

// Each interval of a plan has its own row.
func TestDueByPlan(t *testing.T) {
	t.Parallel()
	v := vehicle("1", entry(t, "service.visit/1", "v", "2024-03-02T08:00:00Z", `{"service_type":"repair","lines":[{"pay":"customer","work_type":"x"}]}`))
	km := int64(30_000)
	v.Answers.AsOf = "2025-01-02"
	v.Answers.Plans = []answers.Plan{{Plan: "p", Intervals: []answers.Interval{
		{Operations: []string{"OIL"}, Services: []answers.Service{{Outcome: answers.Met}, {Outcome: answers.Overdue, DueDay: "2025-01-01", DueKM: &km}}},
		{Operations: []string{"BELT"}, Services: []answers.Service{{Outcome: answers.Ahead, DueDay: "2025-06-01"}}},
		{Operations: []string{"PUMP"}, ToleranceDays: 60, Services: []answers.Service{{Outcome: answers.Due, DueDay: "2024-12-01"}}},
	}}}
	r := Of([]Vehicle{v}, nil, Options{AsOf: "2025-01-02"})
	var got []string
	for _, d := range r.Due {
		got = append(got, fmt.Sprint(d.What, " ", d.Overdue, " ", d.Day))
	}
	if want := []string{"p, OIL true 2025-01-01", "p, PUMP false 2024-12-01"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if row := r.Vehicles[0]; row.NextDay != "2024-12-01" || *row.NextKM != km || !row.Overdue {
		t.Errorf("%+v", row)
	}
}

// Upcoming work is reported early enough to contact the customer, whether it is due by date, by projected mileage or
// for an inspection.
func TestDueAhead(t *testing.T) {
	t.Parallel()
	km := int64(60_000)
	a, b := vehicle("1"), vehicle("2")
	a.Answers.AsOf, b.Answers.AsOf = "2025-02-01", "2025-02-01"
	a.Answers.Next = &answers.Next{KM: km, Author: "dealer.example/lyon", Outcome: answers.Ahead, Expected: "2025-02-20"}
	a.Answers.Inspection = &answers.Inspection{Until: "2025-02-10"}
	b.Answers.Next = &answers.Next{KM: km, Author: "dealer.example/lyon", Outcome: answers.Overdue}
	b.Answers.Inspection = &answers.Inspection{Until: "2024-12-31", Over: true}
	for ahead, want := range map[int]string{
		0:  "[2 said dealer.example/lyon true 2 inspection true]",
		15: "[2 said dealer.example/lyon true 2 inspection true 1 inspection false]",
		30: "[2 said dealer.example/lyon true 2 inspection true 1 inspection false 1 said dealer.example/lyon false]",
	} {
		var got []string
		for _, d := range Of([]Vehicle{a, b}, nil, Options{AsOf: "2025-02-01", Ahead: ahead}).Due {
			got = append(got, fmt.Sprint(d.Label, " ", d.What, " ", d.Overdue))
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%d days ahead: %q, want %s", ahead, got, want)
		}
	}
	if err := (&Options{Ahead: -1}).Check(); err == nil {
		t.Error("it looks back")
	}
}

// A fault code counts once per scan. Individual work lines are listed on request.
func TestCodesAndLines(t *testing.T) {
	t.Parallel()
	cost := record.NewOpening(record.CommitmentKey{1}, "v", "cost", "10.50 EUR")
	a := vehicle("1", entry(t, "service.visit/1", "v", "2024-03-02T08:00:00Z", `{"order_no":"A-1","service_type":"repair","lines":[`+
		`{"correction":"pads replaced","cost":"`+cost.Commitment+`","hours_100":50,"pay":"customer","parts":[{"no":"41060-A","quantity_100":200}],"work_type":"brakes"},{"pay":"internal","work_type":"wash"}]}`))
	scan := func(id, day, dtcs string) judge.Entry {
		return entry(t, "diagnostic.scan/1", id, day+"T08:00:00Z", `{"dtcs":`+dtcs+`,"source":"workshop","tool":"x"}`)
	}
	a.Workshop = []judge.Entry{scan("s1", "2024-03-02", `[{"code":"P0420","status":"stored"},{"code":"P0420","status":"pending"},{"code":"B1000","status":"stored"}]`), scan("s2", "2024-05-02", `[{"code":"P0420","status":"stored"}]`)}
	b := vehicle("2")
	b.Workshop = []judge.Entry{scan("s3", "2024-04-02", `[{"code":"P0420","status":"stored"}]`)}
	r := Of([]Vehicle{a, b}, OpenCosts("cost", []record.Opening{cost}), Options{AsOf: "2025-01-01", Lines: true})
	if got := fmt.Sprint(r.Codes); got != "[{P0420 2 3 2024-05-02} {B1000 1 1 2024-03-02}]" {
		t.Errorf("codes: %s", got)
	}
	if len(r.Lines) != 2 || r.Lines[0].Cost.Hundredths != 1050 || r.Lines[0].Parts != "41060-A" || r.Lines[0].Done != "pads replaced" || r.Lines[1].Cost != nil || r.Lines[1].Order != "A-1" {
		t.Errorf("lines: %+v", r.Lines)
	}
	if r.Shops[0].Group != "dealer.example/lyon" || r.Shops[0].Lines != 2 {
		t.Errorf("workshops: %+v", r.Shops)
	}
	if Of([]Vehicle{a}, nil, Options{AsOf: "2025-01-01"}).Lines != nil {
		t.Error("lines that nobody asked for")
	}
}

func TestAmounts(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Amount{"567.00 USD": {Hundredths: 56700, Currency: "USD"}, "-0.05 EUR": {Hundredths: -5, Currency: "EUR"}} {
		if a, ok := ParseAmount(text); !ok || a != want || (Money{a.Currency: a.Hundredths}).Text() != text {
			t.Errorf("%s: %+v %v", text, a, ok)
		}
	}
	for _, text := range []string{"", "567 USD", "567.0 USD", "567.00", "567.00 usd", "567.00 USDX", "1e3.00 USD", "5,000.00 USD", " 5.00 USD", "1234567890123.00 USD"} {
		if a, ok := ParseAmount(text); ok {
			t.Errorf("%q is accepted as %+v", text, a)
		}
	}
}

func TestVehicleInWorkshopAccruesDowntime(t *testing.T) {
	t.Parallel()
	v := vehicle("1") // judged at 2027-01-15T08:00:00Z
	v.Workshop = []judge.Entry{
		entry(t, "service.progress/1", "p", "2027-01-12T08:00:00Z", `{"order":"a","state":"awaiting_parts"}`),
	}
	if got := Of([]Vehicle{v}, nil, Options{AsOf: "2027-01-15"}).Down; got != 3*24*3600 {
		t.Errorf("downtime = %d seconds, want three days", got)
	}
}

func TestLineCountsInOnePartGroup(t *testing.T) {
	t.Parallel()
	cost := record.NewOpening(record.CommitmentKey{1}, "v", "cost", "300.00 EUR")
	v := vehicle("1", entry(t, "service.visit/1", "v", "2024-03-02T08:00:00Z", `{"service_type":"repair","lines":[`+
		`{"cost":"`+cost.Commitment+`","parts":[{"no":"41060-A"},{"no":"40206-B"}],"work_type":"brakes"}]}`))
	r := Of([]Vehicle{v}, OpenCosts("cost", []record.Opening{cost}), Options{AsOf: "2025-01-01"})
	if len(r.Parts) != 1 || r.Parts[0].Group != "41060" || r.Parts[0].Cost.Text() != r.Total.Cost.Text() {
		t.Errorf("part groups = %+v, want the whole cost once, under 41060", r.Parts)
	}
}
