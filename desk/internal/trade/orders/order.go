package orders

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
)

// State is a stage of an order. Its values are stored.
type State string

// The states.
const (
	AwaitingApproval State = "awaiting_approval"
	WarrantyReview   State = "warranty_review"
	Confirmed        State = "confirmed"
	PartlyShipped    State = "partly_shipped"
	Shipped          State = "shipped"
	Delivered        State = "delivered"
	Cancelled        State = "cancelled"
)

// States lists every state.
var States = []State{AwaitingApproval, WarrantyReview, Confirmed, PartlyShipped, Shipped, Delivered, Cancelled}

// Label returns the state's name for display.
func (s State) Label() i18n.Message { return i18n.M("parts.state." + string(s)) }

// Undecided reports whether the order still needs an approval.
func (s State) Undecided() bool { return s == AwaitingApproval || s == WarrantyReview }

// Order is an order in its stored form.
type Order struct {
	ID         int64  `json:"-"` // 0 in a test order
	Client     int64  `json:"-"`
	ClientName string `json:"-"`
	State      State  `json:"-"`

	Terms
	Revision  int64         `json:"revision"`
	Account   int64         `json:"account"` // the user who placed the order
	Day       string        `json:"day"`
	Catalogue string        `json:"catalogue"` // digest of the catalogue version used for pricing
	Currency  string        `json:"currency"`
	Fee       int64         `json:"fee"`
	Claim     string        `json:"claim,omitempty"`   // ID of the warranty case
	Claimed   []ClaimedPart `json:"claimed,omitempty"` // the claim's parts when the order was placed
	Lines     []Line        `json:"lines"`
	Shipments []Shipment    `json:"shipments,omitempty"`
	Events    []Event       `json:"events"`

	Expected *int64   `json:"expected,omitempty"` // the total that a UBL order anticipated
	Declined []string `json:"declined,omitempty"` // UBL elements whose terms the seller's own terms replace
}

// Line is a quantity of one part, optionally for one vehicle.
type Line struct {
	ID     string `json:"id"` // the buyer's line ID, or else the line number
	Part   int64  `json:"part"`
	Number string `json:"number"`
	Name   string `json:"name"`
	Unit   string `json:"unit"`
	VIN    string `json:"vin,omitempty"`
	// FitUnchecked is true if the vehicle's model is unknown, so that the desk could not check that the part fits.
	FitUnchecked bool          `json:"fit_unchecked,omitempty"`
	Wear         parts.Wear    `json:"wear,omitempty"`
	Quantity     int64         `json:"quantity"`
	Price        int64         `json:"price"` // per unit
	LeadDays     int64         `json:"lead_days"`
	Promised     string        `json:"promised"` // promised delivery date
	Reservations []Reservation `json:"reservations,omitempty"`
	Shipped      int64         `json:"shipped"`
	Cancelled    int64         `json:"cancelled"`
	// ToFit is the delivered quantity that has not been added to a repair order and is not being returned.
	ToFit int64 `json:"to_fit"`

	Schedule
	Dispatch string `json:"dispatch,omitempty"` // first day on which the line may be shipped
}

// Reservation is stock that is set aside for a line.
type Reservation struct {
	Warehouse int64  `json:"warehouse"`
	Name      string `json:"name"` // warehouse name
	Days      int64  `json:"days"`
	Quantity  int64  `json:"quantity"`
}

// Shipment is a consignment. Each is invoiced separately.
type Shipment struct {
	Day       string        `json:"day"`
	Address   string        `json:"address"`
	Tracking  string        `json:"tracking"`
	Lines     []ShippedLine `json:"lines"`   // in the same sequence as the lines of the invoice; see Omitted
	Invoice   int64         `json:"invoice"` // ID of the latest invoice; 0 if nothing was charged
	Delivered bool          `json:"delivered"`

	InvoiceNumber string `json:"invoice_number,omitempty"`
	Due           string `json:"due,omitempty"` // of the invoice
}

// ShippedLine is the part of an order line that one shipment contains.
type ShippedLine struct {
	Line        int   `json:"line"` // index in Order.Lines
	Quantity    int64 `json:"quantity"`
	Outstanding int64 `json:"outstanding"`       // quantity that remained to be shipped after this shipment
	Returned    int64 `json:"returned"`          // quantity returned, including returns that await a decision
	Withheld    int64 `json:"withheld"`          // the part of Returned that was deducted from Line.ToFit
	Warehouse   int64 `json:"warehouse"`         // ID of the warehouse that restocks any returns
	Omitted     bool  `json:"omitted,omitempty"` // the latest invoice lacks this line, because all of it had been returned
}

// Event is a step in the history of an order or request.
type Event struct {
	At      time.Time `json:"at"`
	Action  string    `json:"action"`
	Receipt int64     `json:"receipt"`
}

// Outstanding returns the quantity that remains to be shipped.
func (l Line) Outstanding() int64 { return l.Quantity - l.Shipped - l.Cancelled }

// Reserved returns the quantity that can be shipped now.
func (l Line) Reserved() (quantity int64) {
	for _, r := range l.Reservations {
		quantity += r.Quantity
	}
	return quantity
}

// BackOrdered returns the quantity that is waiting for stock.
func (l Line) BackOrdered() int64 { return l.Outstanding() - l.Reserved() }

// Number returns the seller's order number.
func (o *Order) Number() string { return fmt.Sprintf("P-%d", o.ID) }

// Path returns the URL path of an order's page, on the staff site and the portal.
func Path(id int64) string { return fmt.Sprintf("/parts/orders/%d", id) }

// Amount converts a number of hundredths to an amount in the order's currency.
func (o *Order) Amount(hundredths int64) scalar.Amount {
	return scalar.Amount{Hundredths: hundredths, Currency: o.Currency}
}

// Total returns the value of the order when it was placed, including the delivery fee.
func (o *Order) Total() scalar.Amount {
	total := o.Fee
	for _, l := range o.Lines {
		total += l.Quantity * l.Price
	}
	return o.Amount(total)
}

func (o *Order) source() string { return fmt.Sprint("order/", o.ID) }

func (o *Order) outstanding() bool {
	return slices.ContainsFunc(o.Lines, func(l Line) bool { return l.Outstanding() > 0 })
}

func (o *Order) inTransit() bool {
	return slices.ContainsFunc(o.Shipments, func(s Shipment) bool { return !s.Delivered })
}

// advance recomputes the order's state from its lines and shipments.
func (o *Order) advance() {
	switch {
	case len(o.Shipments) == 0 && o.outstanding():
	case len(o.Shipments) == 0:
		o.State = Cancelled
	case o.outstanding():
		o.State = PartlyShipped
	case o.inTransit():
		o.State = Shipped
	default:
		o.State = Delivered
	}
}

const (
	orderColumns = `id, customer, ` + clientName + `, state, detail`
	selectOrder  = `SELECT ` + orderColumns + ` FROM part_orders WHERE `
)

func scanOrder(row store.Row) (*Order, error) {
	o := &Order{}
	return o, row.Scan(&o.ID, &o.Client, &o.ClientName, &o.State, store.JSON(o))
}

func load(tx *store.Tx, by authz.Principal, id int64) (*Order, error) {
	return store.One(tx, scanOrder, selectOrder+`id = ? AND `+scope(by), id)
}

func save(tx *store.Tx, o *Order) error {
	var awaited []int64
	for _, l := range o.Lines {
		if l.BackOrdered() > 0 {
			awaited = append(awaited, l.Part)
		}
	}
	return errors.Join(
		tx.Exec(`UPDATE part_orders SET state = ?, detail = ? WHERE id = ?`, o.State, store.JSON(o), o.ID),
		tx.Exec(`DELETE FROM back_orders WHERE order_id = ?`, o.ID),
		tx.Exec(`INSERT INTO back_orders (part, order_id)
			SELECT DISTINCT value, ? FROM json_each(?) WHERE value IS NOT NULL`, o.ID, store.JSON(&awaited)),
	)
}

// Get returns an order, or store.ErrNotFound if the user may not see it.
func (s *Service) Get(ctx context.Context, by authz.Principal, id int64) (*Order, error) {
	return parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) (*Order, error) { return load(tx, by, id) })
}

// Filter selects orders. The zero value selects all that the user may see.
type Filter struct {
	State     State
	Warranty  bool
	Reference string     // the buyer's whole reference, however it is punctuated
	Sort      store.Sort // by "date", "reference" or "state"
	After     string
}

// compactReference is the expression of the index part_orders_by_reference.
var compactReference = search.CompactSQL("coalesce(detail ->> 'reference', '')")

// List returns a page of orders, by default newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, f Filter) (store.Page[*Order], error) {
	q := store.Query{
		Select: orderColumns, From: "part_orders", Where: scope(by), Key: []string{"id"}, Descending: true, After: f.After,
	}
	if f.State != "" {
		if err := checkChoice("state", f.State, States); err != nil {
			return store.Page[*Order]{}, err
		}
		q.Where, q.Args = q.Where+" AND state = ?", []any{f.State}
	}
	if f.Warranty {
		q.Where += " AND warranty"
	}
	if f.Reference != "" {
		q.Where, q.Args = q.Where+" AND "+compactReference+" = "+search.CompactSQL("?"), append(q.Args, f.Reference)
	}
	if f.Sort.Column == "date" {
		q.Descending = f.Sort.Descending
	}
	q = q.Sorted(f.Sort, map[string]string{"reference": compactReference, "state": "state"})
	return parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) (store.Page[*Order], error) {
		return store.List(tx, scanOrder, q)
	})
}

// Awaiting returns the oldest orders that the user can approve or ship. Next is set if there may be more.
func (s *Service) Awaiting(ctx context.Context, by authz.Principal) (store.Page[*Order], error) {
	states := []State{AwaitingApproval, WarrantyReview, Confirmed, PartlyShipped}
	page, err := parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) (store.Page[*Order], error) {
		return store.List(tx, scanOrder, store.Query{
			Select: orderColumns, From: "part_orders", Where: scope(by) + " AND state IN (SELECT value FROM json_each(?))",
			Args: []any{store.JSON(&states)}, Key: []string{"+id"},
		})
	})
	today := s.DB.Now().In(cases.ZoneAt(s.WorkingDays(ctx).Zone, 0)).Format(time.DateOnly)
	page.Items = slices.DeleteFunc(page.Items, func(o *Order) bool {
		due := slices.ContainsFunc(o.Lines, func(l Line) bool { return l.shippable(today) })
		return o.Allows(by, Approve) != nil && (o.Allows(by, Ship) != nil || !due)
	})
	return page, err
}

// Values lists the States, for the description of the API.
func (State) Values() (names []string) {
	for _, state := range States {
		names = append(names, string(state))
	}
	return names
}
