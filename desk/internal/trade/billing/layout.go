package billing

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Figure is a labelled amount below a document's lines.
type Figure struct {
	Label  i18n.Message
	Amount scalar.Amount
}

// Totals returns the summary shown below the document's lines, such as the net amount, VAT and total.
func (d Document) Totals() []Figure {
	figures, taxes := []Figure{{i18n.M("billing.net"), d.Seller.Amount(d.Net)}}, d.taxes()
	for _, tax := range taxes {
		label := i18n.M("billing.vat", "rate", i18n.Hundredths(tax.Rate))
		if len(taxes) > 1 {
			label = i18n.M("billing.vat_on", "rate", i18n.Hundredths(tax.Rate), "amount", d.Seller.Amount(tax.Net))
		}
		figures = append(figures, Figure{label, d.Seller.Amount(tax.VAT)})
	}
	if d.Rounding != 0 {
		figures = append(figures, Figure{i18n.M("billing.rounding"), d.Seller.Amount(d.Rounding)})
	}
	return append(figures, Figure{i18n.M("billing.total"), d.Total()})
}

// Notes returns the dates, references and payment terms that appear on both the web page and the PDF file.
func (d Document) Notes() []i18n.Message {
	notes := []i18n.Message{i18n.M("billing.dates", "date", i18n.Day(d.Date), "delivered", i18n.Day(d.Delivered))}
	if d.Reference != "" {
		notes = append(notes, i18n.M("billing.order", "reference", d.Reference))
	}
	notes = append(notes, i18n.Join(i18n.Raw(d.Note), d.vehicle()))
	if d.Category != ubl.StandardRate {
		notes = append(notes, CategoryLabel(d.Category))
	}
	switch {
	case d.Kind() == CreditKind:
		notes = append(notes, i18n.M("billing.corrects", "number", d.CreditedNumber), i18n.M("billing.credited"))
	case d.Seller.IBAN != "":
		notes = append(notes, i18n.M("billing.pay_to", "due", i18n.Day(d.Due), "iban", d.Seller.IBAN))
	default:
		notes = append(notes, i18n.M("billing.pay_by", "due", i18n.Day(d.Due)))
	}
	return slices.DeleteFunc(append(notes, i18n.Raw(d.Seller.Footer)), i18n.Message.IsZero)
}

// vehicle returns the plate and mileage of a repair invoice.
func (d Document) vehicle() i18n.Message {
	if d.Unit == "" {
		return i18n.Raw(d.Plate)
	}
	return i18n.Join(i18n.Raw(d.Plate), i18n.Distance(d.Mileage, d.Unit))
}

// RateNote names a line's VAT rate if the document has several.
func (d Document) RateNote(line Line) i18n.Message {
	if len(d.taxes()) < 2 {
		return i18n.Message{}
	}
	return i18n.M("billing.vat", "rate", i18n.Hundredths(d.rateOf(line)))
}

// CategoryLabel describes a VAT treatment.
func CategoryLabel(category ubl.VATCategory) i18n.Message {
	return i18n.M("billing.category." + strings.ToLower(string(category)))
}

// PDF returns the document as a PDF file in the language of p.
func (d Document) PDF(p *i18n.Printer) ([]byte, error) {
	parties := export.Table{
		Columns: []string{p.T("billing.seller"), p.T("billing.buyer")},
		Rows:    [][]export.Cell{{partyCell(p, d.Seller.Party), partyCell(p, d.Buyer)}},
	}
	lines := export.Table{Columns: []string{
		p.T("billing.description"), p.T("billing.quantity"), p.T("billing.unit_price"),
		p.T("billing.amount_in", "currency", d.Seller.Currency),
	}}
	for _, line := range d.Lines {
		quantity := export.Int(line.Quantity)
		if line.Measure != 0 || line.Unit != "" && d.RepairOrder() != "" {
			quantity = export.Text(p.Text(line.Supplied()))
		}
		lines.Rows = append(lines.Rows, []export.Cell{
			export.Text(p.Text(i18n.Join(line.Title(), d.RateNote(line)))), quantity,
			export.Hundredths(line.UnitPrice), export.Hundredths(line.Total()),
		})
	}
	for _, figure := range d.Totals() {
		lines.Rows = append(lines.Rows,
			[]export.Cell{{}, {}, export.Text(p.Text(figure.Label)), export.Hundredths(figure.Amount.Hundredths)})
	}
	out := export.Document{Title: p.Text(d.Title()), Tables: []export.Table{parties, lines}}
	for _, note := range d.Notes() {
		out.Notes = append(out.Notes, p.Text(note))
	}
	return export.PDF(out)
}

func partyCell(p *i18n.Printer, party ubl.Party) export.Cell {
	lines := []string{party.Name, party.OneLine()}
	if party.VATID != "" {
		lines = append(lines, p.T("billing.vat_number", "number", party.VATID))
	}
	return export.Text(strings.Join(lines, "\n"))
}
