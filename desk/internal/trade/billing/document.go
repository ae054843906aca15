package billing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Line is a line item of an invoice or credit note.
type Line struct {
	Item        string `json:"item,omitempty"` // part number
	Description string `json:"description"`
	Quantity    int64  `json:"quantity"`
	Unit        string `json:"unit,omitempty"` // UN/ECE code; empty for pieces
	UnitPrice   int64  `json:"unit_price"`     // hundredths, without VAT; negative for a discount

	// Measure is a quantity that is not whole, in hundredths. Quantity is then 1, and the line is credited as a whole.
	Measure int64  `json:"measure,omitempty"`
	Rate    *int64 `json:"rate,omitempty"` // replaces the document's VAT rate
	// Discount marks a reduction on the work that Description names.
	Discount bool `json:"discount,omitempty"`
}

// Count returns the supplied quantity.
func (l Line) Count() i18n.Hundredths { return i18n.Hundredths(l.Quantity * cmp.Or(l.Measure, 100)) }

// Total returns the line's value without VAT.
func (l Line) Total() int64 {
	if l.Measure == 0 {
		return l.Quantity * l.UnitPrice
	}
	return l.Quantity * divide(l.Measure*l.UnitPrice, 100)
}

// Title describes what was supplied.
func (l Line) Title() i18n.Message {
	if l.Discount {
		return i18n.M("billing.discount_on", "work", l.Description)
	}
	if l.Unit == work.Hour && l.Item == "" {
		return i18n.M("billing.labour", "work", l.Description)
	}
	return i18n.Raw(tidy(l.Item + " " + l.Description))
}

// Supplied returns the quantity with its unit.
func (l Line) Supplied() i18n.Message { return work.Measured(l.Count(), l.Unit) }

// Content is the part of a document that cannot change after issue. Dates have the form YYYY-MM-DD.
type Content struct {
	Date      string `json:"date"`
	Due       string `json:"due,omitempty"`
	Delivered string `json:"delivered"`
	Reference string `json:"reference,omitempty"` // order number
	Note      string `json:"note,omitempty"`      // the repaired vehicle, or the reason for a credit note

	// A repair invoice states the vehicle's plate and its mileage on arrival.
	Plate   string `json:"plate,omitempty"`
	Mileage int64  `json:"mileage,omitempty"`
	Unit    string `json:"mileage_unit,omitempty"`

	Seller Seller    `json:"seller"`
	Buyer  ubl.Party `json:"buyer"`
	Lines  []Line    `json:"lines"`

	Category ubl.VATCategory `json:"category"`
	Rate     int64           `json:"rate"` // VAT rate in hundredths of a per cent
	Net      int64           `json:"net"`
	VAT      int64           `json:"vat"`
	Rounding int64           `json:"rounding,omitempty"` // adjustment that makes the total equal an agreed amount

	// VATByRate is set in a credit note, whose VAT also depends on how the invoice's earlier notes were rounded.
	VATByRate map[int64]int64 `json:"vat_by_rate,omitempty"`

	CreditedNumber     string        `json:"credited_number,omitempty"`
	CreditedQuantities map[int]int64 `json:"credited_quantities,omitempty"` // keyed by invoice line index
}

// Total returns the amount payable or credited.
func (c Content) Total() scalar.Amount { return c.Seller.Amount(c.Net + c.VAT + c.Rounding) }

// rateOf returns a line's VAT rate.
func (c Content) rateOf(line Line) int64 { return *cmp.Or(line.Rate, &c.Rate) }

// taxes returns the VAT for each rate of the lines. Each is rounded once.
func (c Content) taxes() (taxes []ubl.Tax) {
	for _, line := range c.Lines {
		i := slices.IndexFunc(taxes, func(t ubl.Tax) bool { return t.Rate == c.rateOf(line) })
		if i < 0 {
			i, taxes = len(taxes), append(taxes, ubl.Tax{Rate: c.rateOf(line)})
		}
		taxes[i].Net += line.Total()
		taxes[i].VAT = vatOn(taxes[i].Net, taxes[i].Rate)
		if vat, ok := c.VATByRate[taxes[i].Rate]; ok {
			taxes[i].VAT = vat
		}
	}
	return taxes
}

// addUp sets the totals from the lines.
func (c *Content) addUp() {
	c.Net, c.VAT = 0, 0
	for _, tax := range c.taxes() {
		c.Net, c.VAT = c.Net+tax.Net, c.VAT+tax.VAT
	}
}

// Document is an invoice or a credit note.
type Document struct {
	ID          int64
	Number      string
	Customer    int64
	Source      string // the invoiced object, such as "order/17"
	Credits     int64  // ID of the invoice that a credit note corrects; otherwise 0
	Receipt     int64
	Outstanding int64 // amount not yet paid or credited, in hundredths
	Content

	RestrictedUntil string // YYYY-MM-DD; set while the document of an erased customer must be retained
}

// Kind distinguishes invoices from credit notes.
func (d Document) Kind() Kind {
	if d.Credits != 0 {
		return CreditKind
	}
	return InvoiceKind
}

// Title returns the document's kind and number.
func (d Document) Title() i18n.Message {
	return i18n.M("billing.title."+string(d.Kind()), "number", d.Number)
}

// Path returns the URL path of the document's page, on the staff site and the portal.
func (d Document) Path() string { return fmt.Sprintf("/invoices/%d", d.ID) }

// RepairOrder returns the ID of the invoiced repair order, or "".
func (d Document) RepairOrder() string {
	if id, ok := strings.CutPrefix(d.Source, repairSource); ok {
		return id
	}
	return ""
}

// PartsOrder returns the ID of the invoiced parts order, or "".
func (d Document) PartsOrder() string {
	if id, ok := strings.CutPrefix(d.Source, "order/"); ok {
		return id
	}
	return ""
}

// Overdue reports whether the due date has passed without full payment.
func (d Document) Overdue(now time.Time) bool {
	return d.Outstanding > 0 && d.Due < d.Seller.today(now)
}

const (
	documentColumns = "id, number, customer, source, coalesce(credits, 0), receipt, outstanding, content, restricted_until"
	selectDocuments = `SELECT ` + documentColumns + ` FROM invoices WHERE `
)

func scanDocument(row store.Row) (d Document, err error) {
	err = row.Scan(&d.ID, &d.Number, &d.Customer, &d.Source, &d.Credits, &d.Receipt, &d.Outstanding,
		store.JSON(&d.Content), &d.RestrictedUntil)
	return d, err
}

// OfSource returns the invoices and credit notes for an object, oldest first.
func OfSource(tx *store.Tx, source string) ([]Document, error) {
	return store.All(tx, scanListed, selectDocuments+`source = ? ORDER BY id`, source)
}

// Detail is a document with the credit notes that correct it.
type Detail struct {
	Document
	CreditNotes []Document
}

// Creditable maps the index of each invoice line to the quantity that has not been credited yet.
func (d Detail) Creditable() map[int]int64 {
	quantities := map[int]int64{}
	for i, line := range d.Lines {
		for _, note := range d.CreditNotes {
			line.Quantity -= note.CreditedQuantities[i]
		}
		if line.Quantity > 0 && d.Kind() == InvoiceKind {
			quantities[i] = line.Quantity
		}
	}
	return quantities
}

// Creditable is like Detail.Creditable, for the invoice with an ID.
func Creditable(tx *store.Tx, invoice int64) (map[int]int64, error) {
	d, err := loadDetail(tx, invoice)
	return d.Creditable(), err
}

func loadDetail(tx *store.Tx, id int64) (d Detail, err error) {
	if d.Document, err = store.One(tx, scanDocument, selectDocuments+`id = ?`, id); err != nil {
		return d, err
	}
	d.CreditNotes, err = store.All(tx, scanDocument, selectDocuments+`credits = ? ORDER BY id`, id)
	return d, err
}

// Document returns a document, or store.ErrNotFound if the user may not see it.
func (s *Service) Document(ctx context.Context, by authz.Principal, id int64) (Detail, error) {
	d, err := store.Read(ctx, s.DB, func(tx *store.Tx) (Detail, error) {
		d, err := loadDetail(tx, id)
		if err == nil && !mayView(by, d.Customer) {
			return Detail{}, store.ErrNotFound
		}
		return d, err
	})
	if err == nil && d.RestrictedUntil != "" {
		err = s.DB.Update(ctx, func(tx *store.Tx) error { return openRestricted(tx, by, d.Document) })
	}
	if err != nil {
		return Detail{}, err
	}
	return d, nil
}

// Selection limits a list of documents.
type Selection string

// The selections. The empty value selects all documents.
const (
	UnpaidInvoices  Selection = "unpaid"
	OverdueInvoices Selection = "overdue"
)

const isOverdue = "outstanding > 0 AND content ->> 'due' < ?"

// Documents returns a page of documents, by default newest first. All can be sorted by "date", which follows their
// order of issue, and the unpaid ones also by "total" and "due".
func (s *Service) Documents(
	ctx context.Context, by authz.Principal, selection Selection, sort store.Sort, after string,
) (store.Page[Document], error) {
	seller, err := s.Seller(ctx, by)
	if err = cmp.Or(by.Require(authz.ManageBilling), err); err != nil {
		return store.Page[Document]{}, err
	}
	query := store.Query{Where: "true", Descending: true, After: after}
	switch selection {
	case UnpaidInvoices:
		query.Where = "id IN (SELECT id FROM invoices WHERE outstanding > 0)"
	case OverdueInvoices:
		query.Where, query.Args = "id IN (SELECT id FROM invoices WHERE "+isOverdue+")", []any{seller.today(s.DB.Now())}
	}
	if sort.Column == "date" {
		query.Descending = sort.Descending
	} else if query.Where != "true" {
		query = query.Sorted(sort, map[string]string{
			"total": "(content ->> 'net') + (content ->> 'vat')", "due": "content ->> 'due'",
		})
	}
	return s.list(ctx, query)
}

// Unpaid returns a page of a customer's unpaid invoices, oldest first.
func (s *Service) Unpaid(
	ctx context.Context, by authz.Principal, customer int64, after string,
) (store.Page[Document], error) {
	if !mayView(by, customer) {
		return store.Page[Document]{}, store.ErrNotFound
	}
	return s.list(ctx, store.Query{Where: "customer = ? AND outstanding > 0", Args: []any{customer}, After: after})
}

// Latest returns a customer's newest documents.
func (s *Service) Latest(ctx context.Context, by authz.Principal, customer int64, limit int) (store.Page[Document], error) {
	if !mayView(by, customer) {
		return store.Page[Document]{}, store.ErrNotFound
	}
	return s.list(ctx, store.Query{Where: "customer = ?", Args: []any{customer}, Descending: true, Limit: limit})
}

func (s *Service) list(ctx context.Context, query store.Query) (store.Page[Document], error) {
	query.Select, query.From, query.Key = documentColumns, "invoices", []string{"id"}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Document], error) {
		return store.List(tx, scanListed, query)
	})
}

// UBL returns the document as an EN 16931 electronic invoice.
func (d Document) UBL() []byte {
	out := ubl.Invoice{
		ID: d.Number, Date: d.Date, Due: d.Due, Delivered: d.Delivered, Credits: d.CreditedNumber,
		Reference: d.Reference,
		Note:      strings.TrimSpace(strings.TrimSpace(d.Note+" "+d.vehicle().String()) + "\n" + d.Seller.Footer),
		Seller:    d.Seller.Party, Buyer: d.Buyer, IBAN: d.Seller.IBAN, Currency: d.Seller.Currency,
		Category: d.Category, Taxes: d.taxes(), Net: d.Net, VAT: d.VAT, Rounding: d.Rounding,
	}
	if d.Kind() == CreditKind {
		out.Terms = i18n.M("billing.credited").String()
	}
	for _, line := range d.Lines {
		out.Lines = append(out.Lines, ubl.Line{
			Item: line.Item, Name: line.Description, Quantity: line.Quantity, Unit: line.Unit, UnitPrice: line.UnitPrice,
			Measure: line.Measure, Total: line.Total(), Rate: d.rateOf(line),
		})
	}
	return out.XML()
}

// facts returns the content of the document's receipt.
func (d Document) facts() []receipt.Fact {
	facts := []receipt.Fact{
		{Name: "buyer", Value: d.Buyer.Name},
		{Name: "order", Value: d.Reference},
		{Name: "credits", Value: d.CreditedNumber},
		{Name: "note", Value: d.Note},
		{Name: "date", Value: d.Date},
		{Name: "due", Value: d.Due},
	}
	for i, line := range d.Lines {
		goods, price := tidy(line.Item+" "+line.Description), d.Seller.Amount(line.UnitPrice)
		facts = append(facts, receipt.Fact{
			Name: fmt.Sprintf("line %d", i+1), Value: fmt.Sprintf("%s x %s at %s",
				work.FormatQuantity(int64(line.Count())), goods, price),
		})
	}
	return append(facts,
		receipt.Fact{Name: "net", Value: d.Seller.Amount(d.Net).String()},
		receipt.Fact{Name: "vat", Value: d.Seller.Amount(d.VAT).String()},
		receipt.Fact{Name: "total", Value: d.Total().String()},
	)
}
