package importrun

import (
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

const (
	readings = "event_time,value,unit\n"
	orders   = "order_no,event_time,value,work_type,cost\n"
	dealer   = "dealer.example/lyon"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fixture imports files about one vehicle into a running cluster.
type fixture struct {
	t       *testing.T
	cluster *embed.Cluster
	vin     record.VIN
	dir     string
}

// step is the import of one file.
type step struct {
	// want lists the status of each row. It also gives the reason code of any row that is neither new nor present.
	file, want string
	member     string
	confirm    string
	name       string // file name; a different one has its own journal and openings
}

func (f *fixture) options(s step) Options {
	t, member := f.t, cmp.Or(s.member, dealer)
	path := filepath.Join(f.dir, cmp.Or(s.name, filepath.Base(member)))
	o := Options{Path: path, PlanPath: path + ".plan", Confirm: strings.Fields(s.confirm), Now: time.Now}
	genesis, err := cluster.ReadFounding(f.cluster.Cluster.FoundingPath())
	must(t, err)
	key, err := f.cluster.Signer(member)
	must(t, err)
	o.Author = importplan.Author{Member: member, Origin: genesis.Origin, Key: key}
	o.Client, err = f.cluster.Client(cmp.Or(f.cluster.Leader(), "lyon"), member)
	must(t, err)
	t.Cleanup(o.Client.Close)
	read := importer.Options{Author: member, Zone: time.UTC, Vehicles: map[string]record.VIN{"": f.vin}}
	if strings.HasPrefix(s.file, orders) {
		read.Mapping, err = importer.ParseMapping("order_no=order_no,unit=km,currency=EUR,service_type=repair,pay=customer")
		must(t, err)
	}
	o.Reader, err = importer.NewReader(strings.NewReader(s.file), read)
	must(t, err)
	return o
}

// run imports a file and returns the rows of its plan.
func (f *fixture) run(s step, dryRun bool) (Result, [][]string) {
	o := f.options(s)
	o.DryRun = dryRun
	result, err := Run(f.t.Context(), o, f.t.Output(), f.t.Output())
	must(f.t, err)
	data, err := os.ReadFile(o.PlanPath)
	must(f.t, err)
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	must(f.t, err)
	return result, rows[1:]
}

// logged describes the member's readings and order lines on the log, in log order.
func (f *fixture) logged(s step) (all []string) {
	node := f.options(s).Client
	answer, err := node.Own(f.t.Context(), string(f.vin))
	must(f.t, err)
	costs, values := map[string]string{}, map[string]int64{}
	openings, _ := node.Openings(f.t.Context(), "vehicle/"+string(f.vin), importer.CostField) // refused if there are none
	for _, o := range openings {
		costs[o.Commitment] = o.Value
	}
	for _, r := range answer.Records {
		body, err := jcs.Read(r.Body)
		must(f.t, err)
		if values[r.LeafHash] = body.Get("value").Int; body.Get("purpose").Str == "periodic" {
			all = append(all, fmt.Sprintf("%s %d  ", r.EventTime, values[r.LeafHash]))
		}
		for _, l := range body.Get("lines").List {
			all = append(all, fmt.Sprintf("%s %d %s %s",
				r.EventTime, values[body.Get("reading_in").Str], l.Get("work_type").Str, costs[l.Get("cost").Str]))
		}
	}
	return all
}

// check verifies that a dry run and the import have the same plan, and that the log gains exactly the planned rows.
func (f *fixture) check(s step) {
	want := f.logged(s)
	predicted, plan := f.run(s, true)
	actual, executed := f.run(s, false)
	if predicted != actual || !slices.EqualFunc(plan, executed, slices.Equal) {
		f.t.Fatalf("dry run: %+v %q\nimport: %+v %q", predicted, plan, actual, executed)
	}
	var statuses []string
	for _, row := range plan {
		status := row[1]
		if status == "new" || status == "suspicious" {
			want = append(want, strings.Join([]string{row[3], row[4], row[7], row[8]}, " "))
		}
		if status != "new" && status != "present" && status != "changed" {
			status += ":" + row[9]
		}
		statuses = append(statuses, status)
	}
	if got := strings.Join(slices.Compact(statuses), " "); got != s.want {
		f.t.Errorf("%.200q: plan %q, want %q", s.file, got, s.want)
	}
	if got := f.logged(s); !slices.Equal(got, want) {
		f.t.Errorf("the log has %q, want %q", got, want)
	}
}

const brakes = orders + "061,2024-04-15,61200,Brakes,300\n"

// In the expected plans, consecutive rows with the same status are listed once.
var scenarios = map[string][]step{
	"saved again": {
		{file: readings + "2024-03-14 08:12:47,30100,km\n", want: "new"},
		{file: readings + "14/03/2024 08:12,30100,km\n21/05/2024 09:00,33020,km\n", want: "present new"},
		{file: readings + "14/03/2024,30100,km\n2024-05-21T09:00+02:00,33020,km\n", want: "present"},
	},
	"changed reading": {
		{file: readings + "2024-03-04,30100,km\n", want: "new"},
		{file: readings + "2024-03-04,30010,km\n", want: "changed"},
		{file: readings + "2024-03-04,30100,mi\n", want: "changed"},
		{file: readings + "2024-04-03,30100,km\n", want: "changed"},
		{file: readings + "2024-03-04,30140,km\n2024-03-04,30100,km\n", want: "new present"},
		{file: readings + "2024-03-04,30100,km\n2024-03-14,30140,km\n", want: "present suspicious:date_changed"},
	},
	"dates": {{
		file: readings + "1970-01-01 01:00,31000,km\n1900-01-01,31000,km\n2000-01-01,31000,km\n" +
			"2024-01-15,30100,km\n2924-01-15,32000,km\n",
		want: "rejected:import_time new rejected:future",
	}},
	"contradictions in the file": {{
		file: readings + "2024-01-15 10:00,100,km\n2024-01-15 10:00,100,km\n2024-02-15 10:00,200,km\n2024-02-15 10:00,900,km\n",
		want: "new skipped:duplicate rejected:import_changed",
	}},
	"decrease against own records": {
		{file: readings + "2024-01-15,60000,km\n2024-02-15,61000,km\n", want: "new"},
		{file: readings + "2024-03-15,32000,km\n", want: "suspicious:drop"},
	},
	"decrease against another member": {
		{file: readings + "2024-01-15,60000,km\n", want: "new", member: "dealer.example/turin"},
		{file: readings + "2023-01-15,50000,km\n2024-03-15,32000,km\n", want: "new suspicious:drop"},
	},
	"changed order": {
		{file: brakes, want: "new"},
		{file: orders + "61,15/04/2024,61200,Brakes,300.00\n", want: "present"},
		{file: orders + "061,2024-04-15,61200,Brakes,30\n", want: "changed"},
		{file: orders + "061,2024-04-15,61200,Brakes,30\n", want: "changed", name: "without openings"},
		{file: orders + "061,2024-04-15,61200,Brakes,30\n", want: "skipped:import_changed", confirm: "keep_logged"},
		{file: orders + "061,2024-04-15,62100,Brakes,300\n", want: "changed"},
		{file: orders + "061,2024-04-16,61200,Brakes,300\n", want: "changed"},
		{file: orders + "061,2024-04-15,61200,Brake pads,300\n", want: "changed"},
		{file: orders + "061,2024-04-15,61200,Brakes,20\n,,,Brakes,300\n", want: "new present"},
	},
	"orders that share a reading": {{
		file: brakes + ",,,Subtotal,300\n62,2024-04-15,61200,Oil,40\n,,,Filter,10\n,,,Yhteensa,50\n",
		want: "new skipped:no_data suspicious:possible_total",
	}},
	"order with two dates": {{file: brakes + "061,2024-04-16,61200,Oil,40\n", want: "rejected:import_changed"}},
	"member may not write": {{file: brakes, want: "rejected:not_allowed", member: "insurer.example/mutual"}},
}

func TestPlanEqualsOutcome(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
	defer cancel()
	c, err := embed.Start(ctx, embed.Config{Dir: t.TempDir(), Timeout: "3s"})
	must(t, err)
	t.Cleanup(c.Stop)
	vehicles := 0
	run := func(name string, test func(*fixture)) {
		vehicles++
		t.Run(name, func(t *testing.T) {
			test(&fixture{t, c, record.VIN(fmt.Sprintf("VF1AAAA%010d", vehicles)), t.TempDir()})
		})
	}
	for name, steps := range scenarios {
		run(name, func(f *fixture) {
			for _, s := range steps {
				f.check(s)
			}
		})
	}
	run("edited after an interruption", testEditedAfterInterruption)
	run("strict", testStrict)
	run("history share", testHistoryShare)
}

// A journalled record that never reached the log is submitted only if it still matches the file.
func testEditedAfterInterruption(f *fixture) {
	const unchanged = "62,2024-05-15,62000,Oil,40\n"
	ctx, cancel := context.WithCancel(f.t.Context())
	defer cancel()
	o := f.options(step{file: brakes + unchanged})
	o.Progress = func(int, int) { cancel() }
	if _, err := Run(ctx, o, f.t.Output(), f.t.Output()); fault.Code(err) != "interrupted" {
		f.t.Fatalf("got %v, want an interruption", err)
	}
	f.check(step{file: strings.Replace(brakes, ",300", ",30", 1) + unchanged, want: "new"})
	j, err := openJournal(o.Path+".journal", o.Author)
	must(f.t, err)
	defer j.close()
	if j.file.Len() != 5 {
		f.t.Errorf("the journal has %d notes, want two readings, two visits and one revision", j.file.Len())
	}
}

func testStrict(f *fixture) {
	s := step{file: readings + "2024-01-15,60000,km\n2024-03-15,32000,km\n"}
	o := f.options(s)
	o.Strict = true
	if _, err := Run(f.t.Context(), o, f.t.Output(), f.t.Output()); fault.Code(err) != "import_strict" || f.logged(s) != nil {
		f.t.Errorf("got %v with %q on the log", err, f.logged(s))
	}
}

func testHistoryShare(f *fixture) {
	if testing.Short() {
		f.t.Skip("fills a history")
	}
	file := "event_time,value,unit,source\n"
	for day := range 1100 {
		at := time.Date(2020, 1, 1+day, 8, 0, 0, 0, time.UTC)
		file += fmt.Sprintf("%s,%d,km,telematics\n", record.FormatTime(at), 10_000+40*day)
	}
	f.check(step{file: file, want: "new rejected:history_share"})
	f.check(step{file: file, want: "present rejected:history_share"})
}
