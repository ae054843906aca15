package importer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

const (
	readingColumns = "event_time=Date,value=Odo,unit=km"
	orderColumns   = readingColumns + ",order_no=Order,work_type=Work,cost=Cost,currency=EUR,service_type=repair,pay=customer"
	orderHeader    = "Order,Date,Odo,Work,Cost\n"
)

// outcome describes each row of a file for one vehicle, or gives the code of the error that rejects the file.
func outcome(t *testing.T, mapping, file string, confirm ...string) string {
	t.Helper()
	o := options(t, one())
	o.Confirm = confirm
	if strings.Contains(file, "UK1") {
		o.Vehicles = map[string]record.VIN{"UK1": scenic}
	}
	var err error
	if o.Mapping, err = ParseMapping(mapping); err != nil && mapping != "" {
		t.Fatal(err)
	}
	r, err := NewReader(strings.NewReader(file), o)
	if err != nil {
		return "file: " + fault.Code(err)
	}
	var parts []string
	for row, err := range r.All() {
		switch d := row.Draft; {
		case err != nil:
			t.Fatal(err)
		case row.Err != nil:
			parts = append(parts, fault.Code(row.Err))
		case d.Order == nil:
			parts = append(parts, fmt.Sprintf("%s=%d%s", strings.TrimSuffix(d.EventTime, "T00:00:00Z"), d.Value, d.Unit))
		default:
			for _, line := range d.Order.Lines() {
				parts = append(parts, line.WorkType+"="+strings.TrimSuffix(line.Cost, " EUR"))
			}
		}
	}
	for line := range r.Skipped() {
		parts = append(parts, fmt.Sprint("skipped:", line))
	}
	return strings.Join(parts, " ")
}

func TestReadingExports(t *testing.T) {
	t.Parallel()
	const good = "2024-03-14=30100KMT"
	for _, c := range []struct{ name, mapping, file, want string }{
		{"unquoted comma", readingColumns, "Date,Odo,Speed,Note\n2024-03-14,30,100,52,\n", "import_row"},
		{"unquoted comma, last cell omitted", readingColumns, "Date,Odo,Note\n2024-03-14,30,100\n", "import_row"},
		{"unquoted comma to the left", readingColumns, "Date,Litres,Odo,Note\n2024-03-14,41,25,30100,\n", "import_row"},
		{"unquoted comma in text", readingColumns,
			"Date,Place,Trip,Odo,Note\n2024-03-14,Lyon,500,30100,\n2024-03-15,Lyon, Nord,510,30610,\n", good + " import_row"},
		{"trailing delimiter", readingColumns, "Date,Odo,Speed\n2024-03-14,30100,52,\n", good},
		{"trailing delimiter after small numbers", readingColumns, "Date,Litres,Trip,Odo\n2024-03-14,41,520,30100,\n", good},
		{"new car", readingColumns, "Date,Odo,Trip\n2024-03-14,450,120\n", "2024-03-14=450KMT"},
		{"dropped zeros", readingColumns, "Date,Odo\n2024-03-14,30.1\n2024-04-14,31.652\n", "import_value import_value"},
		{"miles in the header", "event_time=Date,value=Odo (mi),unit=km", "Date,Odo (mi)\n", "file: import_mapping"},
		{"metres in the header", "event_time=Date,value=odoMeters,unit=km", "Date,odoMeters\n", "file: import_mapping"},
		{"miles in a row of units", readingColumns, "Date,Odo\n,miles\n2024-03-14,30100\n", "file: import_mapping"},
		{"miles in another column", readingColumns,
			"Unit,Date,Odo\nkm,2024-03-14,30100\nmi,2024-03-15,18800\n", good + " import_word"},
		{"second table", readingColumns,
			"Date,Odo\n2024-03-14,30100\nDate,Odo (mi)\n2024-03-15,18800\n", good + " import_row import_row"},
		{"two cars", readingColumns, "Date,Odo,Veículo\n2024-03-14,30100,A\n2024-03-15,30200,B\n", "file: import_vehicle"},
		{"two cars under headings", readingColumns, "Date,Odo\n2024-03-14,30100\nVehicle: Van\n", "file: import_vehicle"},
		{"one plate", readingColumns, "Date,Odo,Plate\n2024-03-14,30100,AB-123\n2024-03-14,30100,ab 123\n", good + " " + good},
		{"another VIN", readingColumns, "Date,Odo,Ref\n2024-03-14,30100," + string(tundra) + "\n", "import_vehicle"},
		{"report layout", readingColumns,
			"Date,Odo,Station\nDate,Odo,Station\n2024-03-14,30100,Total\nTotal 2024,30100\n", good + " skipped:2 skipped:4"},
		{"sleeping car", readingColumns + ",source=telematics",
			"Date,Odo\n2024-03-13,\n2024-03-13,NULL\n2024-03-14,30100.48\n", good + " skipped:2 skipped:3"},
		{"wrong date order given", readingColumns + ",dates=dmy",
			"Date,Odo\n03/04/2024,30000\n03/14/2024,30100\n", "import_time import_time"},
		{"date order from the mileage", readingColumns,
			"Date,Odo\n11/01/2024,100\n02/02/2024,200\n01/03/2024,300\n", "2024-01-11=100KMT 2024-02-02=200KMT 2024-03-01=300KMT"},
		{"UTC in the header", "event_time=Time (UTC),value=Odo,unit=km",
			"Time (UTC),Odo\n2024-07-14 10:00,30100\n", "2024-07-14T10:00:00Z=30100KMT"},
		{"Unix time", "event_time=timestamp,value=Odo,unit=km", "timestamp,Odo\n1710374400000,30100\n", good},
		{"bracketed header", "event_time=[Date],value=[Odo],unit=km", "[Date],[Odo]\n2024-03-14,30100\n", good},
		{"Fuelio", "", "## Log\nDate,Odo (km),Full\n2024-03-14,30100.0,1\n", good},
		{"DVSA vehicle without a plate", "", `{"registration":null,"motTests":[]}{"registration":"UK1","motTests":[` +
			`{"completedDate":"2024-03-14","odometerValue":"30100","odometerUnit":"KM","odometerResultType":"READ"}]}`, good},
		{"truncated DVSA list", "", `[{"registration":"UK1","motTests":[]}`, "file: import_header"},
	} {
		if got := outcome(t, c.mapping, c.file); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestConfirmOverridesSignals(t *testing.T) {
	t.Parallel()
	const file = "Date,Odo,Note,Car,Unit\n2024-03-14,30,100,A,mi\n2024-03-15,40,100,B,mi\n"
	got := outcome(t, readingColumns, file, confirmColumns, confirmUnit, confirmVehicle)
	if want := "2024-03-14=30KMT 2024-03-15=40KMT"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOrderExports(t *testing.T) {
	t.Parallel()
	const first = orderHeader + "A7,2024-04-15,61200,Brakes,300\n"
	for _, c := range []struct{ name, file, want string }{
		{"subtotal", first + ",,,Wipers,40\n,,,Sub-total:,340\n", "brakes=300.00 wipers=40.00 skipped:4"},
		{"dated total", first + "A7,2024-04-15,61200,Total for order A7,300\n", "brakes=300.00 skipped:3"},
		{"spreadsheet subtotal", first + "A7 Total,,,,300\nGesamt,,,,300\n", "brakes=300.00 skipped:3 skipped:4"},
		{"brand of oil", first + ",,,Total Quartz,40\n", "brakes=300.00 total_quartz=40.00"},
		{"continuation with a date", first + ",2024-04-15,,Wipers,40\n", "brakes=300.00 wipers=40.00"},
		{"page break", first + "Page 1\n" + orderHeader + ",,,Oil,40\n", "import_row brakes=300.00 oil=40.00 skipped:4"},
		{"short continuation", first + ",,,Wipers\n", "import_order import_row"},
		{"bad date in one line", first + "A7,2024-04-51,61200,Oil,40\n", "import_order import_time"},
		{"malformed first line", first + "A8,2024-05-15,62000,\"Oil,9\n,,,Filter,5\n", "brakes=300.00 import_row import_order"},
		{"damaged order number", orderHeader + "2.02E+11,2024-04-15,61200,Oil,9\n", "import_order"},
		{"leading digit", first + ",,,30K service,9\n", "brakes=300.00 work_30k_service=9.00"},
		{"long description", first + ",,,\"Engine oil, oil filter, tyre rotation, wipers\",9\n",
			"brakes=300.00 engine_oil_oil_filter_tyr_390f43=9.00"},
		{"unquoted decimal comma", "Order,Date,Odo,Work,Cost,X\n1,2024-04-15,61200,Oil,48,50,\n", "import_row"},
		{"other currency", "Order,Date,Odo,Work,Cost,Currency\n1,2024-04-15,61200,Oil,48,CHF\n", "import_order"},
		{"cancelled", "Order,Date,Odo,Work,Cost,Status\n1,2024-04-15,61200,Oil,48,Void\n,,,Filter,5,\n", "skipped:2 skipped:3"},
	} {
		if got := outcome(t, orderColumns, c.file); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestCostNotations(t *testing.T) {
	t.Parallel()
	for want, cells := range map[string][]string{
		"oil=1310.50":  {"1.310,50 €", "€1,310.50", "EUR 1'310.50", "1\u202f310,5\u00a0eur"},
		"oil=-75.00":   {"(€75.00)", "€ (75.00)", "-€75", "€-75", "75,00-", "−75,00 €", "75.00 CR"},
		"oil=48.00":    {"48,-", "€ 48.–"},
		"oil=0.50":     {"€.50"},
		"oil=":         {"€ -"},
		"import_order": {"$48.00", "48 CHF", "48%", "1.5k", "about 48", "40-50", "--48", "(48", "€1.310"},
	} {
		for _, cell := range cells {
			if got := outcome(t, orderColumns, orderHeader+`1,2024-04-15,61200,Oil,"`+cell+"\"\n"); got != want {
				t.Errorf("%q: got %q, want %q", cell, got, want)
			}
		}
	}
}

func TestTimeNotations(t *testing.T) {
	t.Parallel()
	for want, cells := range map[string][]string{
		"2024-03-14=500KMT": {"14. 3. 2024", "2024. 03. 14.", "2024年3月14日", "Thursday, 14 March 2024", "Do. 14.03.2024"},
		"2024-07-14T10:15:00Z=500KMT": {
			"2024-07-14 10:15:00 UTC", "Sun, 14 Jul 2024 10:15:00 GMT", "20240714T101500Z", "Sun Jul 14 10:15:00 UTC 2024",
			"2024-07-14 10:15:00 +0000 UTC",
		},
		"2024-07-14T10:15:00+01:00=500KMT": {
			"14/07/2024 à 10h15", "14.07.2024 10.15 Uhr", "2024-07-14 10:15 BST", "2024-07-14 10:15 GMT+1",
			"Sun Jul 14 2024 10:15:00 GMT+0100 (British Summer Time)", "July 14, 2024 at 10:15\u202fAM", "2024:07:14 10:15:00",
		},
		"import_time": {"2024-07-14 10:15 CST", "1403241015"},
	} {
		for _, cell := range cells {
			if got := outcome(t, readingColumns, "Date;Odo\n"+cell+";500\n"); got != want {
				t.Errorf("%q: got %q, want %q", cell, got, want)
			}
		}
	}
}
