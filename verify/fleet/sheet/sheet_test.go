package sheet

import (
	"bytes"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/milepost-log/milepost/internal/export"
)

// Untrusted text cannot become a spreadsheet formula.
func TestTablesHoldNoFormulas(t *testing.T) {
	t.Parallel()
	tables := []Table{{Name: "x", columns: []string{"a", "b", "c"}, rows: [][]any{
		{`=HYPERLINK("http://evil.example")`, int64(-5), export.Hundredths(-1)}, {"@SUM(A1)", (*int64)(nil), true}, {"+1", 0, "-"}, {"plain", 1, ""}}}}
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
