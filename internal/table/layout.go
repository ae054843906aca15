package table

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// Layout describes an uploaded table with fixed column names. In a file the columns may have any order, and their
// names may differ in case, spaces, hyphens and underscores.
type Layout struct {
	Required, Optional []string
	MaxRows            int
	MayBeEmpty         bool // a header without rows is not an error
	// IgnoreOthers permits further columns, for files that another program exports. Otherwise they are refused,
	// because the data in a misspelt column would be dropped silently.
	IgnoreOthers bool
	// Rename, if set, translates a possible header to the layout's column names.
	Rename func(header []string) []string
	// Malformed, if set, receives each malformed row, and reading continues.
	Malformed func(*RowError)
}

// Columns returns the required columns, followed by the optional ones.
func (l Layout) Columns() []string { return slices.Concat(l.Required, l.Optional) }

// Record is a well-formed row of a table with a Layout.
type Record struct {
	Line    int
	cells   []string
	columns map[string]int
}

// Get returns a cell, or "" if the file lacks the column.
func (r Record) Get(column string) string {
	if i, ok := r.columns[column]; ok {
		return r.cells[i]
	}
	return ""
}

// Has reports whether the file has a column.
func (r Record) Has(column string) bool {
	_, ok := r.columns[column]
	return ok
}

// RowError locates a malformed row or an invalid cell. Its code is import_row.
type RowError struct {
	Line   int
	Column string // empty if the whole row is malformed
	Err    error
}

func (e *RowError) Error() string { return e.Unwrap().Error() }

// Unwrap gives the error its code.
func (e *RowError) Unwrap() error {
	at := fmt.Sprintf("line %d", e.Line)
	if e.Column != "" {
		at += ", column " + e.Column
	}
	return fault.New("import_row", at, e.Err.Error())
}

// ErrRowCount means that a table has no rows or more than Layout.MaxRows. Layout.Read returns it wrapped.
var ErrRowCount = errors.New("wrong number of rows")

// rowCountError adds ErrRowCount to a fault without changing its text.
type rowCountError struct{ error }

func (e rowCountError) Unwrap() []error { return []error{e.error, ErrRowCount} }

// Read finds the table in a file and calls visit for each of its rows. It stops at the first malformed row, which
// gives a *RowError, and at the first error from visit, which it returns unchanged.
func (l Layout) Read(in io.Reader, visit func(Record) error) error {
	file, err := Open(in)
	if err != nil {
		return err
	}
	found, err := file.Find(Options{}, func(header []string) error {
		_, err := l.match(header)
		return err
	})
	if err != nil {
		return err
	}
	columns, _ := l.match(found.Header) // Find has accepted this header
	rows, err := found.Rows()
	if err != nil {
		return err
	}
	for count := 0; ; count++ {
		row, err := rows.Next()
		switch {
		case err == io.EOF && (count > 0 || l.MayBeEmpty):
			return nil
		case err == io.EOF:
			return rowCountError{fault.New("import_empty", "", "the file has a header but no rows")}
		case err != nil:
			return err
		case count == l.MaxRows:
			return rowCountError{fault.New("import_too_long", "", fmt.Sprintf("the file has more than %d rows", count))}
		case row.Err != nil && l.Malformed != nil:
			l.Malformed(&RowError{Line: row.Line, Err: row.Err})
			continue
		case row.Err != nil:
			return &RowError{Line: row.Line, Err: row.Err}
		}
		if err := visit(Record{Line: row.Line, cells: row.Cells, columns: columns}); err != nil {
			return err
		}
	}
}

// match maps column names to their positions in the header.
func (l Layout) match(header []string) (map[string]int, error) {
	known, columns := l.Columns(), map[string]int{}
	names := map[string]string{}
	for _, name := range known {
		names[fold(name)] = name
	}
	if l.Rename != nil {
		header = l.Rename(header)
	}
	for i, cell := range header {
		name := names[fold(cell)]
		switch _, repeated := columns[name]; {
		case repeated:
			return nil, fmt.Errorf("the column %.40q is repeated", cell)
		case name != "":
			columns[name] = i
		case !l.IgnoreOthers:
			return nil, fmt.Errorf("the column %.40q is unknown; expected %s", cell, QuoteNames(known))
		}
	}
	for _, name := range l.Required {
		if _, ok := columns[name]; !ok {
			return nil, fmt.Errorf("the column %q is missing", name)
		}
	}
	return columns, nil
}

var separators = strings.NewReplacer(" ", "", "-", "", "_", "")

func fold(name string) string { return separators.Replace(strings.ToLower(name)) }
