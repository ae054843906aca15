package orders

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

// ParseUBL reads a UBL order. An order with an address is for delivery, and an order without one is for collection.
func ParseUBL(data []byte) (Draft, error) {
	in, err := ubl.ParseOrder(data)
	if err != nil {
		return Draft{}, err
	}
	d := Draft{Terms: Terms{Method: Pickup, Address: in.Address, Reference: in.ID, Note: in.Note}, Currency: in.Currency}
	d.expires, d.expected, d.declined = in.Expires, in.Total, in.Other
	if in.Address != "" {
		d.Method, d.chooseMethod = Courier, true
	}
	for _, line := range in.Lines {
		item := Item{ID: line.ID, Number: line.Item, Quantity: line.Quantity, Unit: line.Unit}
		item.Schedule = Schedule{Earliest: line.Earliest, Latest: line.Latest, Whole: line.Whole}
		item.NoBackOrder = line.NoBackOrder
		if slices.Contains([]string{"EA", "H87", "NAR", "PCE"}, item.Unit) { // alternative unit codes for "piece"
			item.Unit = parts.Piece
		}
		if line.HasPrice {
			item.Price = &line.UnitPrice
		}
		d.Items = append(d.Items, item)
	}
	return d, nil
}

func (l Line) document() ubl.Line {
	return ubl.Line{ID: l.ID, Item: l.Number, Name: l.Name, Unit: l.Unit, UnitPrice: l.Price}
}

// Document returns the UBL despatch advice for a shipment. Shipments are numbered from 1; passing 0 returns the UBL
// order response instead.
func (s *Service) Document(ctx context.Context, by authz.Principal, id, shipment int64) ([]byte, error) {
	return parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) ([]byte, error) {
		o, err := load(tx, by, id)
		if err != nil || shipment < 0 || shipment > int64(len(o.Shipments)) {
			return nil, cmp.Or(err, store.ErrNotFound)
		}
		seller, buyer, err := billing.Parties(tx, o.Client)
		if err != nil {
			return nil, err
		}
		if shipment == 0 {
			return o.response(seller, buyer), nil
		}
		return o.despatchAdvice(shipment, seller, buyer), nil
	})
}

func (o *Order) response(seller, buyer ubl.Party) []byte {
	response := ubl.OrderResponse{
		ID: o.Number(), Date: o.Day, OrderID: o.Reference, Code: ubl.Accepted, Currency: o.Currency,
		Seller: seller, Buyer: buyer, Address: o.Address, Fee: o.Fee,
	}
	var changes []string
	for _, change := range o.Deviations() {
		changes = append(changes, change.String())
	}
	switch response.Note = strings.Join(changes, " "); {
	case o.State.Undecided():
		response.Code = ubl.Received
	case o.State == Cancelled:
		response.Code = ubl.Rejected
	case changes != nil:
		response.Code = ubl.Changed
	}
	for i, l := range o.Lines {
		if o.State != Cancelled && l.deviations() != nil {
			response.ChangedLines = append(response.ChangedLines, i)
		}
		line := l.document()
		if line.Quantity = l.Quantity - l.Cancelled; !o.State.Undecided() && line.Quantity > 0 {
			line.Promised = l.Promised
		}
		response.Lines = append(response.Lines, line)
	}
	return response.XML()
}

func (o *Order) despatchAdvice(position int64, seller, buyer ubl.Party) []byte {
	shipment := o.Shipments[position-1]
	advice := ubl.DespatchAdvice{
		ID: fmt.Sprint(o.Number(), "-", position), Date: shipment.Day, OrderID: cmp.Or(o.Reference, o.Number()),
		Seller: seller, Buyer: buyer, Address: shipment.Address, Tracking: shipment.Tracking,
	}
	for _, shipped := range shipment.Lines {
		line := o.Lines[shipped.Line].document()
		line.Quantity, line.Outstanding = shipped.Quantity, shipped.Outstanding
		advice.Lines = append(advice.Lines, line)
	}
	return advice.XML()
}

// Invoices returns an order's invoices and credit notes, oldest first.
func (s *Service) Invoices(ctx context.Context, by authz.Principal, id int64) ([]billing.Document, error) {
	permission := authz.ManageBilling
	if by.Client != 0 {
		permission = authz.ViewInvoices
	}
	return parts.Read(ctx, s.DB, by, permission, func(tx *store.Tx) ([]billing.Document, error) {
		o, err := load(tx, by, id)
		if err != nil {
			return nil, err
		}
		return billing.OfSource(tx, o.source())
	})
}
