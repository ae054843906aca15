package table

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

// read returns the rows below a header with the columns Date and Odo, as "line:cell|cell".
func read(in io.Reader, o Options) (string, error) {
	file, err := Open(in)
	if err != nil {
		return "", err
	}
	table, err := file.Find(o, func(cells []string) error {
		if !slices.Contains(cells, "Date") || !slices.Contains(cells, "Odo") {
			return errors.New("a column is missing")
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	rows, err := table.Rows()
	var all []string
	for err == nil {
		var row Row
		if row, err = rows.Next(); row.Err != nil {
			all = append(all, fmt.Sprintf("%d:malformed", row.Line))
		} else if err == nil {
			all = append(all, fmt.Sprintf("%d:%s", row.Line, strings.Join(row.Cells, "|")))
		}
	}
	if err != io.EOF {
		return "", err
	}
	return strings.Join(all, " "), nil
}

func gzipped(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	io.WriteString(w, text)
	w.Close()
	return out.String()
}

const headerRow = `<row><c t="s"><v>0</v></c><c t="inlineStr"><is><t>Odo</t></is></c></row>`

// xlsx returns a workbook with the given rows in sheets S0, S1 and so on. Style 1 has the given number format.
func xlsx(date1904 bool, format string, sheets ...string) string {
	var out strings.Builder
	w := zip.NewWriter(&out)
	add := func(name, content string) {
		part, _ := w.Create("xl/" + name)
		io.WriteString(part, "<root>"+content+"</root>")
	}
	book, relationships := fmt.Sprintf(`<workbookPr date1904="%v"/>`, date1904), ""
	for i, rows := range sheets {
		book += fmt.Sprintf(`<sheet name="S%d" r:id="r%[1]d"/>`, i)
		relationships += fmt.Sprintf(`<Relationship Id="r%d" Target="%[1]d.xml"/>`, i)
		add(fmt.Sprintf("%d.xml", i), rows)
	}
	add("workbook.xml", book)
	add("_rels/workbook.xml.rels", relationships)
	add("styles.xml", `<numFmt numFmtId="164" formatCode='`+format+`'/><cellXfs><xf/><xf numFmtId="164"/></cellXfs>`)
	add("sharedStrings.xml", `<si><r><t>Da</t></r><r><t>te</t></r><rPh><t>ignored</t></rPh></si>`+
		`<si><t>`+strings.Repeat("x", 30_000)+`</t></si>`)
	w.Close()
	return out.String()
}

func TestHeaderDetection(t *testing.T) {
	for in, want := range map[string]string{
		"Report, March\n\nDate;Odo\na;1\n":      "4:a|1",
		"#,Date,Odo\n1,a,1\n":                   "2:1|a|1",
		"\"#\",Date,Odo\n1,a,1\n":               "2:1|a|1",
		"# exported\n# Date,Odo\na,1\n":         "3:a|1",
		"##,Date,Odo\n1,a,1\n":                  "2:1|a|1",
		"# Odo,Date\nDate,Odo\na,1\n":           "3:a|1",
		"#,Date,Odo\n1,a,1\n#,Date,Odo\n":       "2:1|a|1 3:#|Date|Odo",
		"\"Unclosed title\nDate,\"Odo\"\na,1\n": "3:a|1",
		"Date,Odo,\"two\nlines\"\na,1,x\n":      "3:a|1|x",
		"Date, \"Odo\"\n=\"01\", \"1,5\"\n":     "2:01|1,5",
		"Date,Odo\r\r\na,1\r\r\n\x1a":           "2:a|1",
		"Date,Odo\n\"a,1\nb,2\nc\n":             "2:malformed 3:b|2 4:malformed",
	} {
		for _, file := range []string{in, gzipped(in)} {
			if got, err := read(strings.NewReader(file), Options{}); got != want || err != nil {
				t.Errorf("%q: got %q, %v; want %q", in, got, err, want)
			}
		}
	}
}

func TestWorkbookCells(t *testing.T) {
	for _, c := range []struct {
		date1904             bool
		format, stored, want string
	}{
		{false, "m/d/yy", "45365", "2024-03-14"},
		{true, "m/d/yy", "43903", "2024-03-14"},
		{false, "dd.mm.yyyy", "1", "1900-01-01"},
		{false, `[$-409]d\-mmm;@`, "45365.416666666664", "2024-03-14 10:00"},
		{false, "yyyy-mm-dd hh:mm:ss.000", "45365.5", "2024-03-14 12:00:00"},
		{false, "h:mm AM/PM", "0.75", "18:00"},
		{false, "General", "48.299999999999997", "48.3"},
		{false, "0.0E+00", "6.8123E4", "68123"},
		{false, `#,##0 "miles"`, "30100", "30100 miles"},
		{false, `#,##0\ \k\m`, "30100", "30100 km"},
		{false, `#,##0.00\ [$€-407];[Red]0`, "1.005", "1.01 €"},
		{false, `#,##0.00\ _€`, "-75", "-75"},
		{false, "0000", "41", "0041"},
	} {
		row := `<row r="4"><c r="B4" s="1"><f>A1</f><v>` + c.stored + `</v></c></row>`
		got, err := read(strings.NewReader(xlsx(c.date1904, c.format, headerRow+row)), Options{})
		if got != "4:|"+c.want || err != nil {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestSheetSelection(t *testing.T) {
	one, two := headerRow+`<row><c><v>1</v></c></row>`, headerRow+`<row><c><v>2</v></c></row>`
	if got, err := read(strings.NewReader(xlsx(false, "", "", two)), Options{}); got != "2:2|" {
		t.Errorf("after a cover sheet: %q, %v", got, err)
	}
	both := xlsx(false, "", one, two)
	if _, err := read(strings.NewReader(both), Options{}); !errors.Is(err, ErrSeveralSheets) {
		t.Errorf("two matching sheets: %v", err)
	}
	if got, err := read(strings.NewReader(both), Options{Sheet: "s1"}); got != "2:2|" {
		t.Errorf("named sheet: %q, %v", got, err)
	}
}

func TestUnusableFiles(t *testing.T) {
	compressed := gzipped("Date,Odo\na,1\n")
	sheet := func(rows string) string { return xlsx(false, "", headerRow+rows) }
	for name, c := range map[string]struct{ file, code string }{
		"truncated gzip":     {compressed[:len(compressed)-3], "import_encoding"},
		"truncated workbook": {sheet("")[:500], "import_encoding"},
		"unclosed row":       {sheet("<row>"), "import_encoding"},
		"missing string":     {sheet(`<row><c t="s"><v>9</v></c></row>`), "import_encoding"},
		"huge token":         {sheet(strings.Repeat(" ", 2*maxTokenBytes)), "import_encoding"},
		"XLS":                {"\xd0\xcf\x11\xe0", "import_encoding"},
		"too many rows":      {strings.Repeat("\n", maxLines+1), "import_too_long"},
		"huge row number":    {sheet(`<row r="2000000000"/>`), "import_too_long"},
		"compressed sheet":   {sheet(strings.Repeat("<row/>", ratioFloor/5)), "import_too_long"},
		"repeated string":    {sheet(strings.Repeat(`<row><c t="s"><v>1</v></c></row>`, 1000)), "import_too_long"},
	} {
		if _, err := read(strings.NewReader(c.file), Options{}); fault.Code(err) != c.code {
			t.Errorf("%s: %v, want %s", name, err, c.code)
		}
	}
}

// repeating is a file that repeats a pattern and counts the bytes read from it.
type repeating struct {
	pattern string
	read    int
}

func (r *repeating) ReadAt(p []byte, offset int64) (int, error) {
	for i := range p {
		p[i] = r.pattern[(offset+int64(i))%int64(len(r.pattern))]
	}
	r.read += len(p)
	return len(p), nil
}

func TestOversizedFilesAreRefusedEarly(t *testing.T) {
	for name, c := range map[string]struct {
		pattern string
		size    int64
		maxRead int
	}{
		"too large":         {"a,1\n", maxFileBytes + 1, 1},
		"highly compressed": {gzipped(strings.Repeat("2024-03-14,30100\n", 1<<16)), 1 << 30, 100_000},
		"one line":          {"\x00", 1 << 30, maxUnbroken + 1<<20},
	} {
		file := &repeating{pattern: c.pattern}
		_, err := read(io.NewSectionReader(file, 0, c.size), Options{})
		if fault.Code(err) != "import_too_long" || file.read > c.maxRead {
			t.Errorf("%s: %v after %d bytes", name, err, file.read)
		}
	}
}

func FuzzFile(f *testing.F) {
	f.Add([]byte("## Log\n#,Date,Odo\n1,\"a\nb\",2\n"))
	f.Add([]byte(gzipped("Date;Odo\na;1\n")))
	f.Add([]byte(xlsx(false, "", headerRow)))
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, err := read(bytes.NewReader(data), Options{}); err != nil && !hasCode(err) {
			t.Fatalf("error without a code: %v", err)
		}
	})
}

func FuzzSheet(f *testing.F) {
	f.Add("d/m/y h:mm", `<row r="3"><c r="B3" s="1" t="n"><v>45365.5</v></c></row>`)
	f.Fuzz(func(t *testing.T, format, rows string) {
		if _, err := read(strings.NewReader(xlsx(true, format, headerRow+rows)), Options{}); err != nil && !hasCode(err) {
			t.Fatalf("error without a code: %v", err)
		}
	})
}
