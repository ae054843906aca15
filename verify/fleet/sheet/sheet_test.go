package sheet

import (
	"bytes"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"
)

// A table that exceeds Excel's row limit, including the header, continues on another sheet.
func TestSheetsRespectExcelRowLimit(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ rows, first, second int }{
		{1_048_575, 1_048_575, 0},
		{1_048_576, 1_048_575, 1},
	} {
		got := sheets([]Table{{Name: "visits", columns: []string{"vehicle"}, rows: make([][]any, test.rows)}, {Name: "parts"}})
		names := []string{"visits", "visits_2", "parts"}
		if test.second == 0 {
			names = []string{"visits", "parts"}
		}
		if !slices.EqualFunc(got, names, func(s Table, name string) bool { return s.Name == name }) {
			t.Fatalf("%d rows make %d sheets", test.rows, len(got))
		}
		if len(got[0].rows) != test.first || test.second > 0 && (len(got[1].rows) != test.second || len(got[1].columns) != 1) {
			t.Errorf("%d rows are divided into %d and %d", test.rows, len(got[0].rows), len(got[1].rows))
		}
	}
}

// Untrusted text cannot become a spreadsheet formula.
func TestTablesHoldNoFormulas(t *testing.T) {
	t.Parallel()
	tables := []Table{{Name: "x", columns: []string{"a", "b", "c"}, rows: [][]any{
		{`=HYPERLINK("http://evil.example")`, int64(-5), hundredths(-1)}, {"@SUM(A1)", (*int64)(nil), true}, {"+1", 0, "-"}, {"plain", 1, ""}}}}
	want := "a,b,c\n\"'=HYPERLINK(\"\"http://evil.example\"\")\",-5,-0.01\n'@SUM(A1),,yes\n'+1,0,'-\nplain,1,\n"
	if got := string(tables[0].CSV()); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	data, err := Workbook(tables)
	if err != nil {
		t.Fatal(err)
	}
	x, err := excelize.OpenReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	defer x.Close()
	if f, err := x.GetCellFormula("x", "A2"); err != nil || f != "" {
		t.Errorf("formula %q: %v", f, err)
	}
	if v, err := x.GetCellValue("x", "A2"); err != nil || v != `=HYPERLINK("http://evil.example")` {
		t.Errorf("%q: %v", v, err)
	}
}
