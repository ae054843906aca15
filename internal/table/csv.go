package table

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Limits of a row. A row that exceeds any of them is malformed.
const (
	MaxRowBytes = 64 << 10
	MaxColumns  = 1000
	maxRowLines = 64
)

const (
	maxPreamble = 100 // lines that are searched for the header
	maxLines    = MaxRows + maxPreamble
)

var (
	errOpenQuote  = errors.New("a quote is not closed")
	errAfterQuote = errors.New("a closing quote is not followed by the delimiter")
	errBareQuote  = errors.New("an unquoted field contains a quote")
	errLongRow    = fmt.Errorf("the row has more than %d bytes or %d lines", MaxRowBytes, maxRowLines)
)

// Split splits one row according to RFC 4180.
func Split(row string, delimiter byte) ([]string, error) { return split(row, delimiter, false) }

// SplitAny splits a line at the delimiter that gives the most cells, and trims each cell.
func SplitAny(row string) []string {
	best := []string{row}
	for _, delimiter := range delimiters {
		if cells, _ := split(row, delimiter, true); len(cells) >= len(best) {
			best = cells
		}
	}
	return trimAll(best)
}

// split splits a row. It returns errOpenQuote if the row may continue on the next line. In lenient mode it also
// accepts unescaped quotes inside a quoted field, spaces around a quoted field, and the ="0041" form with which
// exports protect leading zeros.
//
// encoding/csv is not used because it cannot resume after a quote that is never closed.
func split(row string, delimiter byte, lenient bool) ([]string, error) {
	separator := string(delimiter)
	fields := make([]string, 0, min(strings.Count(row, separator)+1, MaxColumns))
	for more := true; more; {
		if len(fields) == MaxColumns {
			return nil, fmt.Errorf("the row has more than %d fields", MaxColumns)
		}
		opening := row
		if lenient {
			opening = strings.TrimLeft(row, " =")
		}
		var field, after string
		if !strings.HasPrefix(opening, `"`) {
			if field, row, more = strings.Cut(row, separator); strings.Contains(field, `"`) {
				return nil, errBareQuote
			}
			fields = append(fields, field)
			continue
		}
		field, rest, err := cutQuoted(opening[1:])
		if err != nil {
			return nil, err
		}
		if after, row, more = strings.Cut(rest, separator); after != "" && !lenient {
			return nil, errAfterQuote
		}
		if strings.TrimSpace(after) != "" {
			field += `"` + strings.TrimSuffix(after, `"`)
		}
		fields = append(fields, field)
	}
	return fields, nil
}

// cutQuoted returns the unescaped text before the closing quote, and the text after it.
func cutQuoted(s string) (field, rest string, err error) {
	var b strings.Builder
	for {
		i := strings.IndexByte(s, '"')
		if i < 0 {
			return "", "", errOpenQuote
		}
		b.WriteString(s[:i])
		s = s[i+1:]
		if !strings.HasPrefix(s, `"`) {
			return b.String(), s, nil
		}
		b.WriteByte('"')
		s = s[1:]
	}
}

// Trim removes white space and invisible characters from both ends of a cell. Exports often leave such characters.
func Trim(cell string) string {
	return strings.TrimFunc(cell, func(r rune) bool {
		return unicode.IsSpace(r) || r == 0 || r == '\x1a' || r == '\ufeff' || r == '\u200b' || r == '\u200e'
	})
}

func trimAll(cells []string) []string {
	for i, cell := range cells {
		cells[i] = Trim(cell)
	}
	return cells
}

// line is one line of a file, without its line ending.
type line struct {
	text         string
	number       int  // from 1
	tooLong      bool // the line exceeds MaxRowBytes, and text is empty
	unterminated bool // the file ends without a line break
}

// lineReader reads lines and assembles rows. Lines that were read in search of a closing quote can be put back.
type lineReader struct {
	in        *bufio.Reader
	delimiter byte
	columns   int    // number of columns in the header
	pending   []line // lines that were put back, in file order
	number    int    // number of lines read from the input
}

func (r *lineReader) unread(lines []line) { r.pending = append(lines, r.pending...) }

// next returns the next line, or io.EOF.
func (r *lineReader) next() (line, error) {
	if len(r.pending) > 0 {
		l := r.pending[0]
		r.pending = r.pending[1:]
		return l, nil
	}
	r.number++
	l := line{number: r.number}
	part, err := r.in.ReadSlice('\n')
	for errors.Is(err, bufio.ErrBufferFull) {
		l.tooLong = true
		part, err = r.in.ReadSlice('\n')
	}
	switch {
	case err == io.EOF && len(part) == 0 && !l.tooLong:
		return line{}, io.EOF
	case err == io.EOF:
		l.unterminated = true
	case err != nil:
		return line{}, err
	}
	if !l.tooLong {
		l.text = norm.NFC.String(string(bytes.TrimRight(part, "\r\n")))
	}
	return l, nil
}

// row returns the next row, or io.EOF.
func (r *lineReader) row() (Row, error) {
	first, err := r.next()
	if err != nil {
		return Row{}, err
	}
	row := Row{Line: first.number, Text: first.text, Unterminated: first.unterminated}
	if first.tooLong {
		row.Err = errLongRow
		return row, nil
	}
	switch row.Cells, row.Err = Split(row.Text, r.delimiter); row.Err {
	case errAfterQuote, errBareQuote:
		if cells, _ := split(row.Text, r.delimiter, true); len(cells) == r.columns {
			row.Cells, row.Err = cells, nil
		}
	case errOpenQuote:
		err = r.continueRow(&row)
	}
	if row.Err != nil {
		row.Cells = strings.SplitN(strings.ReplaceAll(row.Text, `"`, ""), string(r.delimiter), MaxColumns)
	}
	trimAll(row.Cells)
	return row, err
}

// continueRow reads more lines to complete a row that has an unclosed quote. If the row is still incomplete, it puts
// those lines back.
func (r *lineReader) continueRow(row *Row) error {
	var ahead []line
	for text := row.Text; row.Err == errOpenQuote; {
		l, err := r.next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
		ahead = append(ahead, l)
		if text += "\n" + l.text; l.tooLong || len(text) > MaxRowBytes || len(ahead) >= maxRowLines {
			row.Err = fmt.Errorf("%w, or %w", errOpenQuote, errLongRow)
			break
		}
		if row.Cells, row.Err = Split(text, r.delimiter); row.Err != nil {
			continue
		}
		if r.isOneRow(row, l) {
			row.Unterminated = l.unterminated
			return nil
		}
		row.Err = fmt.Errorf("a quote is not closed until line %d, which looks like a separate row", l.number)
	}
	r.unread(ahead)
	return nil
}

// isOneRow reports whether the lines read so far really form one row. Without this check, stray quotes could merge
// two rows, pairing one row's vehicle with the other row's mileage.
func (r *lineReader) isOneRow(row *Row, last line) bool {
	complete := func(text string) bool { return strings.Count(text, string(r.delimiter)) == r.columns-1 }
	return len(row.Cells) >= r.columns && CountFilled(row.Cells[r.columns:]) == 0 &&
		!(complete(row.Text) && complete(last.text))
}
