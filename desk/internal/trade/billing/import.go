package billing

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/bank"
	"github.com/milepost-log/milepost/internal/scalar"
)

// ImportOptions control the import of a file of payments.
type ImportOptions struct {
	bank.Format
	Assigned map[int]string // an invoice or customer number for the rows that name none, by line
	Test     bool           // report the result, and store nothing
}

// Outcome is the treatment of an imported transaction.
type Outcome string

// The outcomes.
const (
	Added     Outcome = "added"
	Recorded  Outcome = "already_recorded"
	Unmatched Outcome = "unmatched" // a statement's transaction that names no invoice
	Pending   Outcome = "pending"   // the bank has not booked it
)

// ImportedRow is a transaction with its treatment.
type ImportedRow struct {
	bank.Transaction
	Outcome  Outcome
	Customer int64
	Invoices []string
	Excess   bool // the amount exceeds what was outstanding on the invoices
}

// ImportResult describes an import.
type ImportResult struct {
	Rows    []ImportedRow
	Ignored []string // the columns that were not read
}

// Count returns the number of rows with an outcome.
func (r ImportResult) Count(outcome Outcome) (n int) {
	for _, row := range r.Rows {
		if row.Outcome == outcome {
			n++
		}
	}
	return n
}

var errTested = errors.New("the import was only a test")

// ImportPayments records the new payments in a list of payments or a bank statement. If any row is invalid, it
// records nothing and returns form.Problems.
func (s *Service) ImportPayments(ctx context.Context, by authz.Principal, data []byte, options ImportOptions) (ImportResult, error) {
	seller, err := s.Seller(ctx, by)
	if err != nil || seller.Revision == 0 {
		return ImportResult{}, cmp.Or[error](err, errNoSeller)
	}
	var problems form.Problems
	file, err := bank.Read(data, seller.Currency, options.Format)
	if err := problems.Collect(err); err != nil {
		return ImportResult{}, err
	}
	result := ImportResult{Ignored: file.Ignored}
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		run := paymentImport{s: s, tx: tx, by: by, seen: map[string]int{}}
		for _, t := range file.Transactions {
			row := ImportedRow{Transaction: t, Outcome: Pending}
			var err error
			if !t.Pending && file.Statement {
				err = run.match(&row, tidy(options.Assigned[t.Line]))
			} else if !t.Pending {
				err = run.list(&row)
			}
			if err := problems.Collect(form.InRow(t.Line, err)); err != nil {
				return err
			}
			result.Rows = append(result.Rows, row)
		}
		if problems.Count == 0 && options.Test {
			return errTested
		}
		return problems.Err()
	})
	if err != nil && !errors.Is(err, errTested) {
		return ImportResult{}, err
	}
	return result, nil
}

// paymentImport is an import in progress.
type paymentImport struct {
	s    *Service
	tx   *store.Tx
	by   authz.Principal
	seen map[string]int // counts identical transactions
}

func (row ImportedRow) payment(invoice, customer string, amount scalar.Amount) Payment {
	return Payment{Invoice: invoice, Customer: customer, Date: row.Day, Amount: amount.String(), Reference: row.Reference}
}

func (run paymentImport) add(row *ImportedRow, p validPayment) error {
	if row.Outcome, row.Customer = Added, p.customer; p.Document != 0 {
		row.Invoices, row.Excess = append(row.Invoices, p.invoice.Number), p.paid.Hundredths > p.invoice.Outstanding
	}
	return run.s.pay(run.tx, run.by, p)
}

// list records a row that names its invoice or customer. The bank's reference identifies it.
func (run paymentImport) list(row *ImportedRow) error {
	p, err := row.payment(row.Invoice, row.Transaction.Customer, row.Amount).resolve(run.tx)
	if err != nil || p.Reference == "" {
		return cmp.Or(err, fieldError("reference", i18n.M("form.required")))
	}
	identity := fmt.Sprint(p.Entry)
	if run.seen[identity]++; run.seen[identity] > 1 {
		return errReferenceUsed
	}
	// A reversed payment counts as recorded, or importing its file again would restore it.
	var here, elsewhere bool
	err = run.tx.Get(`SELECT coalesce(max(customer = ?1 AND coalesce(invoice, 0) = ?2), 0), coalesce(max(customer <> ?1 AND `+inForce+`), 0)
		FROM account_entries WHERE kind = 'payment' AND reference = ?3 AND day = ?4 AND amount = ?5`,
		p.customer, p.Document, p.Reference, p.Day, p.Amount).Scan(&here, &elsewhere)
	if row.Outcome, row.Customer = Recorded, p.customer; err != nil || here {
		return err
	}
	if elsewhere {
		return fieldError("reference", i18n.M("billing.reference_elsewhere"))
	}
	if _, err := p.isRecorded(run.tx); err != nil {
		return err
	}
	return run.add(row, p)
}

// match records a transaction of a bank statement, if it quotes invoices or the user has assigned it.
func (run paymentImport) match(row *ImportedRow, assigned string) error {
	// Many banks export no unique reference, so the whole transaction identifies it.
	identity := fmt.Sprintln(row.Day, row.Amount, row.Reference, row.Text)
	run.seen[identity]++
	key := fmt.Sprintf("bank/%.16x/", sha256.Sum256(fmt.Append(nil, identity, run.seen[identity])))
	var earlier, valid int
	err := run.tx.Get(`SELECT count(*), count(*) FILTER (WHERE `+inForce+`) FROM account_entries
		WHERE form_id > ?1 AND form_id < ?1 || '~'`, key).Scan(&earlier, &valid)
	if row.Outcome = Recorded; err != nil || valid > 0 {
		return err
	}
	var payments []Payment
	switch _, notNumber := strconv.ParseInt(assigned, 10, 64); {
	case assigned != "" && notNumber != nil:
		payments = []Payment{row.payment(assigned, "", row.Amount)}
	case assigned != "":
		payments = []Payment{row.payment("", assigned, row.Amount)}
	case earlier == 0 && (row.Amount.Hundredths > 0 || row.Reversal): // an outgoing transfer may quote a supplier's invoice
		payments, err = run.split(*row)
	}
	if len(payments) == 0 {
		row.Outcome = Unmatched
	}
	for i, payment := range payments {
		p, err := payment.resolve(run.tx)
		if err != nil {
			return err
		}
		if i == 0 && assigned == "" {
			if known, err := run.enteredOtherwise(*row, p); err != nil || known {
				return err
			}
		}
		p.formID = fmt.Sprint(key, earlier+i)
		if err := run.add(row, p); err != nil {
			return err
		}
	}
	return err
}

// enteredOtherwise reports whether a statement's transaction is already on the account from another source.
func (run paymentImport) enteredOtherwise(row ImportedRow, p validPayment) (bool, error) {
	return store.Value[bool](run.tx, `SELECT EXISTS (SELECT 1 FROM account_entries WHERE day = ?1 AND customer = ?2 AND `+inForce+`
		AND amount = ?3 AND (invoice = ?4 OR reference = ?5 AND ?5 <> '') AND coalesce(form_id, '') NOT GLOB 'bank/*')`,
		p.Day, p.customer, -row.Amount.Hundredths, p.Document, p.Reference)
}

// quotedInvoice matches an invoice number, from which banks and payers often drop the hyphens.
var quotedInvoice = regexp.MustCompile(`(?i)INV[ ./-]?(\d{4})[ ./-]?(?:(R\d+)[ ./-])?(\d{5,9})`)

// split divides a transaction among the invoices that it quotes. It returns nothing unless they have one customer.
func (run paymentImport) split(row ImportedRow) (payments []Payment, err error) {
	var invoices []Document
	for _, m := range quotedInvoice.FindAllStringSubmatch(row.Text+" "+row.Reference, -1) {
		invoice, err := findInvoice(run.tx, strings.Replace("INV-"+strings.Join(m[1:], "-"), "--", "-", 1))
		switch _, unknown := errors.AsType[form.Errors](err); {
		case unknown || slices.ContainsFunc(invoices, func(d Document) bool { return d.ID == invoice.ID }):
		case err != nil || len(invoices) > 0 && invoice.Customer != invoices[0].Customer:
			return nil, err
		default:
			invoices = append(invoices, invoice)
		}
	}
	left := row.Amount
	for i, invoice := range invoices {
		share := left
		if i < len(invoices)-1 {
			share.Hundredths = min(left.Hundredths, invoice.Outstanding)
		}
		if left.Hundredths -= share.Hundredths; share.Hundredths != 0 {
			payments = append(payments, row.payment(invoice.Number, "", share))
		}
	}
	return payments, nil
}
