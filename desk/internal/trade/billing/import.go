package billing

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/table"
)

// maxImportRows limits the size of a payment file, because an import blocks other database writes while it runs.
const maxImportRows = 2000

// ImportResult counts the rows of a payment file.
type ImportResult struct {
	Added   int
	Skipped int // rows whose payments had already been recorded
}

type paymentRow struct {
	Payment
	line int
}

// ImportPayments records the new payments from a CSV or XLSX file. If any row is invalid, it records nothing.
func (s *Service) ImportPayments(ctx context.Context, by authz.Principal, file []byte) (ImportResult, error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return ImportResult{}, err
	}
	rows, err := readPayments(file)
	if err != nil {
		return ImportResult{}, err
	}
	var result ImportResult
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		seen := map[Entry]bool{}
		for _, row := range rows {
			p, err := row.resolve(tx)
			if err != nil {
				return row.locate(err)
			}
			switch recorded, err := p.isRecorded(tx); {
			case err != nil:
				return row.locate(err)
			case p.Reference == "":
				return row.locate(fieldError("reference", i18n.M("form.required")))
			case seen[p.Entry]:
				return row.locate(errReferenceUsed)
			case recorded:
				result.Skipped++
			default:
				result.Added++
				if err := s.pay(tx, by, p); err != nil {
					return err
				}
			}
			seen[p.Entry] = true
		}
		return nil
	})
	if err != nil {
		return ImportResult{}, err
	}
	return result, nil
}

// locate adds the row and column to a validation error.
func (r paymentRow) locate(err error) error {
	errs, ok := errors.AsType[form.Errors](err)
	if !ok {
		return err
	}
	column := slices.Sorted(maps.Keys(errs))[0]
	return fieldError("file", i18n.M("billing.bad_cell", "row", r.line, "column", column, "problem", errs[column]))
}

func readPayments(data []byte) (payments []paymentRow, err error) {
	unreadable := fieldError("file", i18n.M("billing.bad_file"))
	file, err := table.Open(bytes.NewReader(data))
	if err != nil {
		return nil, unreadable
	}
	found, err := file.Find(table.Options{}, func(header []string) error {
		for _, name := range []string{"date", "amount", "reference"} {
			if index := columnIndex(header, name); index < 0 || columnIndex(header[index+1:], name) >= 0 {
				return errors.New("expected one column named " + name)
			}
		}
		return nil
	})
	if err != nil {
		return nil, unreadable
	}
	rows, err := found.Rows()
	if err != nil {
		return nil, unreadable
	}
	for {
		row, err := rows.Next()
		switch {
		case err == io.EOF:
			return payments, nil
		case err != nil:
			return nil, unreadable
		case row.Err != nil || len(row.Cells) > len(found.Header):
			return nil, fieldError("file", i18n.M("billing.bad_row", "row", row.Line))
		case len(payments) == maxImportRows:
			return nil, fieldError("file", i18n.M("billing.too_many_rows", "limit", maxImportRows))
		}
		cell := func(name string) string {
			if index := columnIndex(found.Header, name); index >= 0 && index < len(row.Cells) {
				return row.Cells[index]
			}
			return ""
		}
		payments = append(payments, paymentRow{line: row.Line, Payment: Payment{
			Invoice: cell("invoice"), Customer: cell("customer"), Date: cell("date"), Amount: cell("amount"),
			Reference: cell("reference"),
		}})
	}
}

func columnIndex(header []string, name string) int {
	return slices.IndexFunc(header, func(cell string) bool { return strings.EqualFold(table.Trim(cell), name) })
}
