package billing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Draft describes an invoice to be issued.
type Draft struct {
	Key       string // idempotency key, such as "shipment/5"
	Customer  int64
	Source    string    // see Document.Source
	Reference string    // order number; optional
	Note      string    // optional
	Delivered time.Time // defaults to now
	Currency  string
	Lines     []Line
	Gross     bool // the prices include any VAT
	Reissue   bool // an earlier invoice for this supply has already used up its reservation

	Plate   string          // optional
	Mileage scalar.Distance // optional
}

// Issue issues an invoice on behalf of the actor and deducts its value from the amount reserved for draft.Source.
// Repeating an idempotency key returns the original invoice.
func (s *Service) Issue(tx *store.Tx, actor int64, draft Draft) (Document, error) {
	key := "invoice " + draft.Key
	if issued, err := store.One(tx, scanDocument, selectDocuments+`key = ?`, key); !errors.Is(err, store.ErrNotFound) {
		return issued, err
	}
	d, err := prepare(tx, draft)
	if err != nil {
		return Document{}, err
	}
	reserved, err := store.Value[int64](tx, `SELECT coalesce(sum(net), 0) FROM billing_reservations
		WHERE customer = ? AND source = ?`, d.Customer, d.Source)
	if err != nil {
		return Document{}, err
	}
	if !draft.Reissue {
		reserved -= d.Net
	}
	if err := setReservation(tx, d.Customer, d.Source, reserved); err != nil {
		return Document{}, err
	}
	if err := s.insert(tx, &d, key, "INV", audit.Event{Account: actor, Action: "invoice.issued"}); err != nil {
		return Document{}, err
	}
	if err := s.post(tx, d.entry(d.Total().Hundredths), d); err != nil {
		return Document{}, err
	}
	return store.One(tx, scanDocument, selectDocuments+`id = ?`, d.ID)
}

// prepare computes an invoice without storing it.
func prepare(tx *store.Tx, draft Draft) (Document, error) {
	a, err := AccountOf(tx, draft.Customer)
	switch {
	case err != nil:
		return Document{}, err
	case a.Seller.Revision == 0:
		return Document{}, errNoSeller
	case a.Terms.Revision == 0:
		return Document{}, refusal(i18n.M("billing.no_terms"))
	}
	agreed, err := sumLines(draft.Lines)
	if err != nil {
		return Document{}, err
	}
	if draft.Currency != a.Seller.Currency {
		return Document{}, refusal(i18n.M("billing.wrong_currency", "currency", a.Seller.Currency))
	}
	today := a.Seller.localTime(tx.Now())
	d := Document{Customer: draft.Customer, Source: draft.Source, Content: Content{
		Date:      today.Format(time.DateOnly),
		Due:       today.AddDate(0, 0, int(a.Terms.PaymentDays)).Format(time.DateOnly),
		Delivered: a.Seller.localTime(cmp.Or(draft.Delivered, today)).Format(time.DateOnly),
		Reference: tidy(draft.Reference), Note: tidy(draft.Note),
		Plate: draft.Plate, Mileage: draft.Mileage.Value, Unit: draft.Mileage.Unit,
		Seller: a.Seller, Buyer: a.Terms.Party, Category: a.Terms.Category, Rate: a.rate(),
	}}
	if first := draft.Lines[0].Rate; first != nil && d.Category == ubl.StandardRate {
		d.Rate = *first
	}
	for _, line := range draft.Lines {
		line.Item, line.Description = tidy(line.Item), tidy(line.Description)
		if d.Category != ubl.StandardRate || d.rateOf(line) == d.Rate {
			line.Rate = nil
		}
		if draft.Gross {
			line.UnitPrice = withoutVAT(line.UnitPrice, d.rateOf(line))
		}
		d.Lines = append(d.Lines, line)
	}
	d.addUp()
	if draft.Gross {
		d.Rounding = agreed - d.Net - d.VAT
	}
	return d, nil
}

// CreditDraft describes a credit note to be issued.
type CreditDraft struct {
	Key        string // idempotency key, such as "return/3"
	Invoice    int64
	Reason     string
	Quantities map[int]int64 // quantities to credit, keyed by invoice line index
}

// Credit issues a credit note at the invoice's prices and VAT rate. Repeating a key returns the original credit note,
// or store.ErrConflict if the draft differs.
func (s *Service) Credit(tx *store.Tx, actor int64, draft CreditDraft) (Document, error) {
	key := "credit " + draft.Key
	if issued, err := store.One(tx, scanDocument, selectDocuments+`key = ?`, key); !errors.Is(err, store.ErrNotFound) {
		if err == nil && (issued.Credits != draft.Invoice || !maps.Equal(issued.CreditedQuantities, draft.Quantities)) {
			return Document{}, store.ErrConflict
		}
		return issued, err
	}
	invoice, err := loadDetail(tx, draft.Invoice)
	if err != nil {
		return Document{}, err
	}
	d, err := invoice.creditNote(draft.Quantities)
	if err != nil {
		return Document{}, err
	}
	d.Date, d.Note = d.Seller.localTime(tx.Now()).Format(time.DateOnly), tidy(draft.Reason)
	if err := s.insert(tx, &d, key, "CN", audit.Event{Account: actor, Action: "invoice.credited"}); err != nil {
		return Document{}, err
	}
	if invoice.CreditNotes = append(invoice.CreditNotes, d); d.RepairOrder() != "" {
		err = visits.MarkCredited(tx, d.RepairOrder(), actor, d.Number, len(invoice.Creditable()) == 0)
	}
	return d, errors.Join(err, s.post(tx, d.entry(-d.Total().Hundredths), invoice.Document))
}

// CreditByHand is like Credit but acts for a member of staff and enforces that user's approval limit. The
// idempotency key is a form ID.
func (s *Service) CreditByHand(ctx context.Context, by authz.Principal, draft CreditDraft) (d Document, err error) {
	err = s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		switch length := utf8.RuneCountInString(tidy(draft.Reason)); {
		case !drafts.ValidID(draft.Key):
			return drafts.ErrInvalidForm
		case length == 0:
			return form.Errors{"reason": i18n.M("form.required")}
		case length > maxField:
			return form.Errors{"reason": i18n.M("form.too_long", "limit", maxField)}
		}
		if d, err = s.Credit(tx, by.Account, draft); err != nil {
			return err
		}
		return by.CheckApproval(d.Total(), true)
	})
	return d, err
}

// QuantityField names the form field for the credited quantity of a line.
func QuantityField(index int) string { return "quantity" + strconv.Itoa(index) }

func (d Detail) creditNote(quantities map[int]int64) (note Document, err error) {
	note = Document{Customer: d.Customer, Source: d.Source, Credits: d.ID, Content: Content{
		Delivered: d.Delivered, Reference: d.Reference, Seller: d.Seller, Buyer: d.Buyer,
		Category: d.Category, Rate: d.Rate, CreditedNumber: d.Number, CreditedQuantities: quantities,
	}}
	note.RestrictedUntil = d.RestrictedUntil
	creditable := d.Creditable()
	for _, index := range slices.Sorted(maps.Keys(quantities)) {
		quantity := quantities[index]
		if quantity < 0 || quantity > creditable[index] {
			return note, form.Errors{QuantityField(index): i18n.M("billing.bad_number", "limit", creditable[index])}
		}
		if quantity > 0 {
			line := d.Lines[index]
			line.Quantity = quantity
			note.Lines = append(note.Lines, line)
		}
	}
	if _, err = sumLines(note.Lines); err != nil {
		return note, err
	}
	note.VATByRate = d.vatToCredit(note.taxes())
	note.addUp()

	netLeft, totalLeft := d.Net, d.Total().Hundredths
	for _, earlier := range d.CreditNotes {
		netLeft, totalLeft = netLeft-earlier.Net, totalLeft-earlier.Total().Hundredths
	}
	if note.Net > netLeft {
		return note, refusal(i18n.M("billing.over_credit"))
	}
	// The last credit note also returns the invoice's rounding, so that the notes add up exactly to its total.
	if note.Net == netLeft || note.Net+note.VAT > totalLeft {
		note.Rounding = totalLeft - note.Net - note.VAT
	}
	return note, nil
}

// vatToCredit returns the VAT of a new credit note at each rate. It rounds the running total of all the notes, so
// that their VAT adds up to the invoice's.
func (d Detail) vatToCredit(taxes []ubl.Tax) map[int64]int64 {
	vat := map[int64]int64{}
	for _, tax := range taxes {
		net, returned := tax.Net, int64(0)
		for _, note := range d.CreditNotes {
			for _, earlier := range note.taxes() {
				if earlier.Rate == tax.Rate {
					net, returned = net+earlier.Net, returned+earlier.VAT
				}
			}
		}
		if vat[tax.Rate] = vatOn(net, tax.Rate) - returned; tax.Net >= 0 {
			vat[tax.Rate] = max(0, vat[tax.Rate]) // notes of earlier versions may have returned too much
		}
	}
	return vat
}

// insert assigns the next number to a document, stores the document and notifies the customer.
func (s *Service) insert(tx *store.Tx, d *Document, key, prefix string, event audit.Event) error {
	year, _, _ := strings.Cut(d.Date, "-")
	series := prefix + "-" + year
	// After a restore, the numbers issued since the backup are unknown. Start a new series to avoid reusing them.
	gap, err := receipts.LastGap(tx)
	if err != nil {
		return err
	}
	if strconv.Itoa(d.Seller.localTime(gap.FoundAt).Year()) == year {
		series += fmt.Sprintf("-R%d", gap.Last)
	}
	sequence, err := store.Value[int64](tx, `SELECT coalesce(max(sequence), 0) + 1 FROM invoices WHERE series = ?`, series)
	if err != nil {
		return err
	}
	d.Number = fmt.Sprintf("%s-%05d", series, sequence)
	event.Subject = "invoice/" + d.Number
	d.Receipt, err = receipts.Revise(tx, event, d.Customer, receipts.Revision{Document: d.Number}, d.redacted().facts()...)
	if err != nil {
		return err
	}
	d.ID, err = store.Value[int64](tx, `INSERT INTO invoices
		(key, series, sequence, number, customer, source, credits, receipt, outstanding, content)
		VALUES (?, ?, ?, ?, ?, ?, nullif(?, 0), ?, 0, ?) RETURNING id`,
		key, series, sequence, d.Number, d.Customer, d.Source, d.Credits, d.Receipt, store.JSON(&d.Content))
	if err != nil {
		return err
	}
	if d.RestrictedUntil != "" {
		_, err := Restrict(tx, d.Customer)
		return err
	}
	return s.Notify(tx, notify.Event{
		Client: d.Customer, Kind: notify.Business, Topic: event.Subject, State: "issued",
		Message: i18n.M("billing.issued", "document", d.Title(), "amount", d.Total()),
		Path:    d.Path(), Permission: authz.ViewInvoices,
	})
}

func (d Document) entry(amount int64) Entry {
	return Entry{
		Kind: d.Kind(), Day: d.Date, Reference: d.Number, Document: d.ID, Receipt: d.Receipt, Amount: amount,
		customer: d.Customer,
	}
}
