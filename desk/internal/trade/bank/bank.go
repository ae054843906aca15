// Package bank reads the transactions in ISO 20022 camt.053 statements and in banks' CSV and XLSX exports.
//
// It never guesses a sign, a currency or the order of a date. A column that changes the meaning of a row is honoured,
// and a value that it does not understand is an error. It knows nothing of invoices.
package bank

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Limits of a file. An import blocks other database writes while it runs.
const (
	MaxBytes        = 16 << 20
	MaxTransactions = 2000

	maxText = 2000
)

// Transaction is a movement on the seller's bank account.
type Transaction struct {
	Line      int           // the row of a table, or the position in a camt.053 statement
	Day       string        // YYYY-MM-DD
	Amount    scalar.Amount // negative if money left the account
	Reference string
	Text      string // the payer and the remittance information
	Pending   bool   // not booked
	Reversal  bool   // undoes an earlier transaction

	Invoice, Customer string // only in a list of payments
}

// File is the content of a file.
type File struct {
	Transactions []Transaction
	// Statement is true for a bank's own file, which also holds transactions that do not concern customers. It is
	// false for a list with an invoice or customer column.
	Statement bool
	Ignored   []string // the columns that were not read
}

// Format describes a table whose header or dates are not recognised. The zero value detects both.
type Format struct {
	Dates   string            // "day_first", "month_first" or ""
	Columns map[string]string // maps names in Mappable to the file's headings
}

// Read parses a file. Amounts without a currency are in the given one. If the error is form.Problems, the result holds
// the valid transactions.
func Read(data []byte, currency string, format Format) (File, error) {
	if len(data) > MaxBytes {
		return File{}, form.Errors{"file": i18n.M("form.file_too_large", "limit", MaxBytes>>20)}
	}
	if bytes.HasPrefix(bytes.TrimLeft(data, "\ufeff \t\r\n"), []byte("<")) {
		return readCamt(data)
	}
	return readTable(data, currency, format)
}

// joinText joins texts with single spaces, up to maxText characters.
func joinText(parts ...string) string {
	return fmt.Sprintf("%.*s", maxText, strings.Join(strings.Fields(strings.Join(parts, " ")), " "))
}
