package table

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

var stockLayout = Layout{Required: []string{"part_no", "count"}, Optional: []string{"note"}, MaxRows: 2}

func readStock(l Layout, file string) (rows string, err error) {
	err = l.Read(strings.NewReader(file), func(r Record) error {
		rows += fmt.Sprintf("%d:%s/%s/%s ", r.Line, r.Get("part_no"), r.Get("count"), r.Get("note"))
		return nil
	})
	return rows, err
}

func TestLayoutFindsColumnsByName(t *testing.T) {
	got, err := readStock(stockLayout, "Stock list\n\nCount;PartNo\n3;A\n\n4;B\n")
	if want := "4:A/3/ 6:B/4/ "; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	lenient := stockLayout
	lenient.IgnoreOthers, lenient.MayBeEmpty = true, true
	if got, err := readStock(lenient, "x,part_no,count,x\n"); err != nil || got != "" {
		t.Errorf("an empty table with further columns gives %q, %v", got, err)
	}
}

func TestLayoutErrors(t *testing.T) {
	for file, code := range map[string]string{
		"part_no\nA\n":                   "import_header",
		"part_no,count,ntoe\nA,1,x\n":    "import_header",
		"part_no,count,count\nA,1,2\n":   "import_header",
		"part_no,count\n":                "import_empty",
		"part_no,count\nA,1\nB,2\nC,3\n": "import_too_long",
		"part_no,count\nA,1\nB,2,5\n":    "import_row",
	} {
		_, err := readStock(stockLayout, file)
		row, located := errors.AsType[*RowError](err)
		if fault.Code(err) != code || located != (code == "import_row") || located && row.Line != 3 ||
			errors.Is(err, ErrRowCount) != (code == "import_empty" || code == "import_too_long") {
			t.Errorf("%q: error = %v, want %s", file, err, code)
		}
	}
}
