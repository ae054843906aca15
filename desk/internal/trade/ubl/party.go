package ubl

import (
	"slices"
	"strings"
)

// Party is a seller or a buyer. The desk stores its JSON form in invoices.
type Party struct {
	Name string `json:"name"`
	Address
	VATID string `json:"vat_id,omitempty"` // with its country prefix
}

// Address is a postal address.
type Address struct {
	Street   string `json:"street"`
	Postcode string `json:"postcode"`
	City     string `json:"city"`
	Country  string `json:"country"` // ISO 3166-1 alpha-2
}

// OneLine returns the address with its parts separated by commas.
func (a Address) OneLine() string {
	return join(", ", a.Street, join(" ", a.Postcode, a.City), a.Country)
}

// join joins the parts that are not blank, with their white space normalised.
func join(separator string, parts ...string) string {
	for i := range parts {
		parts[i] = tidy(parts[i])
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

func tidy(text string) string { return strings.Join(strings.Fields(text), " ") }

var vatScheme = reference("TaxScheme", "VAT")

func (p Party) element(role string) element {
	return aggregate(role, aggregate("Party",
		p.Address.element("PostalAddress"),
		aggregate("PartyTaxScheme", basic("CompanyID", p.VATID), vatScheme).onlyIf(p.VATID != ""),
		aggregate("PartyLegalEntity", basic("RegistrationName", p.Name)),
	))
}

func (a Address) element(name string) element {
	return aggregate(name, basic("StreetName", a.Street), basic("CityName", a.City), basic("PostalZone", a.Postcode),
		aggregate("Country", basic("IdentificationCode", a.Country)))
}
