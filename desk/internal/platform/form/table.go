package form

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/table"
)

// maxProblems limits the list of problems in one file. Further problems are only counted.
const maxProblems = 1000

// Problem is a fault in one row of an uploaded file.
type Problem struct {
	Line   int
	Column string // empty if the whole row is malformed
	Reason i18n.Message
}

// Message returns the reason together with its position.
func (p Problem) Message() i18n.Message {
	if p.Column == "" {
		return p.Reason
	}
	return i18n.M("form.table.cell", "row", strconv.Itoa(p.Line), "column", p.Column, "problem", p.Reason)
}

// Problems lists the faults of an uploaded file, so that its author can correct them all before the next attempt.
type Problems struct {
	List  []Problem
	Count int // exceeds the length of List in a file with very many faults
}

// Add records a fault.
func (p *Problems) Add(line int, column string, reason i18n.Message) {
	if p.Count++; len(p.List) < maxProblems {
		p.List = append(p.List, Problem{line, column, reason})
	}
}

// Collect absorbs an error that consists of Problems. It returns any other error.
func (p *Problems) Collect(err error) error {
	found, ok := errors.AsType[*Problems](err)
	if !ok {
		return err
	}
	for _, problem := range found.List {
		p.Add(problem.Line, problem.Column, problem.Reason)
	}
	p.Count += found.Count - len(found.List)
	return nil
}

// Err returns the problems in the order of their rows, or nil if there are none.
func (p *Problems) Err() error {
	if p.Count == 0 {
		return nil
	}
	slices.SortStableFunc(p.List, func(a, b Problem) int { return a.Line - b.Line })
	return p
}

func (p *Problems) Error() string { return p.Unwrap().Error() }

// Unwrap reports the first problem for the field "file".
func (p *Problems) Unwrap() error { return Errors{"file": p.List[0].Message()} }

// ReadTable calls visit for each row of an uploaded CSV or XLSX file. It reports an unreadable file as Errors for the
// field "file". It continues after a malformed row and after Problems from visit, and returns them together. Any
// other error from visit stops it.
func ReadTable(layout table.Layout, data []byte, visit func(table.Record) error) error {
	var problems Problems
	var visitErr error
	layout.Malformed = func(row *table.RowError) {
		problems.Add(row.Line, "", i18n.M("form.table.row", "row", strconv.Itoa(row.Line)))
	}
	err := layout.Read(bytes.NewReader(data), func(row table.Record) error {
		visitErr = problems.Collect(visit(row))
		return visitErr
	})
	switch {
	case err == nil || visitErr != nil:
		return cmp.Or(visitErr, problems.Err())
	case errors.Is(err, table.ErrRowCount):
		return Errors{"file": i18n.M("form.table.rows", "limit", layout.MaxRows)}
	}
	return Errors{"file": i18n.M("form.table.unreadable", "reason", err.Error())}
}

// CellError reports a problem with one cell of an uploaded table.
func CellError(line int, column string, problem i18n.Message) error {
	return InRow(line, Errors{column: problem})
}

// InRow converts Errors whose fields are columns to Problems. Other errors are unchanged.
func InRow(line int, err error) error {
	errs, ok := errors.AsType[Errors](err)
	if !ok {
		return err
	}
	var problems Problems
	for _, column := range slices.Sorted(maps.Keys(errs)) {
		problems.Add(line, column, errs[column])
	}
	return problems.Err()
}
