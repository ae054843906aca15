package ubl

import (
	"cmp"
	"slices"
	"strconv"
)

// Line is a line of a document. Each kind of document uses the fields that apply to it.
type Line struct {
	ID          string // the buyer's ID for the order line; defaults to the line number
	Item        string // the seller's part number
	Name        string
	Quantity    int64
	Unit        string // UN/ECE code of the quantity's unit; defaults to C62, which means pieces
	UnitPrice   int64  // without VAT
	Promised    string // day of delivery, in an order response
	Outstanding int64  // quantity still to be shipped, in a despatch advice

	// In an invoice, Measure is an optional factor of Quantity in hundredths. Total is then the line's rounded value.
	Measure, Total int64
	Rate           int64 // VAT rate in hundredths of a per cent, in an invoice
}

func (l Line) id(index int) string { return cmp.Or(l.ID, strconv.Itoa(index+1)) }

func (l Line) item(taxCategory element) element {
	return aggregate("Item", basic("Name", l.Name), reference("SellersItemIdentification", l.Item), taxCategory)
}

// ResponseCode is the seller's decision on an order, from code list UNCL 4343.
type ResponseCode string

// The decisions.
const (
	Received ResponseCode = "AB" // not decided yet
	Accepted ResponseCode = "AP"
	Changed  ResponseCode = "CA" // accepted with the changes that the note lists
	Rejected ResponseCode = "RE"
)

// OrderResponse confirms the prices and dates of an order.
type OrderResponse struct {
	ID, Date      string
	OrderID       string // the buyer's order number; defaults to ID
	Code          ResponseCode
	Currency      string
	Seller, Buyer Party
	Lines         []Line
	Note          string
	Address       string // empty for collection
	Fee           int64  // for delivery, without VAT
	ChangedLines  []int  // indexes in Lines
}

// XML returns the document.
func (r OrderResponse) XML() []byte {
	content := []element{
		basic("UBLVersionID", "2.1"),
		basic("ID", r.ID),
		basic("IssueDate", r.Date),
		basic("OrderResponseCode", string(r.Code)),
		basic("Note", r.Note),
		basic("DocumentCurrencyCode", r.Currency),
		reference("OrderReference", cmp.Or(r.OrderID, r.ID)),
		r.Seller.element("SellerSupplierParty"),
		r.Buyer.element("BuyerCustomerParty"),
		aggregate("Delivery", aggregate("DeliveryAddress", aggregate("AddressLine", basic("Line", r.Address)))),
		aggregate("AllowanceCharge", basic("ChargeIndicator", "true"), basic("AllowanceChargeReasonCode", "FC"),
			amount("Amount", r.Fee, r.Currency)).onlyIf(r.Fee > 0),
	}
	for i, line := range r.Lines {
		content = append(content, aggregate("OrderLine", aggregate("LineItem",
			basic("ID", line.id(i)),
			basic("LineStatusCode", "3").onlyIf(slices.Contains(r.ChangedLines, i)), // "changed" in UNCL 1229
			quantity("Quantity", line.Quantity, line.Unit),
			amount("LineExtensionAmount", line.Quantity*line.UnitPrice, r.Currency),
			aggregate("Delivery", aggregate("PromisedDeliveryPeriod", basic("EndDate", line.Promised))),
			aggregate("Price", amount("PriceAmount", line.UnitPrice, r.Currency)),
			line.item(element{}),
		)))
	}
	return document("OrderResponse", content)
}

// DespatchAdvice announces one shipment.
type DespatchAdvice struct {
	ID, Date      string
	OrderID       string // the buyer's order number
	Seller, Buyer Party
	Address       string // delivery address; optional
	Tracking      string // the carrier's tracking number; optional
	Lines         []Line
}

// XML returns the document.
func (d DespatchAdvice) XML() []byte {
	content := []element{
		basic("UBLVersionID", "2.1"),
		basic("ID", d.ID),
		basic("IssueDate", d.Date),
		reference("OrderReference", d.OrderID),
		d.Seller.element("DespatchSupplierParty"),
		d.Buyer.element("DeliveryCustomerParty"),
		aggregate("Shipment", basic("ID", d.ID), aggregate("Delivery",
			basic("TrackingID", d.Tracking),
			aggregate("DeliveryAddress", aggregate("AddressLine", basic("Line", d.Address))),
		)),
	}
	for i, line := range d.Lines {
		content = append(content, aggregate("DespatchLine",
			basic("ID", strconv.Itoa(i+1)),
			quantity("DeliveredQuantity", line.Quantity, line.Unit),
			quantity("OutstandingQuantity", line.Outstanding, line.Unit).onlyIf(line.Outstanding > 0),
			aggregate("OrderLineReference", basic("LineID", line.id(i))),
			line.item(element{}),
		))
	}
	return document("DespatchAdvice", content)
}
