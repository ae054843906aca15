package orders

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Item is a requested quantity of a part.
type Item struct {
	Number   string `json:"number" doc:"with or without separators"`
	Quantity int64  `json:"quantity"`
	VIN      string `json:"vin,omitempty"`
	Price    *int64 `json:"price,omitempty" doc:"the order is refused if the unit price differs"`
	Unit     string `json:"unit,omitempty" doc:"the order is refused if the UN/ECE unit differs"`
	ID       string `json:"id,omitempty" doc:"the buyer's line ID"`
	Schedule
	NoBackOrder bool `json:"no_back_order,omitempty" doc:"the order is refused unless the quantity is in stock"`
}

// Terms are the buyer's choices for a whole order.
type Terms struct {
	Method    Method `json:"method" doc:"pickup, courier, consolidated or oversized"`
	Address   string `json:"address,omitempty" doc:"required unless the method is pickup"`
	Warehouse string `json:"warehouse,omitempty" doc:"preferred warehouse; defaults to the fastest"`
	Reference string `json:"reference,omitempty" doc:"the buyer's order number"`
	Warranty  bool   `json:"warranty,omitempty" doc:"free of charge under one vehicle's open claim"`
	Note      string `json:"note,omitempty" doc:"shown to the seller's staff"`
}

// Draft is an order as the buyer submits it.
type Draft struct {
	Terms
	Items    []Item `json:"items"`
	Total    *int64 `json:"total,omitempty" doc:"the order is refused if the total, including delivery, differs"`
	Currency string `json:"currency,omitempty" doc:"the order is refused if the currency differs"`
	Test     bool   `json:"test,omitempty" doc:"run every check and store nothing"`

	chooseMethod bool // if true, oversized delivery replaces courier delivery when a part requires it

	// Terms that only a UBL order states.
	expires  string   // last day on which the order may be placed
	expected *int64   // see Order.Expected
	declined []string // see Order.Declined
}

// ItemField returns the name under which form.Errors reports an invalid field of an item.
func ItemField(index int, name string) string { return fmt.Sprintf("items[%d].%s", index, name) }

var errTestPassed = errors.New("the test order passed")

// Place places an order. The key is an idempotency key. It may be empty for a test order.
func (s *Service) Place(ctx context.Context, by authz.Principal, key string, d Draft) (*Order, error) {
	return s.submit(ctx, by, key, d, d, func(operation) error { return nil })
}

// submit calls the prepare function and then places the order. It treats the call as a retry if an earlier call had
// the same key and identity arguments.
func (s *Service) submit(
	ctx context.Context, by authz.Principal, key string, identity, d Draft, prepare func(operation) error,
) (o *Order, err error) {
	if err := by.Require(parts.OrderParts); err != nil {
		return nil, err
	}
	if d.Test {
		key = rand.Text()
	}
	// Validation errors are reported later, so that a retry succeeds even if the order has become invalid since it
	// was placed.
	known, invalid := s.examine(ctx, by, &d)
	err = s.update(ctx, by, parts.OrderParts, func(op operation) error {
		id, err := once(op, key, identity, func() (int64, error) {
			if err := cmp.Or(prepare(op), invalid); err != nil {
				return 0, err
			}
			return op.place(d, known)
		})
		if err != nil {
			return err
		}
		if o, err = load(op.tx, by, id); err == nil && d.Test {
			o.ID, o.Events = 0, nil
			return errTestPassed
		}
		return err
	})
	if err != nil && !errors.Is(err, errTestPassed) {
		return nil, err
	}
	return o, nil
}

// vehicleFacts is the log's information about the vehicles of a draft.
type vehicleFacts struct {
	models map[string]parts.Model // keyed by VIN
	claim  Claim
}

// examine validates a draft, normalises its VINs and looks up the vehicles on the log.
func (s *Service) examine(ctx context.Context, by authz.Principal, d *Draft) (known vehicleFacts, err error) {
	d.Items, err = normalise(d.Items)
	err = cmp.Or(err, checkChoice("method", d.Method, Methods), checkText("reference", d.Reference, maxLine),
		checkText("note", d.Note, maxNote))
	if d.Method == Pickup {
		d.Address = ""
	} else {
		err = cmp.Or(err, requireText("address", d.Address, maxText))
	}
	if err != nil {
		return known, err
	}
	known.models = map[string]parts.Model{}
	for _, item := range d.Items {
		if d.Warranty && (item.VIN == "" || item.VIN != d.Items[0].VIN) {
			return known, errNoClaim
		}
		if _, seen := known.models[item.VIN]; !seen && item.VIN != "" {
			known.models[item.VIN] = s.Vehicles.Model(ctx, by, item.VIN)
		}
	}
	if d.Warranty {
		known.claim, err = s.chooseClaim(ctx, by, d.Items)
	}
	return known, err
}

// normalise returns a validated copy of items.
func normalise(items []Item) ([]Item, error) {
	if len(items) == 0 || len(items) > MaxLines {
		return nil, form.Errors{"items": i18n.M("form.table.rows", "limit", MaxLines)}
	}
	items = slices.Clone(items)
	for i, item := range items {
		err := cmp.Or(
			requireText(ItemField(i, "number"), item.Number, maxLine),
			checkRange(ItemField(i, "quantity"), item.Quantity, 1, MaxQuantity),
			checkText(ItemField(i, "id"), item.ID, maxLine),
			item.Schedule.check(i),
		)
		if err != nil {
			return nil, err
		}
		if items[i].VIN, err = optionalVIN(ItemField(i, "vin"), item.VIN); err != nil {
			return nil, err
		}
	}
	return items, nil
}

func optionalVIN(field, typed string) (string, error) {
	if typed == "" {
		return "", nil
	}
	vin, err := authz.VehicleID(typed)
	if err != nil {
		return "", form.Errors{field: i18n.M("parts.error.vin", "vin", fmt.Sprintf("%.40s", typed))}
	}
	return vin, nil
}

// findOffer is like parts.Version.Offer, but reports an unknown part as a validation error for the given field.
func (op operation) findOffer(catalogue parts.Version, field, number string) (parts.Offer, error) {
	offer, err := catalogue.Offer(op.tx, op.by.Client, number)
	return offer, describeUnknown(err, field, number)
}

func describeUnknown(err error, field, number string) error {
	if errors.Is(err, store.ErrNotFound) {
		return form.Errors{field: i18n.M("parts.error.unknown", "number", fmt.Sprintf("%.40s", number))}
	}
	return err
}

func (op operation) place(d Draft, known vehicleFacts) (int64, error) {
	catalogue, err := parts.Current(op.tx)
	if err != nil {
		return 0, err
	}
	if d.Currency != "" && d.Currency != catalogue.Currency {
		return 0, form.Errors{"currency": i18n.M("parts.error.choice", "choices", catalogue.Currency)}
	}
	if d.expires != "" && d.expires < op.day(0) {
		return 0, form.Errors{"ValidityPeriod/EndDate": i18n.M("parts.error.expired", "date", i18n.Day(d.expires))}
	}
	if d.Warehouse != "" {
		if _, err := op.findWarehouse(d.Warehouse); err != nil {
			return 0, err
		}
	}
	if d.Warranty {
		if earlier, err := claimOrders(op.tx, known.claim.ID); err != nil || len(earlier) >= maxClaimOrders {
			return 0, cmp.Or[error](err, form.Errors{"warranty": i18n.M("parts.error.claim_orders", "limit", maxClaimOrders)})
		}
	}
	o := &Order{
		Client: op.by.Client, Account: op.by.Account, Terms: d.Terms, Day: op.day(0),
		Claim: known.claim.ID, Claimed: known.claim.Parts,
		Catalogue: catalogue.Digest, Currency: catalogue.Currency, Expected: d.expected, Declined: d.declined,
	}
	err = op.tx.Get(`INSERT INTO part_orders (customer, state, warranty, detail) VALUES (?, '', ?, '{}')
		RETURNING id, `+clientName, o.Client, o.Warranty).Scan(&o.ID, &o.ClientName)
	if err != nil {
		return 0, err
	}
	for i, item := range d.Items {
		if err := op.redeemHolds(item); err != nil {
			return 0, err
		}
		offer, err := op.findOffer(catalogue, ItemField(i, "number"), item.Number)
		if err != nil {
			return 0, err
		}
		if d.chooseMethod && offer.Oversized && o.Method == Courier {
			o.Method = Oversized
		}
		if err := op.addLine(o, item, offer, known.models[item.VIN]); err != nil {
			return 0, err
		}
	}
	if err := op.conclude(o, d.Total); err != nil {
		return 0, err
	}
	return o.ID, op.commit(o, "parts.placed")
}

// addLine checks an item against its offer, and reserves the stock that is available.
func (op operation) addLine(o *Order, item Item, offer parts.Offer, model parts.Model) error {
	invalid := func(name string, problem i18n.Message) error {
		return form.Errors{ItemField(len(o.Lines), name): problem}
	}
	switch {
	case offer.Successor != "" && offer.Available() < item.Quantity:
		return invalid("number", i18n.M("parts.error.superseded", "number", offer.Number, "successor", offer.Successor))
	case item.NoBackOrder && offer.Available() < item.Quantity:
		return invalid("quantity", i18n.M("parts.error.no_back_order", "number", offer.Number, "quantity", offer.Available()))
	case item.Earliest != "" && item.Earliest > op.day(maxWaitDays):
		return invalid("earliest", i18n.M("parts.error.period"))
	case item.Unit != "" && item.Unit != offer.Unit:
		return invalid("unit", i18n.M("parts.error.choice", "choices", offer.Unit))
	case item.Price != nil && *item.Price != offer.Net.Hundredths && !o.Warranty:
		return invalid("price", i18n.M("parts.error.price", "number", offer.Number, "price", offer.Net))
	case model.Name != "" && !offer.Suits(model):
		return invalid("vin", i18n.M("parts.error.fit", "number", offer.Number, "vin", item.VIN))
	case offer.Oversized && o.Method != Pickup && o.Method != Oversized:
		return form.Errors{"method": i18n.M("parts.error.oversized", "number", offer.Number)}
	}
	line := Line{
		ID: cmp.Or(item.ID, strconv.Itoa(len(o.Lines)+1)), Part: offer.ID, Number: offer.Number, Name: offer.Name,
		Unit: offer.Unit, VIN: item.VIN, FitUnchecked: item.VIN != "" && model.Name == "" && len(offer.Fits) > 0,
		Quantity: item.Quantity, LeadDays: offer.LeadDays, Wear: offer.Wear, Schedule: item.Schedule,
	}
	if !o.Warranty {
		line.Price = offer.Net.Hundredths
	}
	o.Lines = append(o.Lines, line)
	return cmp.Or(op.reserve(o, &o.Lines[len(o.Lines)-1]), op.settleProposal(o, item.VIN, offer.Wear))
}

// maxTotal limits an order's total, so that VAT calculations cannot overflow.
const maxTotal = 1e12

// conclude sets the fee, dates and state of a new order, and reserves the client's credit.
func (op operation) conclude(o *Order, expectedTotal *int64) error {
	tariff, err := tariffOf(op.tx, o.Method)
	if err != nil {
		return err
	}
	if o.Client != 0 && !o.Warranty {
		o.Fee = tariff.Fee
	}
	total := o.Total()
	if expectedTotal != nil && *expectedTotal != total.Hundredths {
		return form.Errors{"total": i18n.M("parts.error.total", "total", total)}
	}
	if total.Hundredths > maxTotal {
		return form.Errors{"total": i18n.M("parts.error.too_valuable", "limit", o.Amount(maxTotal))}
	}
	op.promise(o, tariff)
	user, err := op.withRoleLimit(o.Currency)
	switch {
	case err != nil:
		return err
	case o.Warranty:
		o.State = WarrantyReview
	case user.CheckApproval(total, true) != nil:
		o.State = AwaitingApproval
	default:
		o.State = Confirmed
	}
	return op.reserveCredit(o, total)
}

func (op operation) reserveCredit(o *Order, net scalar.Amount) error {
	if o.Client == 0 {
		return nil
	}
	return op.Billing.Reserve(op.tx, o.Client, o.source(), net)
}

// promise sets each line's promised delivery date, by which its full quantity will have arrived.
func (op operation) promise(o *Order, tariff Tariff) {
	days := make([]int64, len(o.Lines))
	for i, l := range o.Lines {
		if days[i] = op.waitDays(l.Schedule, tariff); days[i] > 0 {
			o.Lines[i].Dispatch = op.day(days[i])
		}
		if l.BackOrdered() > 0 {
			days[i] = max(days[i], l.LeadDays)
		}
		for _, r := range l.Reservations {
			days[i] = max(days[i], r.Days)
		}
	}
	for i := range o.Lines {
		if o.Method == Consolidated {
			days[i] = slices.Max(days)
		}
		o.Lines[i].Promised = op.day(days[i] + tariff.Days)
	}
}
