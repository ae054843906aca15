package table

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// Options holds settings that override automatic detection.
type Options struct {
	Encoding string // encoding of a text file, such as windows-1251
	Sheet    string // name of a worksheet
}

// Matcher returns nil if the cells form the expected header, and otherwise an error that explains the mismatch. A
// Matcher may be called several times. Its last successful call always receives the header that Find returns.
type Matcher func(cells []string) error

// Table is a header and the rows below it.
type Table struct {
	Header    []string // column names with normalised white space, without trailing empty names
	Width     int      // number of cells in the header line, including trailing empty ones
	Line      int      // last line of the header, from 1
	Delimiter byte
	Workbook  bool     // the table is a worksheet, so its cell boundaries are certain
	Notes     []string // messages about how the file was read and which parts were skipped

	text    *text
	section string // name of the "## Section" that holds the table, if any
}

// delimiters are tried in this order.
var delimiters = [...]byte{',', ';', '\t', '|'}

// Find returns the table whose header satisfies match, skipping any titles, notes and sections above it.
func (f *File) Find(o Options, match Matcher) (*Table, error) {
	book, err := f.workbook(o)
	if err != nil {
		return nil, err
	}
	if book != nil {
		return book.find(match)
	}
	content, err := f.decode(o.Encoding)
	if err != nil {
		return nil, err
	}
	return content.find(match)
}

// Lines returns the lines of a small file that may have no header. For a workbook it returns the first sheet as CSV.
func (f *File) Lines(o Options, maxBytes int) ([]string, error) {
	book, err := f.workbook(o)
	if err != nil {
		return nil, err
	}
	var content *text
	if book != nil {
		content, err = book.convert(book.sheets[0], maxLines)
	} else {
		content, err = f.decode(o.Encoding)
	}
	if err != nil {
		return nil, err
	}
	r, err := content.open()
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(r, int64(maxBytes)+1))
	if len(data) > maxBytes {
		return nil, tooLarge("the file is larger than %d bytes", maxBytes)
	}
	data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	return strings.Split(strings.ReplaceAll(string(data), "\r", "\n"), "\n"), readError(err)
}

// find searches the first lines for the header. A line that starts with # may be a real header ("#,Date,Odometer")
// or just a comment. Such a line is used only if no other line matches.
func (content *text) find(match Matcher) (*Table, error) {
	lines, err := content.lines()
	if err != nil {
		return nil, err
	}
	var nearest, nearestComment mismatch
	var commented *Table
	next := Table{text: content}
	if content.name != "utf-8" {
		next.Notes = []string{"read as " + content.name}
	}
	for range maxPreamble {
		l, err := lines.next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, readError(err)
		}
		trimmed := strings.TrimLeft(l.text, " \t\"")
		switch name, isSection := sectionName(l.text); {
		case l.tooLong:
			nearest.add(l.number, nil, fault.New("import_header", "", "the header line is too long"))
		case isSection:
			if next.section != "" {
				next.Notes = append(next.Notes, fmt.Sprintf("the section %q is not read", next.section))
			}
			next.section = name
		case trimmed == "" || strings.HasPrefix(trimmed, "sep=") || strings.HasPrefix(trimmed, codeFence):
		case trimmed[0] == '#':
			// If several commented lines match, a later one may be only a header repeated on a new page. Use the
			// later line only if it directly follows the earlier match.
			if commented != nil && commented.Line != l.number-1 {
				continue
			}
			if t := next.try(lines, l, match, &nearestComment); t != nil {
				commented = t
			}
		default:
			if t := next.try(lines, l, match, &nearest); t != nil {
				return t, nil
			}
		}
	}
	if commented != nil {
		return commented, nil
	}
	if len(nearestComment.cells) >= max(2, len(nearest.cells)) {
		nearest = nearestComment
	}
	return nil, nearest.fault()
}

// try returns a copy of t with line l as its header, or nil if l does not match with any delimiter.
func (t Table) try(lines *lineReader, l line, match Matcher, nearest *mismatch) *Table {
	for _, delimiter := range delimiters {
		cells, ahead := lines.header(l, delimiter)
		t.Width = len(cells)
		for i, cell := range cells {
			cells[i] = strings.Join(strings.Fields(Trim(cell)), " ")
		}
		for len(cells) > 1 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		if len(cells) == 0 {
			continue
		}
		err := match(cells)
		if name := strings.TrimLeft(cells[0], "# "); err != nil && name != "" && name != cells[0] {
			cells[0] = name
			err = match(cells)
		}
		if err == nil {
			t.Header, t.Line, t.Delimiter = cells, l.number+ahead, delimiter
			return &t
		}
		nearest.add(l.number, cells, err)
	}
	return nil
}

// header splits a candidate header into cells, and returns no cells if it is malformed. A header spans several lines
// if a quoted name contains line breaks. The second result counts the additional lines, which are not consumed.
func (r *lineReader) header(l line, delimiter byte) (cells []string, furtherLines int) {
	const maxHeaderLines = 8
	var ahead []line
	defer func() { r.unread(ahead) }()
	for {
		cells, err := split(l.text, delimiter, true)
		if err != errOpenQuote || len(ahead) == maxHeaderLines || len(l.text) > MaxRowBytes {
			return cells, len(ahead)
		}
		next, err := r.next()
		if err != nil {
			return nil, 0
		}
		ahead = append(ahead, next)
		l.text += "\n" + next.text
	}
}

// codeFence surrounds a table that was copied from Markdown.
const codeFence = "```"

// sectionName parses a section heading such as "## Log".
func sectionName(text string) (name string, ok bool) {
	name, ok = strings.CutPrefix(strings.Trim(text, " \t\",;"), "##")
	return strings.TrimSpace(name), ok && len(name) < 40 && !strings.ContainsAny(name, ",;\t|")
}

// mismatch remembers the line that looked most like a header, for the error message.
type mismatch struct {
	line  int
	cells []string
	err   error
}

func (m *mismatch) add(line int, cells []string, err error) {
	if m.line == 0 || CountFilled(cells) > CountFilled(m.cells) {
		*m = mismatch{line, cells, err}
	}
}

func (m *mismatch) fault() error {
	if m.line == 0 {
		return fault.New("import_header", "", fmt.Sprintf("the file has no header in its first %d lines", maxPreamble))
	}
	hint := "the columns are " + QuoteNames(m.cells)
	if first := fault.Hint(m.err); first != "" {
		hint = first + "; " + hint
	}
	return fault.New("import_header", fmt.Sprintf("line %d", m.line), m.err.Error()).WithHint(hint)
}

// QuoteNames formats a list of names for a message, with a limited length.
func QuoteNames(names []string) string {
	const limit = 20
	var quoted []string
	for _, name := range names[:min(len(names), limit)] {
		quoted = append(quoted, fmt.Sprintf("%.40q", name))
	}
	if len(names) > limit {
		quoted = append(quoted, fmt.Sprintf("and %d more", len(names)-limit))
	}
	return strings.Join(quoted, ", ")
}

// CountFilled returns the number of cells that are not empty.
func CountFilled(cells []string) (n int) {
	for _, cell := range cells {
		if cell != "" {
			n++
		}
	}
	return n
}

// Row is one row of a table.
type Row struct {
	Line         int      // 1-based number of the row's first line, or its worksheet row number
	Text         string   // raw text of the row's first line
	Cells        []string // trimmed; empty cells beyond the header are removed
	Width        int      // number of cells as written
	Unterminated bool     // the file ends in this row without a line break
	Err          error    // why the row is malformed; Cells is then a best guess
}

// Rows reads the rows of a table.
type Rows struct {
	table *Table
	lines *lineReader
	done  bool // the next section has been reached
}

// Rows starts reading below the header. It invalidates earlier readers of the same file.
func (t *Table) Rows() (*Rows, error) {
	lines, err := t.text.lines()
	for err == nil && lines.number < t.Line {
		_, err = lines.next()
	}
	if err != nil {
		return nil, readError(err)
	}
	lines.delimiter, lines.columns = t.Delimiter, len(t.Header)
	return &Rows{table: t, lines: lines}, nil
}

// Position returns the number of bytes consumed so far. For a worksheet these are bytes of its text form.
func (r *Rows) Position() int64 { return r.table.text.file.position() }

// Next returns the next row that is not blank, or io.EOF at the end of the table.
func (r *Rows) Next() (Row, error) {
	for t := r.table; !r.done; {
		row, err := r.lines.row()
		if err == io.EOF {
			break
		}
		if err != nil {
			return Row{}, readError(err)
		}
		if name, ok := sectionName(row.Text); ok && t.section != "" {
			note := fmt.Sprintf("from line %d: the section %q is not read", row.Line, name)
			if r.done = true; !slices.Contains(t.Notes, note) {
				t.Notes = append(t.Notes, note)
			}
			break
		}
		if row.Err == nil && CountFilled(row.Cells) == 0 || strings.HasPrefix(row.Text, codeFence) {
			continue
		}
		if missing := len(t.Header) - len(row.Cells); t.Workbook && missing > 0 {
			row.Cells = append(row.Cells, make([]string, missing)...)
		}
		row.Width = len(row.Cells)
		for len(row.Cells) > len(t.Header) && row.Cells[len(row.Cells)-1] == "" {
			row.Cells = row.Cells[:len(row.Cells)-1]
		}
		if row.Err == nil && len(row.Cells) != len(t.Header) {
			row.Err = fmt.Errorf("the row has %d fields, but the header has %d", len(row.Cells), len(t.Header))
		}
		return row, nil
	}
	return Row{}, io.EOF
}
