package ubl

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html/charset"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of an incoming order.
const (
	MaxOrderBytes = 4 << 20
	maxOrderLines = 1000
	maxElements   = 100_000
)

// Order is an incoming order. It has no buyer field, because the caller must identify the buyer from the request's
// credentials and not from the document.
type Order struct {
	ID       string // the buyer's order number
	Currency string // empty if the order names none
	Address  string // delivery address; may be empty
	Lines    []OrderLine
	Note     string   // the notes of the order and of its lines
	Expires  string   // last day on which the order may be accepted; may be empty
	Total    *int64   // the total without VAT that the buyer expects
	Other    []string // names of the elements with terms that this type cannot express
}

// OrderLine is a line of an incoming order.
type OrderLine struct {
	Line
	HasPrice         bool   // the buyer stated UnitPrice
	Earliest, Latest string // requested days of delivery; may be empty
	NoBackOrder      bool
	Whole            bool // the quantity must be delivered in one shipment
}

type orderXML struct {
	XMLName  xml.Name `xml:"urn:oasis:names:specification:ubl:schema:xsd:Order-2 Order"`
	ID       string
	Currency string `xml:"DocumentCurrencyCode"`
	Type     string `xml:"OrderTypeCode"`
	Note     []string
	Expires  string  `xml:"ValidityPeriod>EndDate"`
	Total    *string `xml:"AnticipatedMonetaryTotal>TaxExclusiveAmount"`
	Delivery []deliveryXML
	Lines    []struct {
		Note     []string
		LineItem lineXML
	} `xml:"OrderLine"`
	Rest []anyXML `xml:",any"`
}

type anyXML struct{ XMLName xml.Name }

// otherTerms lists the elements of an order or line that affect the deal, but that Order cannot express.
var otherTerms = []string{
	"AllowanceCharge", "DeliveryTerms", "PaymentTerms", "PaymentMeans", "TransactionConditions", "AccountingCustomerParty",
	"FreightForwarderParty", "RequestedInvoiceCurrencyCode", "OrderedShipment", "SubLineItem", "WarrantyValidityPeriod",
	"MaximumBackorderQuantity", "MinimumBackorderQuantity",
}

type deliveryXML struct {
	Quantity string
	Location *struct{ Address addressXML } `xml:"DeliveryLocation"`
	Address  *addressXML                   `xml:"DeliveryAddress"`
	Party    *struct {
		Name          string `xml:"PartyName>Name"`
		PostalAddress addressXML
	} `xml:"DeliveryParty"`
	Earliest string `xml:"RequestedDeliveryPeriod>StartDate"`
	Latest   string `xml:"RequestedDeliveryPeriod>EndDate"`
	Deadline string `xml:"LatestDeliveryDate"`
}

// delivery is the place and period that an order or line requests.
type delivery struct{ address, earliest, latest string }

// parseDelivery overrides the defaults with the terms of the Delivery elements at a path.
func parseDelivery(elements []deliveryXML, path string, defaults delivery) (delivery, error) {
	if len(elements) == 0 {
		return defaults, nil
	}
	if len(elements) > 1 {
		return delivery{}, fault.New("field", path, "delivery schedules are not supported; use one line for each delivery")
	}
	in, d := elements[0], delivery{}
	if in.Location != nil {
		d.address = in.Location.Address.oneLine()
	}
	if in.Address != nil {
		d.address = cmp.Or(d.address, in.Address.oneLine())
	}
	if in.Party != nil && d.address == "" && in.Party.PostalAddress.oneLine() != "" {
		d.address = join(", ", in.Party.Name, in.Party.PostalAddress.oneLine())
	}
	if d.address = cmp.Or(d.address, defaults.address); d.address == "" && (in.Location != nil || in.Address != nil || in.Party != nil) {
		return delivery{}, fault.New("field", path, "the place of delivery has no postal address")
	}
	earliest, earliestOK := parseDate(in.Earliest)
	latest, latestOK := parseDate(cmp.Or(in.Latest, in.Deadline))
	if !earliestOK || !latestOK || latest != "" && latest < earliest {
		return delivery{}, fault.New("field", path+"/RequestedDeliveryPeriod", "expected a start and an end as YYYY-MM-DD")
	}
	if d.earliest, d.latest = earliest, latest; earliest == "" && latest == "" {
		d.earliest, d.latest = defaults.earliest, defaults.latest
	}
	return d, nil
}

// parseDate reads an optional date, and discards its time zone.
func parseDate(text string) (day string, ok bool) {
	if text = tidy(text); text == "" {
		return "", true
	}
	date, err := time.Parse(time.DateOnly, text)
	if err != nil {
		date, err = time.Parse(time.DateOnly+"Z07:00", text)
	}
	return date.Format(time.DateOnly), err == nil
}

func (o *Order) noteOtherTerms(elements []anyXML) {
	for _, e := range elements {
		if name := e.XMLName.Local; slices.Contains(otherTerms, name) && !slices.Contains(o.Other, name) {
			o.Other = append(o.Other, name)
		}
	}
}

type addressXML struct {
	StreetName, BuildingNumber, AdditionalStreetName, PostalZone, CityName string

	Lines   []string `xml:"AddressLine>Line"`
	Country string   `xml:"Country>IdentificationCode"`
}

func (a addressXML) oneLine() string {
	street := join(", ", join(" ", a.StreetName, a.BuildingNumber), a.AdditionalStreetName, join(", ", a.Lines...))
	return Address{Street: street, Postcode: a.PostalZone, City: a.CityName, Country: a.Country}.OneLine()
}

type lineXML struct {
	ID                string
	Quantity          measureXML
	Price             *measureXML `xml:"Price>PriceAmount"`
	BaseQuantity      string      `xml:"Price>BaseQuantity"`
	Name              string      `xml:"Item>Name"`
	SellersItem       string      `xml:"Item>SellersItemIdentification>ID"`
	ManufacturersItem string      `xml:"Item>ManufacturersItemIdentification>ID"`
	Amount            *measureXML `xml:"LineExtensionAmount"`
	BackOrder         *bool       `xml:"BackOrderAllowedIndicator"`
	Partial           *bool       `xml:"PartialDeliveryIndicator"`
	Note              []string
	Delivery          []deliveryXML
	Rest              []anyXML `xml:",any"`
}

type measureXML struct {
	Value    string `xml:",chardata"`
	Unit     string `xml:"unitCode,attr"`
	Currency string `xml:"currencyID,attr"`
}

// ParseOrder reads a UBL Order. The error codes are "too_large", "request_form" and "field". A "field" error
// includes the path of the invalid element.
func ParseOrder(data []byte) (*Order, error) {
	if len(data) > MaxOrderBytes {
		return nil, fault.New("too_large", "", fmt.Sprintf("the order exceeds the limit of %d bytes", MaxOrderBytes))
	}
	var in orderXML
	err := checkStructure(data)
	if err == nil {
		err = newDecoder(data).Decode(&in)
	}
	if err != nil {
		return nil, fault.New("request_form", "", "the document is not a UBL order: "+err.Error())
	}
	order := &Order{ID: tidy(in.ID), Currency: tidy(in.Currency)}
	if order.ID == "" {
		return nil, fault.New("field", "ID", "the order number is missing")
	}
	if len(in.Lines) == 0 || len(in.Lines) > maxOrderLines {
		return nil, fault.New("field", "OrderLine", fmt.Sprintf("expected 1 to %d lines", maxOrderLines))
	}
	requested, err := parseDelivery(in.Delivery, "Delivery", delivery{})
	if err := cmp.Or(err, order.readTerms(in)); err != nil {
		return nil, err
	}
	notes := in.Note
	for _, line := range in.Lines {
		if err := order.addLine(line.LineItem, requested); err != nil {
			return nil, err
		}
		if note := join(" ", append(line.Note, line.LineItem.Note...)...); note != "" {
			notes = append(notes, order.Lines[len(order.Lines)-1].Item+": "+note)
		}
	}
	order.Note = join("\n", notes...)
	return order, nil
}

func (o *Order) readTerms(in orderXML) error {
	var ok bool
	if o.Expires, ok = parseDate(in.Expires); !ok {
		return fault.New("field", "ValidityPeriod/EndDate", "expected a date as YYYY-MM-DD")
	}
	if in.Total != nil {
		total, ok := parseHundredths(*in.Total)
		if !ok {
			return fault.New("field", "AnticipatedMonetaryTotal/TaxExclusiveAmount", "expected at most two decimal places")
		}
		o.Total = &total
	}
	if !slices.Contains([]string{"", "105", "220"}, tidy(in.Type)) { // codes of an ordinary order
		o.Other = append(o.Other, "OrderTypeCode")
	}
	o.noteOtherTerms(in.Rest)
	return nil
}

func newDecoder(data []byte) *xml.Decoder {
	decoder := xml.NewDecoder(bytes.NewReader(data))
	decoder.CharsetReader = charset.NewReaderLabel
	return decoder
}

// checkStructure rejects content that Decode would silently ignore, and documents that would be costly to decode.
func checkStructure(data []byte) error {
	decoder := newDecoder(data)
	for elements, depth := 0, 0; elements <= maxElements; {
		token, err := decoder.Token()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		switch token.(type) {
		case xml.Directive:
			return errors.New("document type declarations are not allowed")
		case xml.StartElement:
			if depth == 0 && elements > 0 {
				return errors.New("it has more than one root element")
			}
			elements, depth = elements+1, depth+1
		case xml.EndElement:
			depth--
		}
	}
	return fmt.Errorf("it has more than %d elements", maxElements)
}

func (o *Order) addLine(in lineXML, defaults delivery) error {
	invalid := func(path, reason string) error {
		return fault.New("field", fmt.Sprintf("OrderLine[%d]/LineItem/%s", len(o.Lines)+1, path), reason)
	}
	line := OrderLine{HasPrice: in.Price != nil, Line: Line{
		ID: tidy(in.ID), Item: cmp.Or(tidy(in.SellersItem), tidy(in.ManufacturersItem)), Name: tidy(in.Name),
		Unit: in.Quantity.Unit,
	}}
	if line.Item == "" {
		return invalid("Item/SellersItemIdentification/ID", "the part number is missing")
	}
	var ok bool
	if line.Quantity, ok = parseQuantity(in.Quantity.Value); !ok {
		return invalid("Quantity", "expected a whole number above zero")
	}
	requested, err := parseDelivery(in.Delivery, fmt.Sprintf("OrderLine[%d]/LineItem/Delivery", len(o.Lines)+1), defaults)
	if err != nil {
		return err
	}
	if len(o.Lines) > 0 && requested.address != o.Address {
		return invalid("Delivery", "the lines have different delivery addresses; send one order for each address")
	}
	if len(in.Delivery) > 0 && in.Delivery[0].Quantity != "" {
		if delivered, _ := parseQuantity(in.Delivery[0].Quantity); delivered != line.Quantity {
			return invalid("Delivery/Quantity", "expected the quantity of the line")
		}
	}
	o.Address, line.Earliest, line.Latest = requested.address, requested.earliest, requested.latest
	line.NoBackOrder, line.Whole = in.BackOrder != nil && !*in.BackOrder, in.Partial != nil && !*in.Partial
	o.noteOtherTerms(in.Rest)
	if !line.HasPrice && in.Amount != nil { // the amount implies a price
		line.HasPrice, in.Price, in.BaseQuantity = true, in.Amount, in.Quantity.Value
	}
	if line.HasPrice {
		base, ok := parseQuantity(cmp.Or(in.BaseQuantity, "1"))
		if !ok {
			return invalid("Price/BaseQuantity", "expected a whole number above zero")
		}
		price, ok := parseHundredths(in.Price.Value)
		if !ok || price%base != 0 {
			return invalid("Price/PriceAmount", "expected a unit price with at most two decimal places")
		}
		if o.Currency = cmp.Or(o.Currency, in.Price.Currency); in.Price.Currency != o.Currency {
			return invalid("Price/PriceAmount", "the currency differs from the order's currency")
		}
		line.UnitPrice = price / base
	}
	o.Lines = append(o.Lines, line)
	return nil
}

var decimalPattern = regexp.MustCompile(`^\+?(\d{1,9})(?:\.(\d{0,2})0*)?$`)

func parseHundredths(text string) (int64, bool) {
	match := decimalPattern.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil {
		return 0, false
	}
	hundredths, err := strconv.ParseInt(match[1]+(match[2] + "00")[:2], 10, 64)
	return hundredths, err == nil
}

func parseQuantity(text string) (int64, bool) {
	hundredths, ok := parseHundredths(text)
	return hundredths / 100, ok && hundredths > 0 && hundredths%100 == 0
}
