package importer

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/milepost-log/milepost/record"
)

var dialectSeeds = flag.Uint64("dialects", 400, "number of seeds that TestDialects tries")

// tableLine is one line of a work order, independent of how a file writes it.
type tableLine struct {
	order, mileage, cents int
	at                    time.Time
	work                  string
}

// dialect is one way of writing a table.
type dialect struct {
	Container, Delimiter, Newline, Title string
	Date, Thousands, Decimal, Money      string
	Credit                               string
	Unquoted, Continuation, Subtotals    bool
	Gzip                                 bool
}

var plainDialect = dialect{Delimiter: ",", Newline: "\n", Date: "2006-01-02T15:04", Decimal: ".", Money: "%s", Credit: "-%s"}

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func randomTable(r *rand.Rand) (lines []tableLine) {
	line := tableLine{at: time.Date(2021, 1, 1, 9, 5, 0, 0, time.UTC), mileage: 100}
	for range 1 + r.IntN(4) {
		line.order++
		line.at = line.at.AddDate(0, 0, 1+r.IntN(300))
		line.mileage += r.IntN(20_000)
		for range 1 + r.IntN(3) {
			line.work, line.cents = pick(r, "Révision", "30K service", "Brakes, front", "Oil"), r.IntN(200_000)-20_000
			lines = append(lines, line)
		}
	}
	return lines
}

func randomDialect(r *rand.Rand) dialect {
	d := dialect{
		Container: pick(r, "", "", "", "utf-16", "windows-1252", "xlsx", "xlsx-1904"),
		Delimiter: pick(r, ",", ",", ";", "\t", "|"), Newline: pick(r, "\n", "\r\n"),
		Title: pick(r, "", "Orders 2021", "# exported"),
		Date: pick(r, "2006-01-02 15:04 UTC", "02/01/2006 15:04", "1/2/2006 3:04 PM", "2. 1. 2006 15.04",
			"Monday, January 2, 2006 at 15:04", "02.01.06 15:04"),
		Money: pick(r, "%s", "€%s", "%s\u00a0€", "EUR %s"), Credit: pick(r, "-%s", "(%s)", "%s-"),
		Unquoted: r.IntN(3) == 0, Continuation: r.IntN(2) == 0, Subtotals: r.IntN(2) == 0, Gzip: r.IntN(4) == 0,
	}
	d.Thousands, d.Decimal, _ = strings.Cut(pick(r, "/.", "/,", ",/.", "./,", " /,", "'/."), "/")
	return d
}

func (d dialect) number(n int) string {
	return strings.ReplaceAll(record.Thousands(int64(n)), ",", d.Thousands)
}

func (d dialect) money(cents int) string {
	if cents < 0 {
		return fmt.Sprintf(d.Credit, d.money(-cents))
	}
	return fmt.Sprintf(d.Money, fmt.Sprintf("%s%s%02d", d.number(cents/100), d.Decimal, cents%100))
}

// cells returns the rows of the file: text, or typed values for a workbook.
func (d dialect) cells(lines []tableLine, typed bool) [][]any {
	rows := [][]any{{d.Title}, {"Order", "Date", "Kind", "Odo", "Work", "Cost", "Bay", "Note"}}
	sum := 0
	for i, l := range lines {
		row := []any{l.order, l.at.Format(d.Date), "repair", d.number(l.mileage), l.work, d.money(l.cents), "", ""}
		if typed {
			row[1], row[3], row[5] = l.at, l.mileage, float64(l.cents)/100
		}
		if d.Continuation && i > 0 && lines[i-1].order == l.order {
			copy(row, []any{"", "", "", ""})
		}
		rows, sum = append(rows, row), sum+l.cents
		if d.Subtotals && (i+1 == len(lines) || lines[i+1].order != l.order) {
			rows, sum = append(rows, []any{"", "", "", "", "Subtotal", d.money(sum), "", ""}), 0
		}
	}
	return rows
}

func (d dialect) workbook(lines []tableLine) ([]byte, error) {
	book := excelize.NewFile()
	if err := book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: new(d.Container == "xlsx-1904")}); err != nil {
		return nil, err
	}
	for i, row := range d.cells(lines, true) {
		if err := book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row); err != nil {
			return nil, err
		}
	}
	var out bytes.Buffer
	err := book.Write(&out)
	return out.Bytes(), err
}

func (d dialect) text(lines []tableLine) (data []byte, err error) {
	for _, row := range d.cells(lines, false) {
		cells := make([]string, len(row))
		for i, value := range row {
			if cells[i] = fmt.Sprint(value); !d.Unquoted && strings.Contains(cells[i], d.Delimiter) {
				cells[i] = `"` + cells[i] + `"`
			}
		}
		data = append(data, strings.Join(cells, d.Delimiter)+d.Newline...)
	}
	switch d.Container {
	case "utf-16":
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(data)
	case "windows-1252":
		return charmap.Windows1252.NewEncoder().Bytes(data)
	}
	return data, nil
}

// roundTrip writes a table in the dialect and reads it back.
func (d dialect) roundTrip(t *testing.T, lines []tableLine) []Row {
	write := d.text
	if strings.HasPrefix(d.Container, "xlsx") {
		write = d.workbook
	}
	data, err := write(lines)
	if err != nil {
		t.Fatal(err)
	}
	file := bytes.NewBuffer(data)
	if d.Gzip {
		file = new(bytes.Buffer)
		w := gzip.NewWriter(file)
		w.Write(data)
		w.Close()
	}
	mapping, err := ParseMapping(strings.Replace(orderColumns, "=repair", "=Kind", 1))
	if err != nil {
		t.Fatal(err)
	}
	rows, _ := readAll(t, file, Options{Author: author, Mapping: mapping, Vehicles: one(), Zone: time.UTC})
	return rows
}

// causes returns a pattern for the rejections that are expected when a table is written in this dialect.
func (d dialect) causes() *regexp.Regexp {
	causes := "because line [0-9]+ is rejected"
	if strings.HasPrefix(d.Container, "xlsx") {
		return regexp.MustCompile("^$")
	}
	if d.Unquoted && d.Delimiter == "," {
		causes += "|unquoted|fields, but the header has"
	}
	if !strings.HasPrefix(d.Date, "2006") && !strings.Contains(d.Date, "January") {
		causes += "|--map dates="
	}
	if d.Thousands == "." && d.Unquoted { // the amounts that show the decimal mark may have been split
		causes += "|--map decimal="
	}
	return regexp.MustCompile(causes)
}

// In every dialect, each work order must either produce the same draft as in a plain CSV file, or be rejected with a
// message that names the cause.
func TestDialects(t *testing.T) {
	t.Parallel()
	identical, rejected := 0, 0
	for seed := range *dialectSeeds {
		r := rand.New(rand.NewPCG(seed, 0))
		lines, d := randomTable(r), randomDialect(r)
		want := map[string]Draft{}
		for _, row := range plainDialect.roundTrip(t, lines) {
			if row.Err != nil {
				t.Fatalf("seed %d, plain table: %v", seed, row.Err)
			}
			want[row.Draft.Order.OrderNo] = row.Draft
		}
		before := identical + rejected
		for _, row := range d.roundTrip(t, lines) {
			if row.Err != nil {
				if rejected++; !d.causes().MatchString(row.Err.Error()) {
					t.Fatalf("seed %d, %+v: %v", seed, d, row.Err)
				}
				continue
			}
			if diff := cmp.Diff(want[row.Draft.Order.OrderNo], row.Draft); diff != "" {
				t.Fatalf("seed %d, %+v: %s", seed, d, diff)
			}
			identical += 1 + len(row.More)
		}
		if got := identical + rejected - before; got != len(lines) {
			t.Fatalf("seed %d, %+v: %d of %d rows are accounted for", seed, d, got, len(lines))
		}
	}
	if t.Logf("%d rows identical, %d rejected", identical, rejected); identical < 3*rejected {
		t.Error("too many rows are rejected")
	}
}
