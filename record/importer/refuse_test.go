package importer

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

func TestRefusedRows(t *testing.T) {
	t.Parallel()
	const head = "vehicle,event_time,value,unit\n"
	for row, want := range map[string]string{
		"car,2024-01-02,68160.0,mi":              "",
		"car,2024-01-02,068160,mi":               "",
		"car,2024-01-02,68160.00,Miles":          "",
		"car,2024-01-02,1999999,km":              "",
		"car,2024-01-02,9999999,km":              "",
		"car,2024-01-02,10000000,km":             "import_value: line 2, column \"value\"",
		"car,2024-01-02,00068160,km":             "import_value", // eight digits
		"car,2024-01-02,68160.5,mi":              "",
		"car,2024-01-02,6.8E+04,mi":              "import_value", // digits are lost
		"car,2024-01-02,6.8160E+04,mi":           "",
		"car,2024-01-02,68.160,km":               "import_value", // sixty-eight thousand in Germany
		"car,2024-01-02,\"68,160\",mi":           "import_value",
		"car,2024-01-02,-5,mi":                   "import_value",
		"car,2024-01-02,+5,mi":                   "import_value",
		"car,2024-01-02,6e4,mi":                  "import_value",
		"car,2024-01-02,68160.,mi":               "import_value",
		"car,2024-01-02,.0,mi":                   "import_value",
		"car,2024-01-02,,mi":                     "import_value",
		"car,2024-01-02,68160 mi,mi":             "",
		"car,2024-01-02,68160 km,mi":             "import_value",
		"car,2024-01-02,٦٨,mi":                   "import_value",
		"car,2024-01-02,0,mi":                    "import_value",
		"car,2024-01-02,1.0,mi":                  "import_value",
		"car,2024-01-02,999999,mi":               "import_value",
		"car,2024-01-02,5000,leagues":            "import_word: line 2, column \"unit\"",
		"car,2024-01-02,5000,":                   "import_word",
		"cat,2024-01-02,5000,mi":                 "import_vehicle: line 2, column \"vehicle\"",
		",2024-01-02,5000,mi":                    "import_vehicle",
		"VF1SAMPLE9E00000I,2024-01-02,5000,mi":   "", // the I is read as 1
		"VF1SAMPLE9E00000Q,2024-01-02,5000,mi":   "import_vehicle",
		"VF1SAMPLE9E000001,2024-01-02,5000,mi":   "",
		"car,2024-02-30,5000,mi":                 "import_time: line 2, column \"event_time\"",
		"car,,5000,mi":                           "import_time",
		"car,2024-01-02,5000":                    "import_row: line 2: the row has 3 fields",
		"car,2024-01-02,5000,mi,more":            "import_row",
		"car,2024-01-02,5000,mi,,":               "",
		"car,2024-01-02,5000,\"mi":               "import_row",
		"car,2024-01-02,5000,m\"i":               "import_row",
		"car,2024-01-02,5000,\"mi\"x":            "import_word",
		"car,2024-01-02,\"50\"00,mi":             "import_value",
		"car,2024-01-02," + "5000,mi\x00":        "",
		"car,2024-01-02,5000,\u202eim":           "import_word",
		strings.Repeat("a", table.MaxRowBytes+1): "import_row",
		strings.Repeat(",", table.MaxColumns):    "import_row",
		"car,2024-01-02,5000,mi" + "\r":          "",
		"  car  , 2024-01-02 ,\t5000,\u00a0mi ":  "",
	} {
		// The next row is always read.
		rows, _ := readAll(t, strings.NewReader(head+row+"\ncar,2025-01-02,6000,mi\n"), options(t, map[string]record.VIN{"car": scenic}))
		if len(rows) != 2 || rows[1].Err != nil || rows[1].Line != 3 {
			t.Errorf("%.60q: %+v", row, rows)
			continue
		}
		got := ""
		if err := rows[0].Err; err != nil {
			got = fault.Code(err) + ": " + err.Error()
			if rows[0].Draft.ID != "" || len(got) > 300 || strings.ContainsAny(got, "\u202e\x00") {
				t.Errorf("%.60q: %q, draft %+v", row, got, rows[0].Draft)
			}
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%.60q: %q, want %q", row, got, want)
		}
	}
}

// The user can confirm a mileage of 1.
func TestConfirmedSentinel(t *testing.T) {
	t.Parallel()
	const in = "vehicle,event_time,value,unit\ncar,2024-01-02,1,km\ncar,2024-01-03,2,km\n"
	o := options(t, map[string]record.VIN{"car": scenic})
	o.Confirm = []string{"sentinel"}
	rows, _ := readAll(t, strings.NewReader(in), o)
	if len(rows) != 2 || rows[0].Err != nil || !slices.Equal(rows[0].Draft.Confirmed, []string{"sentinel"}) || rows[1].Draft.Confirmed != nil {
		t.Errorf("%+v", rows)
	}
	o.Confirm = []string{"everything"}
	if _, err := NewReader(strings.NewReader(in), o); fault.Code(err) != "import_mapping" {
		t.Errorf("%v", err)
	}
}

func TestRefusedFiles(t *testing.T) {
	t.Parallel()
	const own = "vehicle,event_time,value,unit\n"
	cars := map[string]record.VIN{"car": scenic}
	for _, c := range []struct {
		name, in, mapping string
		vehicles          map[string]record.VIN
		code, hint        string
	}{
		{"empty", "", "", one(), "import_header", ""},
		{"blank", "\n\n# nothing\n", "", one(), "import_header", ""},
		{"preamble without end", strings.Repeat("#\n", 200), "", one(), "import_header", ""},
		{"a workbook", "PK\x03\x04...", "", one(), "import_encoding", "save the sheet as CSV"},
		{"Cyrillic", "day,km\n\xcf\xe8\xe4\xe0,1\n", "event_time=day,value=km,unit=km", one(), "import_encoding", "--encoding"},
		{"RDW", "Kenteken,Merk,Tellerstandoordeel\n", "", one(), "import_header", "the report that the owner gets"},
		{"other JSON", `{"a":1}`, "", one(), "import_header", "CSV"},
		{"unknown header", "a,b,c\n1,2,3\n", "", one(), "import_header", `"a", "b", "c"`},
		{"unknown header, semicolons", "a;b;c\n", "", one(), "import_header", `"a", "b", "c"`},
		{"missing column", "car,day,miles\n", "vehicle=car,event_time=date,value=miles,unit=mi", cars, "import_header", `"car", "day", "miles"`},
		{"column twice", "day,km,km\n", "event_time=day,value=column:km,unit=km", one(), "import_header", `"km"`},
		{"header too long", strings.Repeat("a", table.MaxRowBytes+1) + "\n", "", one(), "import_header", ""},
		{"no unit", "vehicle,event_time,value\n", "", cars, "import_mapping", "unit=mi"},
		{"a VIN for all, but a column of vehicles", own, "", one(), "import_vehicle", "NAME=VIN"},
		{"a named VIN, but no column", "day,miles\n", "event_time=day,value=miles,unit=mi", cars, "import_vehicle", ""},
		{"no VIN, no column", "day,miles\n", "event_time=day,value=miles,unit=mi", nil, "import_vehicle", ""},
	} {
		o := options(t, c.vehicles)
		if c.mapping != "" {
			m, err := ParseMapping(c.mapping)
			if err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
			o.Mapping = m
		}
		r, err := NewReader(strings.NewReader(c.in), o)
		if fault.Code(err) != c.code || !strings.Contains(fault.Hint(err), c.hint) || r != nil {
			t.Errorf("%s: %s, %v, hint %q", c.name, fault.Code(err), err, fault.Hint(err))
		}
	}
	o := options(t, cars)
	o.Author = "Not A Name"
	if _, err := NewReader(strings.NewReader(own), o); fault.Code(err) != "import_mapping" {
		t.Errorf("author: %v", err)
	}
	o = options(t, map[string]record.VIN{"": tundra})
	o.Zone = nil
	f, err := os.Open("testdata/fuelups_layout.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := NewReader(f, o); fault.Code(err) != "import_zone" {
		t.Errorf("no zone: %v", err)
	}
}

// A read error is not mistaken for the end of the file.
func TestFailingSource(t *testing.T) {
	t.Parallel()
	broken := errors.New("input/output error")
	in := io.MultiReader(strings.NewReader("vehicle,event_time,value,unit\ncar,2024-01-02,5000,mi\ncar,2024-01-03,50"), iotest.ErrReader(broken))
	if _, err := NewReader(in, options(t, map[string]record.VIN{"car": scenic})); !errors.Is(err, broken) {
		t.Errorf("%v", err)
	}
	if _, err := NewReader(iotest.ErrReader(broken), options(t, nil)); !errors.Is(err, broken) {
		t.Errorf("%v", err)
	}
}

// An unclosed quote affects only its own line.
func TestOpenQuote(t *testing.T) {
	t.Parallel()
	var in strings.Builder
	in.WriteString("vehicle,event_time,value,unit\n\"car,2024-01-02,5000,mi\n")
	for i := range 200 {
		fmt.Fprintf(&in, "car,2024-01-02,%d,mi\n", 6000+i)
	}
	rows, _ := readAll(t, strings.NewReader(in.String()), options(t, map[string]record.VIN{"car": scenic}))
	if len(rows) != 201 || fault.Code(rows[0].Err) != "import_row" {
		t.Fatalf("%d rows, the first %+v", len(rows), rows[0])
	}
	for i, r := range rows[1:] {
		if r.Err != nil || r.Line != i+3 || r.Draft.Value != int64(6000+i) {
			t.Fatalf("%+v", r)
		}
	}
}

// Stray quotes in two rows must not merge them, or one vehicle would get another's mileage.
func TestStrayQuotes(t *testing.T) {
	t.Parallel()
	const in = "vehicle,trim,event_time,value,unit\n" +
		"car,\"Sport,2024-01-02,1000,mi\n" +
		"old,S,2024-01-03,2000,mi\n" +
		"old,12\",2024-01-04,3000,mi\n" +
		"car,\"Sport,2024-01-05,4000,mi\n" +
		"old,S,2024-01-06,5000,mi\n" +
		"old,S,12\",6000,mi\n" +
		"car,\"two\nlines, of text\",2024-01-07,7000,mi\n"
	o := options(t, map[string]record.VIN{"car": scenic, "old": tundra})
	var err error
	if o.Mapping, err = ParseMapping("vehicle=vehicle,event_time=event_time,value=value,unit=column:unit"); err != nil {
		t.Fatal(err)
	}
	rows, _ := readAll(t, strings.NewReader(in), o)
	expect(t, rows,
		"2 import_row",
		"3 5TFSAMPL9BX000005 2024-01-03T00:00:00Z date 2000 SMI periodic",
		"4 import_row",
		"5 import_row",
		"6 5TFSAMPL9BX000005 2024-01-06T00:00:00Z date 5000 SMI periodic",
		"7 import_row",
		"8 VF1SAMPLE9E000001 2024-01-07T00:00:00Z date 7000 SMI periodic")
}
