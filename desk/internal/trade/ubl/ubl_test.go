package ubl

import (
	"bytes"
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl/ubltest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func TestOfficialOrderIsRead(t *testing.T) {
	data, err := os.ReadFile(ubltest.SharedFile(t, "ubl-2.1-examples/UBL-Order-2.1-Example.xml"))
	if err != nil {
		t.Fatal(err)
	}
	want := &Order{
		ID: "34", Currency: "SEK", Address: "Rådhusgatan 5, 2nd floor, 11000 Stockholm, SE", Expires: "2010-01-31",
		Note:  "Information text for the whole order\nSItemNo001: Freetext note on line 1\nSItemNo011: Freetext note on line 2",
		Other: []string{"DeliveryTerms", "AllowanceCharge"},
	}
	for _, line := range []Line{
		{ID: "1", Item: "SItemNo001", Name: "Falu Rödfärg", Quantity: 120, UnitPrice: 50_00, Unit: "LTR"},
		{ID: "2", Item: "SItemNo011", Name: "Pensel 20 mm", Quantity: 15, UnitPrice: 15_00, Unit: "C62"},
	} {
		want.Lines = append(want.Lines, OrderLine{Line: line, HasPrice: true, Earliest: "2010-02-10", Latest: "2010-02-25", Whole: true})
	}
	if got, err := ParseOrder(data); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}

var smallOrder = string(document("Order", []element{
	basic("ID", "PO-1"),
	basic("DocumentCurrencyCode", "EUR"),
	aggregate("OrderLine", aggregate("LineItem",
		basic("Quantity", "4.000"),
		aggregate("Price", amount("PriceAmount", 125_00, "EUR"), basic("BaseQuantity", "10")),
		Line{Item: "BP-1", Name: "Pad"}.item(element{}),
	)),
}))

func TestOrderEncodings(t *testing.T) {
	for _, text := range []string{
		"\ufeff" + strings.Replace(smallOrder, "Pad", "Öl", 1),
		strings.NewReplacer("UTF-8", "ISO-8859-1", "Pad", "\xd6l").Replace(smallOrder),
	} {
		order, err := ParseOrder([]byte(text))
		if err != nil || order.Lines[0].Line != (Line{Item: "BP-1", Name: "Öl", Quantity: 4, UnitPrice: 12_50}) {
			t.Errorf("got %+v, %v", order, err)
		}
	}
}

func TestBadOrderNamesTheField(t *testing.T) {
	for _, test := range []struct{ old, new, code, text string }{
		{"PO-1", " ", "field", "order number"},
		{"4.000", "1.5", "field", "OrderLine[1]/LineItem/Quantity"},
		{"4.000", "-4", "field", "Quantity"},
		{"4.000", "99999999999999999999", "field", "Quantity"},
		{">10<", ">0<", "field", "BaseQuantity"},
		{"125.00", "125.01", "field", "PriceAmount"},
		{`"EUR"`, `"SEK"`, "field", "currency"},
		{"</Order>", "<cac:OrderLine/></Order>", "field", "OrderLine[2]/LineItem/Item"},
		{"Order-2", "Invoice-2", "request_form", "name space"},
		{"</Order>", "", "request_form", "EOF"},
		{"</Order>", "</Order><Order/>", "request_form", "root"},
		{"<Order", `<!DOCTYPE Order [<!ENTITY a "b">]><Order`, "request_form", "declarations"},
		{"Pad", strings.Repeat("<a>", maxElements), "request_form", "elements"},
		{"Pad", strings.Repeat("a", MaxOrderBytes), "too_large", "limit"},
	} {
		_, err := ParseOrder([]byte(strings.Replace(smallOrder, test.old, test.new, 1)))
		if fault.Code(err) != test.code || !strings.Contains(err.Error(), test.text) {
			t.Errorf("%q replaced by %.30q: %v", test.old, test.new, err)
		}
	}
}

func FuzzParseOrder(f *testing.F) {
	f.Add([]byte(smallOrder))
	f.Fuzz(func(t *testing.T, data []byte) {
		order, err := ParseOrder(data)
		if err != nil {
			return
		}
		for _, line := range order.Lines {
			if line.Item == "" || line.Quantity <= 0 || line.UnitPrice < 0 {
				t.Errorf("accepted %+v", line)
			}
		}
	})
}

func TestDocumentsMatchGoldenFilesAndSchemas(t *testing.T) {
	seller := Party{"Garage de Lyon", Address{"1 rue Exemple", "69001", "Lyon", "FR"}, "FR00123456789"}
	buyer := Party{Name: "Vans & <Trucks>", Address: Address{Country: "FR"}}
	lines := []Line{{Item: "BP-1", Name: "Pad", Quantity: 2, UnitPrice: 50_00, Rate: 20_00, Promised: "2026-05-06", Outstanding: 1}}
	invoice := Invoice{
		ID: "INV-1", Date: "2026-05-04", Due: "2026-06-03", Reference: "PO-1", Currency: "EUR",
		Seller: seller, Buyer: buyer, Lines: lines, Category: StandardRate, Net: 100_00, VAT: 20_00,
		Taxes: []Tax{{Rate: 20_00, Net: 100_00, VAT: 20_00}},
	}
	credit := invoice
	credit.ID, credit.Credits, credit.Terms = "CN-1", "INV-1", "Credited to your account."
	for name, got := range map[string][]byte{
		"invoice":     invoice.XML(),
		"credit-note": credit.XML(),
		"order-response": OrderResponse{
			ID: "17", Date: "2026-05-04", OrderID: "PO-1", Code: Accepted, Currency: "EUR",
			Seller: seller, Buyer: buyer, Lines: lines,
		}.XML(),
		"despatch-advice": DespatchAdvice{
			ID: "17-1", Date: "2026-05-05", OrderID: "PO-1", Address: "Depot 2, Lyon", Tracking: "T-9",
			Seller: seller, Buyer: buyer, Lines: lines,
		}.XML(),
	} {
		path := "testdata/" + name + ".xml"
		if *update {
			if err := os.WriteFile(path, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(path); !bytes.Equal(got, want) {
			t.Errorf("%s differs (%v):\n%s", path, err, got)
		}
		ubltest.CheckSchema(t, got)
	}
}
