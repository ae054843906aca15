package form

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/table"
)

// ReadTable calls visit for each row of an uploaded CSV or XLSX file. It reports a malformed file as Errors for the
// field "file", and returns an error from visit unchanged.
func ReadTable(layout table.Layout, data []byte, visit func(table.Record) error) error {
	var visitErr error
	err := layout.Read(bytes.NewReader(data), func(row table.Record) error {
		visitErr = visit(row)
		return visitErr
	})
	switch malformed, isRow := errors.AsType[*table.RowError](err); {
	case err == nil || visitErr != nil:
		return visitErr
	case isRow:
		return Errors{"file": i18n.M("form.table.row", "row", strconv.Itoa(malformed.Line))}
	case errors.Is(err, table.ErrRowCount):
		return Errors{"file": i18n.M("form.table.rows", "limit", layout.MaxRows)}
	}
	return Errors{"file": i18n.M("form.table.unreadable", "reason", err.Error())}
}

// CellError reports a problem with one cell of an uploaded table.
func CellError(line int, column string, problem i18n.Message) error {
	return Errors{"file": i18n.M("form.table.cell", "row", strconv.Itoa(line), "column", column, "problem", problem)}
}

// InRow converts Errors whose fields are columns to the CellError of the first of them. Other errors are unchanged.
func InRow(line int, err error) error {
	errs, ok := errors.AsType[Errors](err)
	if !ok {
		return err
	}
	column := slices.Min(slices.Collect(maps.Keys(errs)))
	return CellError(line, column, errs[column])
}
