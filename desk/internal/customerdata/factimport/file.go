package factimport

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/table"
)

// Limits of an import. Other users cannot save anything while it is being stored.
const (
	MaxRows      = 5000
	MaxFileBytes = 16 << 20
)

// Consents is the kind of an import that has consent decisions instead of facts.
const Consents = "consent"

// PersonColumns identify the customer of a row.
var PersonColumns = []string{"customer", "customer_id", "name", "first_name", "last_name", "email", "phone"}

// Layout returns the columns of a kind, which is Consents or one of facts.Kinds.
func Layout(kind string) table.Layout {
	if kind == Consents {
		return table.Layout{
			Required: []string{"id", "date", "purpose", "channels", "granted", "wording"},
			Optional: slices.Concat([]string{"expires"}, PersonColumns), MaxRows: MaxRows,
		}
	}
	layout := table.Layout{Required: []string{"id", "date"}, MaxRows: MaxRows}
	layout.Optional = slices.DeleteFunc(slices.Clone(facts.Kinds[kind].Fields), func(f string) bool { return f == "date" })
	if slices.Contains(layout.Optional, "amount") {
		layout.Optional = append(layout.Optional, "currency")
	}
	if !facts.Kinds[kind].Document {
		layout.Optional = append(layout.Optional, PersonColumns...)
	}
	return layout
}

func readFile(kind string, data []byte) (rows []Row, err error) {
	if len(data) > MaxFileBytes {
		return nil, form.Errors{"file": i18n.M("form.file_too_large", "limit", MaxFileBytes>>20)}
	}
	layout := Layout(kind)
	columns := layout.Columns()
	err = form.ReadTable(layout, data, func(cells table.Record) error {
		row := Row{Values: map[string]string{}, line: cells.Line}
		for _, column := range columns {
			if value := cells.Get(column); value != "" {
				row.Values[column] = value
			}
		}
		rows = append(rows, row)
		return nil
	})
	return rows, err
}
