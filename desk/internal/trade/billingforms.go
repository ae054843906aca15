package trade

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/scalar"
)

func partyFields(p ubl.Party) []form.Field {
	return []form.Field{
		{Name: "name", Kind: form.Text, Label: i18n.M("billing.name"), Value: p.Name, Required: true},
		{Name: "street", Kind: form.Text, Label: i18n.M("billing.street"), Value: p.Street, Required: true},
		{Name: "postcode", Kind: form.Text, Label: i18n.M("billing.postcode"), Value: p.Postcode},
		{Name: "city", Kind: form.Text, Label: i18n.M("billing.city"), Value: p.City, Required: true},
		{Name: "country", Kind: form.Text, Label: i18n.M("billing.country"), Value: p.Country, Required: true},
		{Name: "vat_id", Kind: form.Text, Label: i18n.M("billing.vat_id"), Value: p.VATID},
	}
}

func postedParty(posted url.Values) ubl.Party {
	return ubl.Party{Name: posted.Get("name"), VATID: posted.Get("vat_id"), Address: ubl.Address{
		Street: posted.Get("street"), Postcode: posted.Get("postcode"), City: posted.Get("city"),
		Country: posted.Get("country"),
	}}
}

// hundredths parses an amount or percentage. For invalid text it returns -1, which every service rejects.
func hundredths(text, currency string) int64 {
	amount, ok := scalar.ParseAmount(text, currency)
	if !ok || amount.Currency != currency {
		return -1
	}
	return amount.Hundredths
}

func sellerSpec(r *ui.Request, s billing.Seller) form.Spec {
	rate := r.Printer.Format(i18n.Hundredths(s.Rate))
	if s.Revision == 0 {
		s.Name, rate = r.HostName, ""
	}
	return form.Spec{
		Name: "seller", Title: i18n.M("billing.seller_details"), Submit: i18n.M("billing.save"),
		Fields: append(partyFields(s.Party), []form.Field{
			{Name: "currency", Kind: form.Text, Label: i18n.M("billing.currency"), Value: s.Currency, Required: true},
			{Name: "rate", Kind: form.Money, Label: i18n.M("billing.rate"), Value: rate, Required: true},
			{Name: "iban", Kind: form.Text, Label: i18n.Raw("IBAN"), Value: s.IBAN},
			{Name: "footer", Kind: form.TextArea, Label: i18n.M("billing.footer"), Value: s.Footer},
			{Name: "retention", Kind: form.Text, Label: i18n.M("billing.retention"), Value: fmt.Sprint(s.Retention())},
			form.Revision(s.Revision),
		}...),
	}
}

func postedSeller(r *ui.Request) billing.Seller {
	posted := r.PostForm
	return billing.Seller{
		Revision: ui.WholeNumber(posted.Get("revision")), Party: postedParty(posted), Currency: posted.Get("currency"),
		IBAN: posted.Get("iban"), Footer: posted.Get("footer"), Zone: r.Printer.Zone.String(),
		Rate: hundredths(strings.TrimRight(posted.Get("rate"), "% "), "EUR"), // a rate is typed like an amount

		RetentionYears: ui.WholeNumber(cmp.Or(posted.Get("retention"), "0")),
	}
}

func termsSpec(r *ui.Request, a billing.Account) form.Spec {
	category := form.Field{
		Name: "category", Kind: form.Select, Label: i18n.M("billing.category"), Value: string(a.Terms.Category),
	}
	for _, c := range billing.Categories {
		category.Options = append(category.Options, form.Option{Value: string(c), Label: billing.CategoryLabel(c)})
	}
	days := form.Field{
		Name: "days", Kind: form.Text, Label: i18n.M("billing.days"), Value: fmt.Sprint(a.Terms.PaymentDays),
		Required: true,
	}
	fields := append(partyFields(a.Terms.Party), category, days, form.Revision(a.Terms.Revision))
	if r.Principal.Can(billing.ConfigureBilling) {
		limit := form.Field{
			Name: "limit", Kind: form.Money, Label: i18n.M("billing.limit"), Help: i18n.M("billing.limit.help"),
		}
		if a.Terms.Limit != nil {
			limit.Value = r.Printer.Money(a.Seller.Amount(*a.Terms.Limit))
		}
		fields = append(fields, limit)
	}
	return form.Spec{Name: "terms", Title: i18n.M("billing.terms"), Submit: i18n.M("billing.save"), Fields: fields}
}

func postedTerms(posted url.Values, currency string) billing.Terms {
	terms := billing.Terms{
		Revision: ui.WholeNumber(posted.Get("revision")), Party: postedParty(posted),
		Category: ubl.VATCategory(posted.Get("category")), PaymentDays: ui.WholeNumber(posted.Get("days")),
	}
	if limit := strings.TrimSpace(posted.Get("limit")); limit != "" {
		terms.Limit = new(hundredths(limit, currency))
	}
	return terms
}

func (p billingPages) paymentSpec(r *ui.Request, owed scalar.Amount) form.Spec {
	amount := form.Field{
		Name: "amount", Kind: form.Money, Label: i18n.M("billing.amount"), Help: i18n.M("billing.amount.help"),
		Required: true,
	}
	if owed.Hundredths > 0 {
		amount.Value = r.Printer.Money(owed)
	}
	today, title := p.Now().In(r.Printer.Zone).Format(time.DateOnly), i18n.M("billing.record_payment")
	return form.Spec{Name: "payment", Title: title, Submit: title, Fields: []form.Field{
		amount,
		{Name: "date", Kind: form.Date, Label: i18n.M("billing.date"), Value: today, Required: true},
		{Name: "reference", Kind: form.Text, Label: i18n.M("billing.reference")},
	}}
}

// recordPayment fills in a payment from the posted form and records it. The caller sets the payment's invoice or
// customer.
func (p billingPages) recordPayment(r *ui.Request, payment billing.Payment) error {
	posted := r.PostForm
	payment.Amount, payment.Date, payment.Reference = posted.Get("amount"), posted.Get("date"), posted.Get("reference")
	return p.Billing.RecordPayment(r.Context(), r.Principal, posted.Get("id"), payment)
}

func creditSpec(invoice billing.Detail) form.Spec {
	spec := form.Spec{Name: "credit", Title: i18n.M("billing.issue_credit"), Submit: i18n.M("billing.issue_credit")}
	creditable := invoice.Creditable()
	for i, line := range invoice.Lines {
		spec.Fields = append(spec.Fields, form.Field{
			Name: billing.QuantityField(i), Kind: form.Text, Value: fmt.Sprint(creditable[i]),
			Label: line.Title(), Help: i18n.M("billing.credit_quantity"),
		})
		if line.Measure != 0 {
			spec.Fields[i].Help = i18n.M("billing.credit_whole", "quantity", line.Supplied())
		}
	}
	spec.Fields = append(spec.Fields,
		form.Field{Name: "reason", Kind: form.Text, Label: i18n.M("billing.reason"), Required: true})
	return spec
}

func postedCredit(posted url.Values, invoice billing.Detail) billing.CreditDraft {
	draft := billing.CreditDraft{
		Key: posted.Get("id"), Invoice: invoice.ID, Reason: posted.Get("reason"), Quantities: map[int]int64{},
	}
	for i := range invoice.Lines {
		draft.Quantities[i] = ui.WholeNumber(cmp.Or(posted.Get(billing.QuantityField(i)), "0"))
	}
	return draft
}
