package billing

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// paymentLayout limits the size of a payment file, because an import blocks other database writes while it runs.
var paymentLayout = table.Layout{
	Required: []string{"date", "amount", "reference"}, Optional: []string{"invoice", "customer"},
	MaxRows: 2000, MayBeEmpty: true, IgnoreOthers: true,
}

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
	rows, order, err := readPayments(file)
	if err != nil {
		return ImportResult{}, err
	}
	var result ImportResult
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		seen := map[Entry]bool{}
		for _, row := range rows {
			p, err := row.resolve(tx, order)
			if err != nil {
				return form.InRow(row.line, err)
			}
			switch recorded, err := p.isRecorded(tx); {
			case err != nil:
				return form.InRow(row.line, err)
			case p.Reference == "":
				return form.InRow(row.line, fieldError("reference", i18n.M("form.required")))
			case seen[p.Entry]:
				return form.InRow(row.line, errReferenceUsed)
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

// readPayments reads a file's rows, and the order in which its dates give the day and the month.
func readPayments(data []byte) (payments []paymentRow, order scalar.Order, err error) {
	var dates []string
	err = form.ReadTable(paymentLayout, data, func(row table.Record) error {
		dates = append(dates, row.Get("date"))
		payments = append(payments, paymentRow{line: row.Line, Payment: Payment{
			Invoice: row.Get("invoice"), Customer: row.Get("customer"), Date: row.Get("date"), Amount: row.Get("amount"),
			Reference: row.Get("reference"),
		}})
		return nil
	})
	if err != nil {
		return nil, scalar.UnknownOrder, err
	}
	return payments, scalar.InferOrder(dates), nil
}
