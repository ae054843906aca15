package trade

import (
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

type page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty" doc:"the parameter after for the next page; absent on the last page"`
}

func newPage[From, To any](from store.Page[From], convert func(From) To) page[To] {
	to := page[To]{Items: []To{}, Next: from.Next}
	for _, item := range from.Items {
		to.Items = append(to.Items, convert(item))
	}
	return to
}

type part struct {
	Number       string          `json:"number"`
	Name         string          `json:"name"`
	Unit         string          `json:"unit"`
	Currency     string          `json:"currency"`
	ListPrice    int64           `json:"list_price"`
	Price        int64           `json:"price" doc:"after the caller's contract discount"`
	Fits         []parts.Fitment `json:"fits,omitempty"`
	SupersededBy string          `json:"superseded_by,omitempty"`
	Oversized    bool            `json:"oversized"`
	LeadDays     int64           `json:"lead_days" doc:"working days for a back order"`
	Stock        []level         `json:"stock,omitempty"`
}

type level struct {
	Warehouse string `json:"warehouse"`
	Available int64  `json:"available"`
	Days      int64  `json:"days" doc:"working days until despatch"`
}

func newPart(o parts.Offer) part {
	p := part{
		Number: o.Number, Name: o.Name, Unit: o.Unit, Currency: o.Net.Currency, ListPrice: o.Price, Price: o.Net.Hundredths,
		Fits: o.Fits, SupersededBy: o.Successor, Oversized: o.Oversized, LeadDays: o.LeadDays,
	}
	for _, l := range o.Stock {
		p.Stock = append(p.Stock, level{l.Name, l.Available(), l.Days})
	}
	return p
}

type booked struct {
	Items   int                  `json:"items"`
	Changes []orders.StockChange `json:"changes,omitempty" doc:"in a test: the quantities before and after"`
}

type order struct {
	ID       int64        `json:"id,omitempty" doc:"absent for a test order"`
	Revision int64        `json:"revision"`
	State    orders.State `json:"state"`
	Client   int64        `json:"client" doc:"0 for the host's own workshop"`
	Buyer    string       `json:"buyer,omitempty"`
	Day      string       `json:"day"`
	orders.Terms
	Currency  string     `json:"currency"`
	Fee       int64      `json:"fee"`
	Total     int64      `json:"total" doc:"as ordered, including the fee"`
	Lines     []line     `json:"lines"`
	Shipments []shipment `json:"shipments,omitempty"`
	Receipt   int64      `json:"receipt,omitempty" doc:"ID of the receipt for this revision"`
	Changes   []string   `json:"changes,omitempty" doc:"how the order differs from the buyer's request"`
}

type line struct {
	ID           string `json:"id"`
	Number       string `json:"number"`
	Name         string `json:"name"`
	VIN          string `json:"vin,omitempty"`
	FitUnchecked bool   `json:"fit_unchecked,omitempty" doc:"the vehicle's model was unknown"`
	Quantity     int64  `json:"quantity"`
	Price        int64  `json:"price"`
	Promised     string `json:"promised" doc:"day of delivery; an estimate until the order is confirmed"`
	Reserved     int64  `json:"reserved"`
	BackOrdered  int64  `json:"back_ordered"`
	Shipped      int64  `json:"shipped"`
	Cancelled    int64  `json:"cancelled"`
	orders.Schedule
}

type shipment struct {
	Day       string `json:"day"`
	Tracking  string `json:"tracking,omitempty"`
	Invoice   int64  `json:"invoice,omitempty"`
	Delivered bool   `json:"delivered"`
}

func newOrder(o *orders.Order) order {
	view := order{
		ID: o.ID, Revision: o.Revision, State: o.State, Client: o.Client, Buyer: o.ClientName, Day: o.Day, Terms: o.Terms,
		Currency: o.Currency, Fee: o.Fee, Total: o.Total().Hundredths,
	}
	if len(o.Events) > 0 {
		view.Receipt = o.Events[len(o.Events)-1].Receipt
	}
	for _, change := range o.Deviations() {
		view.Changes = append(view.Changes, change.String())
	}
	for _, l := range o.Lines {
		view.Lines = append(view.Lines, line{
			ID: l.ID, Number: l.Number, Name: l.Name, VIN: l.VIN, FitUnchecked: l.FitUnchecked,
			Quantity: l.Quantity, Price: l.Price, Promised: l.Promised,
			Reserved: l.Reserved(), BackOrdered: l.BackOrdered(), Shipped: l.Shipped, Cancelled: l.Cancelled,
			Schedule: l.Schedule,
		})
	}
	for _, s := range o.Shipments {
		view.Shipments = append(view.Shipments, shipment{s.Day, s.Tracking, s.Invoice, s.Delivered})
	}
	return view
}

type returnDraft struct {
	Shipment    int    `json:"shipment" doc:"position in the order, from 1"`
	Line        int    `json:"line" doc:"position in the shipment's despatch advice, from 1"`
	Quantity    int64  `json:"quantity"`
	Reason      string `json:"reason" doc:"not_needed, wrong_part or defective"`
	Description string `json:"description"`
}

type requestedReturn struct {
	ID     int64  `json:"id"`
	Number string `json:"number"`
}
