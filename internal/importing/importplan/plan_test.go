package importplan

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify"
)

const (
	member     = "dealer.example/lyon"
	vin        = "VF1SAMPLE9E000001"
	readingMap = "event_time=Date,value=Odo,unit=km"
	fleetMap   = readingMap + ",vehicle=VIN"
	orderMap   = readingMap + ",order_no=Order,work_type=Work,cost=Cost,currency=EUR,service_type=repair,pay=customer"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testdata(t *testing.T, name string) string {
	data, err := os.ReadFile("testdata/" + name)
	must(t, err)
	return string(data)
}

func build(t testing.TB, log Log, mapping, file string) *Plan {
	t.Helper()
	o := importer.Options{Author: member}
	var err error
	o.Zone, err = importer.ParseZone("Europe/Paris")
	must(t, err)
	o.Mapping, err = importer.ParseMapping(mapping)
	must(t, err)
	if mapping != fleetMap {
		o.Vehicles = map[string]record.VIN{"": vin}
	}
	rows, err := importer.NewReader(strings.NewReader(file), o)
	must(t, err)
	now := func() time.Time { return time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC) }
	plan, err := Build(t.Context(), rows, Config{Log: log, Author: Author{Member: member}, Now: now})
	must(t, err)
	return plan
}

// storedLog serves fixed records. A plan without a key never calls Check.
type storedLog struct {
	Log
	records  []client.OwnRecord
	openings []record.Opening
}

func (l *storedLog) Own(_ context.Context, vehicles ...string) (*client.OwnAnswer, error) {
	return &client.OwnAnswer{Vehicles: len(vehicles), Records: l.records, Shared: []string{}}, nil
}

func (l *storedLog) Openings(context.Context, string, string) ([]record.Opening, error) {
	return l.openings, nil
}

func TestReleasedImportsArePresent(t *testing.T) {
	for _, release := range []string{"3c9b056", "d7973f3"} {
		openings, err := attachment.ReadOpenings("testdata/" + release + ".opening")
		must(t, err)
		log := &storedLog{openings: openings}
		for _, line := range slices.Collect(strings.Lines(testdata(t, release+".journal")))[1:] {
			var stored struct{ Note string }
			must(t, json.Unmarshal([]byte(line), &stored))
			r, err := record.Open([]byte(stored.Note))
			must(t, err)
			log.records = append(log.records, client.OwnRecord{
				Vehicle: vin, LeafHash: verify.Hex(r.Hash), ID: r.ID, Type: r.Type,
				EventTime: record.FormatTime(r.EventTime), Body: r.Body.Bytes(),
			})
		}
		orders := testdata(t, "orders.csv")
		for _, c := range []struct {
			mapping, file string
			want          Counts
		}{
			{readingMap, testdata(t, "readings.csv"), Counts{Present: 5}},
			{orderMap, orders, Counts{Present: 4}},
			{orderMap, strings.Replace(orders, "99.00", "9.90", 1), Counts{Present: 3, Changed: 1}},
		} {
			if got := build(t, log, c.mapping, c.file).Counts; got != c.want {
				t.Errorf("%s, %q: counts %v, want %v", release, c.file, got, c.want)
			}
		}
	}
}

// fleetFile returns monthly readings in date order, so that the rows of one vehicle are far apart.
func fleetFile(vehicles, months int) string {
	file := []byte("VIN,Date,Odo\n")
	for month := 1; month <= months; month++ {
		for i := range vehicles {
			file = fmt.Appendf(file, "VF1AAAA%010d,2024-%02d-15,%d\n", i, month, 60_000+1500*month)
		}
	}
	return string(file)
}

func TestDecreaseIsFoundInALargeFleet(t *testing.T) {
	plan := build(t, nil, fleetMap, fleetFile(2000, 3)+"VF1AAAA0000001500,2024-04-15,31500\n")
	found := slices.Collect(plan.Entries(0, Suspicious))
	if plan.Counts[New] != 6000 || len(found) != 1 || found[0].Lines[0] != 6002 || found[0].Reason.Code != "drop" {
		t.Errorf("counts %v, suspicious %+v", plan.Counts, found)
	}
}

// The verdict can worsen without a decrease, here through an odometer that stops.
func TestWorseVerdictIsReported(t *testing.T) {
	log := &storedLog{}
	for i := range 8 {
		at := time.Date(2020, time.Month(1+6*i), 15, 10, 0, 0, 0, time.UTC)
		r := importer.Reading{
			Result: "read", Precision: "exact", Purpose: "service_in", Source: "visual", Unit: "KMT", Value: int64(100 + 7000*i),
		}
		log.records = append(log.records, client.OwnRecord{
			Vehicle: vin, Index: uint64(i), LeafHash: fmt.Sprintf("f%063x", i), Type: "odometer.reading/1",
			EventTime: record.FormatTime(at), Precision: "minute", Time: at.UnixMilli(), Body: r.Body().Bytes(),
		})
	}
	for mileage, want := range map[string]string{"69000": "", "49100": WarnVerdictWorse} {
		e := slices.Collect(build(t, log, readingMap, "Date,Odo\n2024-12-30,"+mileage+"\n").Entries(0))[0]
		if e.Reason.Code != want {
			t.Errorf("%s km: %+v, want the code %q", mileage, e.Reason, want)
		}
	}
}

func TestPreview(t *testing.T) {
	const file = "Order,Date,Odo,Work,Cost\n=1+1,2024-04-15,61200,Brakes,300\n,,,Core,-75\n,,,Total,225\n2,2024-05-15,,Oil,9\n"
	plan := build(t, nil, orderMap, file)
	var out strings.Builder
	must(t, plan.WriteCSV(&out))
	if diff := cmp.Diff(testdata(t, "plan.csv"), out.String()); diff != "" {
		t.Error(diff)
	}
	page := slices.Collect(plan.Entries(4))
	if len(page) != 1 || page[0].Status != Rejected {
		t.Fatalf("entries after line 4: %+v", page)
	}
	if _, err := plan.NewSigner(nil).Sign(page[0]); err == nil || !strings.Contains(err.Error(), "rejected") {
		t.Errorf("signing a rejected row: %v", err)
	}
	if plan.Digest() != build(t, nil, orderMap, file).Digest() {
		t.Error("the same file has two digests")
	}
	if plan.Digest() == build(t, nil, orderMap, strings.Replace(file, "-75", "-57", 1)).Digest() {
		t.Error("a changed cost does not change the digest")
	}
}

// An uploaded table must not be able to attach files of the server.
func TestAttachmentsNeedADirectory(t *testing.T) {
	plan := build(t, nil, readingMap+",attach=File", "Date,Odo,File\n2024-04-15,61200,testdata/plan.csv\n")
	if plan.Counts != (Counts{Rejected: 1}) {
		t.Errorf("counts %v", plan.Counts)
	}
}

// fill gives every field a distinct value, so that the test fails when a new field is not packed.
func fill(v reflect.Value, next *int64) {
	switch *next++; v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), next)
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), next)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), next)
	case reflect.String:
		v.SetString(record.FormatUUID(record.UUIDv7(*next, [16]byte{})))
	case reflect.Uint8:
		v.SetUint(uint64(Changed))
	default:
		v.SetInt(-*next)
	}
}

func TestPackingKeepsEveryField(t *testing.T) {
	var e Entry
	fill(reflect.ValueOf(&e).Elem(), new(int64))
	for _, used := range []int{0, maxDictionaryWords} {
		p := &Plan{vehicles: []record.VIN{e.Draft.VIN}, dictionary: dictionary{map[string]int{}, make([]string, used)}}
		if diff := cmp.Diff(e, p.load(p.add(e, 0))); diff != "" {
			t.Error(diff)
		}
	}
}

func TestLimitsMatchTheNode(t *testing.T) {
	got := []int64{int64(maxAhead), shareFrom, shareBurst, shareEach}
	if want := []int64{int64(api.MaxAhead), fsm.ShareFrom, fsm.ShareBurst, fsm.ShareEach}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// BenchmarkScaling reports the time per row of a large plan relative to a small one. Linear time gives about 1.
func BenchmarkScaling(b *testing.B) {
	perRow := func(rows int) float64 {
		file := fleetFile(rows/10, 10)
		start := time.Now()
		build(b, nil, fleetMap, file)
		return float64(time.Since(start)) / float64(rows)
	}
	for b.Loop() {
		small := perRow(100_000)
		b.ReportMetric(small, "ns/row")
		b.ReportMetric(perRow(1_000_000)/small, "large/small")
	}
}
