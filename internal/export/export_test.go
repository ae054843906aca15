package export

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

var sample = Table{Name: "costs", Columns: []string{"=name", "count", "amount", "day"}, Rows: [][]Cell{
	{Text("=1+1"), Int(-5), Hundredths(-1), Day("2026-05-04")},
	{Text("007"), {}, Hundredths(131240), Day("1899-01-01")},
}}

func TestCSV(t *testing.T) {
	const want = "'=name,count,amount,day\n'=1+1,-5,-0.01,2026-05-04\n007,,1312.40,1899-01-01\n"
	if got := string(sample.CSV()); got != want {
		t.Errorf("CSV = %q, want %q", got, want)
	}
}

func TestWorkbookStoresDatesAndNumbers(t *testing.T) {
	data, err := XLSX([]Table{sample})
	if err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	rows, err := book.GetRows("costs", excelize.Options{RawCellValue: true})
	const want = "[[=name count amount day] [=1+1 -5 -0.01 46146] [007  1312.4 1899-01-01]]"
	if err != nil || fmt.Sprint(rows) != want {
		t.Errorf("stored values = %v (%v), want %s", rows, err, want)
	}
	if shown, err := book.GetCellValue("costs", "D2"); shown != "05-04-26" {
		t.Errorf("the date is displayed as %q (%v)", shown, err)
	}
	if formula, err := book.GetCellFormula("costs", "A2"); formula != "" || err != nil {
		t.Errorf("text became the formula %q (%v)", formula, err)
	}
}

func TestLongTablesContinueOnFurtherSheets(t *testing.T) {
	tables := []Table{{Name: "visits", Rows: make([][]Cell, 4)}, {Name: "a/b", Rows: make([][]Cell, 3)}, {Name: "A:B"}}
	var got []string
	for _, sheet := range splitSheets(tables, 3) {
		got = append(got, fmt.Sprint(sheet.Name, "=", len(sheet.Rows)))
	}
	if want := []string{"visits=3", "visits_2=1", "a b=3", "A B_2=0"}; !slices.Equal(got, want) {
		t.Errorf("sheets = %q, want %q", got, want)
	}
}

func TestPDFRetainsEveryRow(t *testing.T) {
	table := Table{Name: "Coûts", Columns: []string{"Vehicle", "Work"}}
	table.Rows = slices.Repeat([][]Cell{{Text("Škoda (€) 🚗\x00車"), Hundredths(150)}}, 150)
	table.Rows = append(table.Rows, []Cell{{}, Text(strings.Repeat("gearbox ", 1500))})
	data, err := PDF(Document{Title: "Fleet", Notes: []string{"Период"}, Tables: []Table{table}})
	if err != nil {
		t.Fatal(err)
	}
	reader := exec.Command("pdftotext", "-", "-")
	if reader.Err != nil {
		t.Skip("pdftotext (poppler-utils) is needed to read the file back")
	}
	reader.Stdin = bytes.NewReader(data)
	out, err := reader.Output()
	if err != nil {
		t.Fatal(err)
	}
	pages := bytes.Count(out, []byte("\f"))
	for text, want := range map[string]int{"Škoda (€)": 150, "gearbox": 1500, "Vehicle": pages, "Период": 1} {
		if got := bytes.Count(out, []byte(text)); got != want {
			t.Errorf("%q appears %d times, want %d", text, got, want)
		}
	}
}
