package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/record"
)

// entry is a reading, independent of its notation in a file.
type entry struct {
	car   string
	at    time.Time
	value int
}

// A table of readings gives the same records in every combination of encoding, delimiter, layout and notation.
func TestNotationsGiveTheSameRecords(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		// A day above 12 and a span of several years make dates and numbers unambiguous.
		entries := []entry{{"Mégane", time.Date(2019, 1, 31, 9, 5, 0, 0, time.UTC), 1200}}
		day := entries[0].at
		for i := range rapid.IntRange(2, 8).Draw(t, "rows") {
			day = day.Add(time.Duration(rapid.IntRange(400*24*60, 700*24*60).Draw(t, "minutes")) * time.Minute)
			entries = append(entries, entry{rapid.SampledFrom([]string{"Mégane", "B-42", string(tundra)}).Draw(t, "car"), day, 10_000 + 9_999*i + rapid.IntRange(0, 900).Draw(t, "km")})
		}
		form := drawForm(t)
		text := form.write(entries)
		o := Options{Author: author, Zone: time.UTC, Vehicles: map[string]record.VIN{"Mégane": scenic, "B-42": tundra}}
		spec := "vehicle=Car,event_time=Date,value=Mileage,unit=km"
		if form.Split {
			spec = strings.Replace(spec, "=Date", "=Date+Time", 1)
		}
		var err error
		if o.Mapping, err = ParseMapping(spec); err != nil {
			t.Fatal(err)
		}
		r, err := NewReader(strings.NewReader(text), o)
		if err != nil {
			t.Fatalf("%v\n%+v\n%q", err, form, text)
		}
		var got, want []string
		for row, err := range r.All() {
			if err != nil || row.Err != nil {
				t.Fatalf("%v, %v\n%+v\n%q", err, row.Err, form, text)
			}
			got = append(got, fmt.Sprint(row.Draft.ID, row.Draft.VIN, row.Draft.EventTime, row.Draft.Value, row.Draft.Unit))
		}
		for _, e := range entries {
			d := Draft{VIN: map[string]record.VIN{"Mégane": scenic, "B-42": tundra, string(tundra): tundra}[e.car], EventTime: record.FormatTime(e.at), Reading: Reading{Result: "read", Unit: "KMT", Value: int64(e.value)}}
			want = append(want, fmt.Sprint(StableID(author, d, 1), d.VIN, d.EventTime, d.Value, d.Unit))
		}
		if !slices.Equal(got, want) {
			t.Fatalf("got\n%q\nwant\n%q\n%+v\n%q", got, want, form, text)
		}
	})
}

// form is one way of writing a table.
type form struct {
	Encoding, End, Delimiter, Date, Thousands string
	Above, Header, Below, Empty, Tenths, VIN  string
	Quoted, Decomposed, Reversed, Split       bool
}

var dateForms = map[string]string{
	"ISO": "2006-01-02 15:04", "ISO with T": "2006-01-02T15:04", "British": "02/01/2006 15:04", "American": "1/2/2006 3:04 PM", "German": "2.1.2006 15:04",
	"named": "2 Jan 2006 15:04", "American, named": "January 2, 2006 3:04 pm", "Excel's": "2-Jan-06 15:04",
}

func drawForm(t *rapid.T) form {
	pick := func(name string, from ...string) string { return rapid.SampledFrom(from).Draw(t, name) }
	var dates []string
	for name := range dateForms {
		dates = append(dates, name)
	}
	slices.Sort(dates)
	f := form{
		Encoding: pick("encoding", "utf-8", "with a mark", "utf-16le", "utf-16be", "windows-1252"),
		End:      pick("end", "\n", "\r\n", "\r"), Delimiter: pick("delimiter", ",", ";", "\t", "|"), Date: pick("date", dates...),
		Thousands: pick("thousands", "", ",", ".", " ", "'", "\u00a0"),
		Above:     pick("above", "", "Mileage report 2024\n\n", "# exported by a person\n", "Details,,Values\n", "## Vehicle\nName,Make\nBus,VW\n## Log\n"),
		Header:    pick("header", "Car,Date,Mileage", "CAR, date ,mileage", "car,DATE,Mile-age", "Car,Date,Mileage\n,,(km)"),
		Tenths:    pick("tenths", "", "0", "00"), VIN: pick("VIN", "5TFSAMPL9BX000005", "5tfsampl9bx000005", "5TF SAMPL9BX 000005", "5TFSAMPL9BXOOOOO5"),
		Below: pick("below", "", "\n\n", ",,\n", "Total,,123456\n"), Empty: pick("empty", "", "\n", ",,\n"),
		Quoted: rapid.Bool().Draw(t, "quoted"), Decomposed: rapid.Bool().Draw(t, "decomposed"), Reversed: rapid.Bool().Draw(t, "reversed"), Split: rapid.Bool().Draw(t, "split"),
	}
	if f.End == "\r" && f.Encoding == "windows-1252" {
		f.End = "\r\n" // this combination is rejected, because it suggests a Macintosh code page
	}
	return f
}

func (f form) write(entries []entry) string {
	var b strings.Builder
	line := func(cells ...string) {
		if f.Reversed {
			slices.Reverse(cells)
		}
		for i, c := range cells {
			if f.Quoted || strings.Contains(c, f.Delimiter) {
				cells[i] = `"` + c + `"`
			}
		}
		b.WriteString(strings.Join(cells, f.Delimiter) + "\n")
	}
	lines := func(text string) {
		for l := range strings.Lines(text) {
			if l = strings.TrimSuffix(l, "\n"); strings.Contains(l, ",") {
				cells := strings.Split(l, ",")
				if time := ""; f.Split && len(cells) == 3 {
					if strings.EqualFold(strings.TrimSpace(cells[1]), "date") {
						time = "Time"
					}
					cells = slices.Insert(cells, 2, time)
				}
				line(cells...)
			} else {
				b.WriteString(l + "\n")
			}
		}
	}
	lines(f.Above)
	lines(f.Header + "\n")
	for i, e := range entries {
		value := strconv.Itoa(e.value)
		value = value[:len(value)-3] + f.Thousands + value[len(value)-3:]
		if f.Tenths != "" && f.Thousands == "." {
			value += "," + f.Tenths
		} else if f.Tenths != "" {
			value += "." + f.Tenths
		}
		if e.car == string(tundra) {
			e.car = f.VIN
		}
		if layout := dateForms[f.Date]; f.Split {
			at := strings.LastIndexAny(layout[:strings.IndexByte(layout, ':')], " T")
			line(e.car, e.at.Format(layout[:at]), e.at.Format(layout[at+1:]), value)
		} else {
			line(e.car, e.at.Format(layout), value)
		}
		if i == 0 {
			lines(f.Empty)
		}
	}
	lines(f.Below)
	text := strings.ReplaceAll(b.String(), "\n", f.End)
	if f.Decomposed && f.Encoding != "windows-1252" {
		text = norm.NFD.String(text)
	}
	e := map[string]encoding.Encoding{
		"utf-16le": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "utf-16be": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
		"windows-1252": charmap.Windows1252, "with a mark": unicode.UTF8BOM,
	}[f.Encoding]
	if e == nil {
		return text
	}
	out, err := e.NewEncoder().String(text)
	if err != nil {
		panic(err)
	}
	return out
}

// A two-digit year may come first or last. Interpretations that give future dates are ruled out.
func TestDatesOfAFile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, cell, want string }{
		{"", "05/05/2024", "5 May 2024"},
		{"13/01/2024", "03/04/2024", "3 April 2024"},
		{"01/13/2024", "03/04/2024", "4 March 2024"},
		{"01/13/2024 13/01/2024", "03/04/2024", "the file has both orders (lines 1 and 2): use --map dates=dmy or --map dates=mdy"},
		{"01/13/2024 13/01/2024", "25/04/2024", "25 April 2024"},
		{"01/13/2024", "25/04/2024", "the other dates of the file are month first"},
		{"", "31/01/19", "31 January 2019"},
		{"31/01/19 30/04/19", "06/03/20", "6 March 2020"},
		{"31/01/19", "06/03/20", "may be 6 March 2020 or 20 March 2006"},
		{"19/01/31 19/04/30", "20/03/06", "6 March 2020"},
		{"68/01/31", "69/01/02", "2 January 1969"},
		{"", "27. November 2018", "27 November 2018"},
		{"", "mar. 3 juillet 2018", "YYYY-MM-DD"},
		{"", "3 juil. 2018", "3 July 2018"},
		{"", "Tue Nov 27th, 2018", "27 November 2018"},
		{"", "43431", "give the column a date format"},
		{"", "45440.75", "give the column a date format"},
	} {
		d := dates{thisYear: 2026}
		for i, s := range strings.Fields(c.file) {
			d.observe(s, i+1)
		}
		day, err := d.day(c.cell)
		got := day.String()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q beside %q: %s, want %s", c.cell, c.file, got, c.want)
		}
	}
}

// Unmapped columns determine the decimal mark unless mapped columns do.
func TestNumbersInUnmappedColumns(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		beside, read string
		want         int64
	}{
		{"10.82", "", 61402}, {"10,82", "", 0}, {"10.82 10,82", "", 0}, {"1.5.2024 3,456", "", 0}, {"50.04", "1,5", 0}, {"50,04", "1.5", 61402},
	} {
		n := numbers{}
		for _, s := range strings.Fields(c.beside) {
			n.observeUnmapped(s, 2)
		}
		n.observe(c.read, 2, false)
		if got, _, err := n.mileage("61,402", "SMI", &dates{}); got != c.want || (err == nil) != (c.want != 0) {
			t.Errorf("%q beside, %q read: %d, %v", c.beside, c.read, got, err)
		}
	}
}

// Other rows and columns can resolve an ambiguous number.
func TestNumbersOfAFile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, cell string
		want       int64
		why        string
	}{
		{"", "84210", 84210, ""}, {"", "84,210.5", 84210, ""}, {"", "84.210,0", 84210, ""}, {"", "1.084.210", 1084210, ""}, {"", "84 210 km", 84210, ""},
		{"", "９１３５", 0, "whole number"}, // the caller normalises full-width digits
		{"", "9.135", 0, "may be 9135 or 9.135: use --map decimal=comma or --map decimal=point"},
		{"", "9,135", 0, "may be 9135 or 9.135: use --map decimal=point or --map decimal=comma"},
		{"1,5", "9.135", 9135, ""}, {"1.5", "9,135", 9135, ""},
		{"1.5", "9.135", 0, "line 1 has a decimal point: use --map decimal=comma or --map decimal=point"},
		{"1.5 2,5", "9.135", 0, "may be 9135 or 9.135"},
		{"", "84,21,0", 0, "whole number"}, {"", "8,4210", 8, ""}, {"", "1 23", 0, "whole number"}, {"", "12.34.567", 0, "whole number"},
		{"", "1.2E+05", 0, "lost digits"}, {"", "1.2048E+05", 0, "lost digits"}, {"", "1.20481E+05", 120481, ""},
	} {
		n := numbers{}
		for i, s := range strings.Fields(c.file) {
			n.observe(s, i+1, false)
		}
		got, _, err := n.mileage(c.cell, "KMT", &dates{})
		if got != c.want || (err == nil) != (c.why == "") || err != nil && !strings.Contains(err.Error(), c.why) {
			t.Errorf("%q beside %q: %d, %v; want %d, %s", c.cell, c.file, got, err, c.want, c.why)
		}
	}
}
