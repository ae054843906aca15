package orders

import (
	"crypto/rand"
	"encoding/xml"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl/ubltest"
)

// placeUBL orders two oil filters for each of the given lines.
func (f fixture) placeUBL(head string, lines ...string) (*Order, error) {
	text := `<Order xmlns="urn:oasis:names:specification:ubl:schema:xsd:Order-2"><ID>PO-1</ID>` + head
	for _, line := range lines {
		text += `<OrderLine><LineItem><Quantity>2</Quantity>` + line +
			`<Item><SellersItemIdentification><ID>OIL-1</ID></SellersItemIdentification></Item></LineItem></OrderLine>`
	}
	draft, err := ParseUBL([]byte(text + `</Order>`))
	if err != nil {
		return nil, err
	}
	return f.Place(f.ctx, buyer, rand.Text(), draft)
}

const toNantes = `<Delivery><DeliveryLocation><Address><CityName>Nantes</CityName></Address></DeliveryLocation></Delivery>`

func period(element, day string) string {
	return fmt.Sprintf(`<Delivery><RequestedDeliveryPeriod><%[1]s>%[2]s</%[1]s></RequestedDeliveryPeriod></Delivery>`, element, day)
}

func TestUBLTermsAreHonouredOrReported(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "OIL-1", 100)
	for _, test := range []struct{ head, line, want string }{
		{"", "", "AP  2027-03-05 "},
		{"", toNantes, "AP Nantes 2027-03-08 8.00"},
		{`<Delivery><DeliveryParty><PartyName><Name>Depot</Name></PartyName><PostalAddress><CityName>Brest</CityName>` +
			`</PostalAddress></DeliveryParty></Delivery>`, "", "AP Depot, Brest 2027-03-08 8.00"},
		{toNantes, period("StartDate", "2027-06-01+02:00"), "AP Nantes 2027-06-01 8.00"},
		{toNantes, period("EndDate", "2027-03-06"), "CA Nantes 2027-03-08 8.00"},
		{`<PaymentTerms><Note>90 days</Note></PaymentTerms>`, "", "CA  2027-03-05 "},
		{`<AnticipatedMonetaryTotal><TaxExclusiveAmount>19.98</TaxExclusiveAmount></AnticipatedMonetaryTotal>`, toNantes,
			"CA Nantes 2027-03-08 8.00"},
	} {
		o, err := f.placeUBL(test.head, test.line)
		f.must(err)
		data, err := f.Document(f.ctx, buyer, o.ID, 0)
		var response struct {
			OrderResponseCode, Note string
			Address                 string `xml:"Delivery>DeliveryAddress>AddressLine>Line"`
			Fee                     string `xml:"AllowanceCharge>Amount"`
			Promised                string `xml:"OrderLine>LineItem>Delivery>PromisedDeliveryPeriod>EndDate"`
		}
		f.must(errors.Join(err, xml.Unmarshal(data, &response)))
		f.equal(strings.TrimSpace(test.want), response.OrderResponseCode, response.Address, response.Promised, response.Fee)
		if (response.Note != "") != (response.OrderResponseCode == "CA") {
			t.Errorf("the response %s has the note %q", response.OrderResponseCode, response.Note)
		}
		ubltest.CheckSchema(t, data)
	}
}

func TestImpossibleUBLTermsAreRefused(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "OIL-1", 3)
	const inStock = `<BackOrderAllowedIndicator>false</BackOrderAllowedIndicator>`
	before := f.rows()
	for _, test := range [][]string{
		{"", toNantes, ""},
		{"", toNantes + toNantes},
		{"", inStock, inStock},
		{"", `<LineExtensionAmount>10.00</LineExtensionAmount>`},
		{"", `<Delivery><Quantity>1</Quantity></Delivery>`},
		{`<Delivery><DeliveryLocation><ID>7300010000001</ID></DeliveryLocation></Delivery>`, ""},
		{`<ValidityPeriod><EndDate>2027-03-04</EndDate></ValidityPeriod>`, ""},
		{period("StartDate", "2030-01-01"), ""},
		{period("EndDate", "soon"), ""},
	} {
		_, err := f.placeUBL(test[0], test[1:]...)
		f.refused(err, i18n.Raw("field"))
	}
	f.equal(fmt.Sprint(before), f.rows())
}

func TestShipmentsFollowTheBuyersSchedule(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "OIL-1", 4)
	o, err := f.placeUBL("", period("StartDate", "2027-06-01"), `<PartialDeliveryIndicator>false</PartialDeliveryIndicator>`)
	f.must(err)
	f.refused(f.apply(supplier, o, Ship, 2, 2), i18n.M("parts.error.early"))
	f.refused(f.apply(supplier, o, Ship, 0, 1), i18n.M("parts.error.whole"))
	f.must(f.apply(supplier, o, Ship, 0, 2))
	waiting, err := f.Awaiting(f.ctx, supplier)
	f.equal("0 <nil>", len(waiting.Items), err)
}

func TestBatchOfASupersededPartIsSubstituted(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "PAD-0", 1)
	f.must(f.Carts().Add(f.ctx, buyer, "k", Addition{Item: Item{Number: "PAD-0", Quantity: 1}, VINs: []string{clio, otherClio}}))
	o, err := f.Carts().Checkout(f.ctx, buyer, 1, Draft{Terms: Terms{Method: Pickup}})
	f.must(err)
	f.equal("PAD-0 PAD-1", o.Lines[0].Number, o.Lines[1].Number)
}
