package ubl

import "cmp"

// VATCategory is a VAT treatment from code list UNCL 5305.
type VATCategory string

// The supported treatments. All but StandardRate have a rate of zero.
const (
	StandardRate   VATCategory = "S"
	IntraCommunity VATCategory = "K"  // requires the buyer's VAT number
	ReverseCharge  VATCategory = "AE" // requires the buyer's VAT number
	Export         VATCategory = "G"
)

var exemptionCodes = map[VATCategory]string{
	IntraCommunity: "VATEX-EU-IC", ReverseCharge: "VATEX-EU-AE", Export: "VATEX-EU-G",
}

// zeroRated replaces StandardRate for a line without VAT.
const zeroRated VATCategory = "Z"

// Tax is the VAT at one rate.
type Tax struct {
	Rate     int64 // hundredths of a per cent
	Net, VAT int64
}

// Invoice is an invoice or credit note with a single VAT treatment.
type Invoice struct {
	ID, Date      string
	Credits       string // number of the invoice that this credit note corrects; empty in an invoice
	Due           string
	Delivered     string // date on which the goods or services were supplied
	Reference     string // the buyer's order number; optional
	Note, Terms   string // optional
	IBAN          string // optional
	Currency      string
	Seller, Buyer Party
	Lines         []Line // a negative price is a discount

	Category           VATCategory
	Taxes              []Tax
	Net, VAT, Rounding int64 // these add up to the amount payable
}

// XML returns the document.
func (v Invoice) XML() []byte {
	const creditTransfer = "30" // UNCL 4461
	isInvoice := v.Credits == ""
	root, typeCode, quantityName := "Invoice", "380", "InvoicedQuantity"
	if !isInvoice {
		root, typeCode, quantityName = "CreditNote", "381", "CreditedQuantity"
	}
	taxes := []element{amount("TaxAmount", v.VAT, v.Currency)}
	for _, tax := range v.Taxes {
		taxes = append(taxes, aggregate("TaxSubtotal",
			amount("TaxableAmount", tax.Net, v.Currency),
			amount("TaxAmount", tax.VAT, v.Currency),
			v.taxCategory("TaxCategory", tax.Rate, exemptionCodes[v.Category]),
		))
	}
	content := []element{
		basic("CustomizationID", "urn:cen.eu:en16931:2017"),
		basic("ID", v.ID),
		basic("IssueDate", v.Date),
		basic("DueDate", v.Due).onlyIf(isInvoice),
		basic(root+"TypeCode", typeCode),
		// The note starts with an explicit subject code, so that a # in the user's text is not mistaken for one.
		basic("Note", "#AAI#"+v.Note).onlyIf(v.Note != ""),
		basic("DocumentCurrencyCode", v.Currency),
		reference("OrderReference", v.Reference),
		aggregate("BillingReference", reference("InvoiceDocumentReference", v.Credits)),
		v.Seller.element("AccountingSupplierParty"),
		v.Buyer.element("AccountingCustomerParty"),
		aggregate("Delivery",
			basic("ActualDeliveryDate", v.Delivered),
			aggregate("DeliveryLocation", Address{Country: v.Buyer.Country}.element("Address")).
				onlyIf(v.Category == IntraCommunity),
		),
		aggregate("PaymentMeans",
			basic("PaymentMeansCode", creditTransfer),
			basic("PaymentID", v.ID),
			reference("PayeeFinancialAccount", v.IBAN),
		).onlyIf(isInvoice && v.IBAN != ""),
		aggregate("PaymentTerms", basic("Note", v.Terms)),
		aggregate("TaxTotal", taxes...),
		aggregate("LegalMonetaryTotal",
			amount("LineExtensionAmount", v.Net, v.Currency),
			amount("TaxExclusiveAmount", v.Net, v.Currency),
			amount("TaxInclusiveAmount", v.Net+v.VAT, v.Currency),
			amount("PayableRoundingAmount", v.Rounding, v.Currency).onlyIf(v.Rounding != 0),
			amount("PayableAmount", v.Net+v.VAT+v.Rounding, v.Currency),
		),
	}
	for i, line := range v.Lines {
		if line.UnitPrice < 0 { // EN 16931 allows a negative quantity, but no negative price
			line.Quantity, line.UnitPrice = -line.Quantity, -line.UnitPrice
		}
		supplied, total := quantity(quantityName, line.Quantity, line.Unit), line.Quantity*line.UnitPrice
		if line.Measure != 0 {
			supplied = basic(quantityName, decimal(line.Quantity*line.Measure), "unitCode", cmp.Or(line.Unit, "C62"))
			total = line.Total
		}
		content = append(content, aggregate(root+"Line",
			basic("ID", line.id(i)),
			supplied,
			amount("LineExtensionAmount", total, v.Currency),
			line.item(v.taxCategory("ClassifiedTaxCategory", line.Rate, "")),
			aggregate("Price", amount("PriceAmount", line.UnitPrice, v.Currency)),
		))
	}
	return document(root, content)
}

func (v Invoice) taxCategory(name string, rate int64, exemptionCode string) element {
	category := v.Category
	if category == StandardRate && rate == 0 {
		category = zeroRated
	}
	return aggregate(name, basic("ID", string(category)), basic("Percent", decimal(rate)),
		basic("TaxExemptionReasonCode", exemptionCode), vatScheme)
}
