package ubl

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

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
}

// OrderLine is a line of an incoming order.
type OrderLine struct {
	Line
	HasPrice bool // the buyer stated UnitPrice
}

type orderXML struct {
	XMLName  xml.Name `xml:"urn:oasis:names:specification:ubl:schema:xsd:Order-2 Order"`
	ID       string
	Currency string     `xml:"DocumentCurrencyCode"`
	Location addressXML `xml:"Delivery>DeliveryLocation>Address"`
	Address  addressXML `xml:"Delivery>DeliveryAddress"`
	Lines    []struct {
		LineItem lineXML
	} `xml:"OrderLine"`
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
	order := &Order{
		ID: tidy(in.ID), Currency: tidy(in.Currency), Address: cmp.Or(in.Location.oneLine(), in.Address.oneLine()),
	}
	if order.ID == "" {
		return nil, fault.New("field", "ID", "the order number is missing")
	}
	if len(in.Lines) == 0 || len(in.Lines) > maxOrderLines {
		return nil, fault.New("field", "OrderLine", fmt.Sprintf("expected 1 to %d lines", maxOrderLines))
	}
	for _, line := range in.Lines {
		if err := order.addLine(line.LineItem); err != nil {
			return nil, err
		}
	}
	return order, nil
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

func (o *Order) addLine(in lineXML) error {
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
