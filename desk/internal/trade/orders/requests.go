package orders

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

const (
	specialPartDays   = 30 // calendar days within which the seller must supply a special part
	returnWorkingDays = 5  // working days within which the seller must decide on a return

	requestPrefix = "part-request/"
)

// Requests handles requests for special parts and requests to return parts. Neither needs a warranty claim.
type Requests struct{ orders *Service }

// Requests returns the operations on special-part requests and returns.
func (s *Service) Requests() Requests { return Requests{s} }

// Stage is the state of a request. Its values are stored.
type Stage string

// The stages. A successful request for a special part moves from Requested to Available. A successful return moves
// from Requested to Credited.
const (
	Requested Stage = "requested"
	Ordered   Stage = "ordered"
	InImport  Stage = "in_import"
	Customs   Stage = "customs"
	Available Stage = "available"
	Accepted  Stage = "accepted"
	Credited  Stage = "credited"
	Refused   Stage = "refused"
	Withdrawn Stage = "withdrawn"
)

// Label returns the stage's name for display.
func (s Stage) Label() i18n.Message { return i18n.M("parts.stage." + string(s)) }

func (s Stage) finished() bool {
	return s == Available || s == Credited || s == Refused || s == Withdrawn
}

// Reasons lists the reasons for a return.
var Reasons = []string{"not_needed", "wrong_part", defective}

const defective = "defective" // a defective part is not put back into stock

// RequestDraft describes a new request. If it names an order, it requests a return. Otherwise it requests a special
// part.
type RequestDraft struct {
	Description string `json:"description"`
	Quantity    int64  `json:"quantity"`
	VIN         string `json:"vin,omitempty"`

	Order    int64  `json:"order,omitempty"`
	Shipment int    `json:"shipment"` // index in Order.Shipments
	Line     int    `json:"line"`     // index in Shipment.Lines
	Reason   string `json:"reason,omitempty"`
}

// Request is a request in its stored form.
type Request struct {
	ID         int64  `json:"-"`
	Client     int64  `json:"-"`
	ClientName string `json:"-"`

	RequestDraft
	Stage  Stage     `json:"stage"`
	Due    time.Time `json:"due,omitzero"` // zero once the seller has responded in full
	Part   string    `json:"part,omitempty"`
	Reply  string    `json:"reply,omitempty"`
	File   string    `json:"file,omitempty"` // attachment ID
	Events []Event   `json:"events"`
	Hold   *Line     `json:"hold,omitempty"` // the available special parts that the requester has not ordered yet
}

// Number returns the request's number.
func (r *Request) Number() string { return fmt.Sprintf("R-%d", r.ID) }

// RequestPath returns the URL path of a request's page, on the staff site and the portal.
func RequestPath(id int64) string { return fmt.Sprintf("/parts/requests/%d", id) }

func (r *Request) source() string { return fmt.Sprint(requestPrefix, r.ID) }

// Next returns the stages to which a user may move the request.
func (r *Request) Next(by authz.Principal) []Stage {
	switch {
	case r.Hold != nil && by.Can(parts.OrderParts):
		return []Stage{Withdrawn}
	case r.Stage.finished():
	case by.Can(parts.SupplyParts) && r.Order == 0:
		steps := []Stage{Requested, Ordered, InImport, Customs, Available, Refused}
		return steps[slices.Index(steps, r.Stage)+1:]
	case by.Can(parts.SupplyParts):
		steps := []Stage{Requested, Accepted, Credited, Refused}
		return steps[slices.Index(steps, r.Stage)+1:]
	case by.Can(parts.OrderParts) && (r.Stage == Requested || r.Stage == Accepted):
		return []Stage{Withdrawn}
	}
	return nil
}

const requestColumns = `id, customer, ` + clientName + `, detail`

func scanRequest(row store.Row) (*Request, error) {
	r := &Request{}
	return r, row.Scan(&r.ID, &r.Client, &r.ClientName, store.JSON(r))
}

func loadRequest(tx *store.Tx, by authz.Principal, id int64) (*Request, error) {
	return store.One(tx, scanRequest, `SELECT `+requestColumns+` FROM part_requests WHERE id = ? AND `+scope(by), id)
}

// Get returns a request, or store.ErrNotFound if the user may not see it.
func (q Requests) Get(ctx context.Context, by authz.Principal, id int64) (*Request, error) {
	return parts.Read(ctx, q.orders.DB, by, parts.ViewParts, func(tx *store.Tx) (*Request, error) {
		return loadRequest(tx, by, id)
	})
}

// File returns a request's attachment, or store.ErrNotFound.
func (q Requests) File(ctx context.Context, by authz.Principal, id int64) (attachments.Attachment, error) {
	return parts.Read(ctx, q.orders.DB, by, parts.ViewParts, func(tx *store.Tx) (attachments.Attachment, error) {
		r, err := loadRequest(tx, by, id)
		if err != nil {
			return attachments.Attachment{}, err
		}
		return attachments.Get(tx, r.source(), r.File)
	})
}

// List returns a page of the open requests, oldest first. If finished is true, it returns the finished requests
// instead, newest first.
func (q Requests) List(ctx context.Context, by authz.Principal, finished bool, after string) (store.Page[*Request], error) {
	return parts.Read(ctx, q.orders.DB, by, parts.ViewParts, func(tx *store.Tx) (store.Page[*Request], error) {
		return store.List(tx, scanRequest, store.Query{
			Select: requestColumns, From: "part_requests", Where: "finished = ? AND " + scope(by), Args: []any{finished},
			Key: []string{"id"}, Descending: finished, After: after,
		})
	})
}

// Open stores a new request and returns its ID. A drawing or report may be attached. Repeating the call with the
// same idempotency key has no further effect.
func (q Requests) Open(
	ctx context.Context, by authz.Principal, key string, d RequestDraft, file []byte,
) (id int64, err error) {
	identity := struct {
		Draft RequestDraft
		File  [sha256.Size]byte
	}{d, sha256.Sum256(file)}
	err = q.orders.update(ctx, by, parts.OrderParts, func(op operation) (err error) {
		id, err = once(op, key, identity, func() (int64, error) { return op.openRequest(d, file) })
		return err
	})
	return id, err
}

func (op operation) openRequest(d RequestDraft, file []byte) (_ int64, err error) {
	d.VIN, err = optionalVIN("vin", d.VIN)
	err = cmp.Or(err, requireText("description", d.Description, maxText), checkRange("quantity", d.Quantity, 1, MaxQuantity))
	if err != nil {
		return 0, err
	}
	now := op.tx.Now().UnixMilli()
	r := &Request{Client: op.by.Client, RequestDraft: d, Stage: Requested}
	r.Due = time.UnixMilli(op.calendar.Due(now, specialPartDays, false)).UTC()
	if d.Order != 0 {
		r.Due = time.UnixMilli(op.calendar.Due(now, returnWorkingDays, true)).UTC()
		if err := cmp.Or(op.countReturn(r, r.Quantity), checkChoice("reason", d.Reason, Reasons)); err != nil {
			return 0, err
		}
	}
	err = op.tx.Get(`INSERT INTO part_requests (customer, finished, detail) VALUES (?, 0, '{}') RETURNING id, `+clientName,
		r.Client).Scan(&r.ID, &r.ClientName)
	if err != nil {
		return 0, err
	}
	if len(file) > 0 {
		added, err := attachments.Add(op.tx, attachments.Attachment{FormID: r.source(), Account: op.by.Account}, file)
		if err != nil {
			return 0, err
		}
		r.File = added.ID
	}
	return r.ID, op.commitRequest(r, "parts.requested")
}

// countReturn changes the returned quantity of a shipped line, so that nothing can be returned twice. It also copies
// the client, part and vehicle from the order to the request.
func (op operation) countReturn(r *Request, change int64) error {
	o, err := load(op.tx, op.by, r.Order)
	if err != nil {
		return err
	}
	if r.Shipment < 0 || r.Shipment >= len(o.Shipments) || r.Line < 0 || r.Line >= len(o.Shipments[r.Shipment].Lines) {
		return form.Errors{"part": i18n.M("form.required")}
	}
	shipped := &o.Shipments[r.Shipment].Lines[r.Line]
	if left := shipped.Quantity - shipped.Returned; change > left {
		return form.Errors{"quantity": i18n.M("parts.error.returnable", "quantity", left)}
	}
	shipped.Returned += change
	if o.Shipments[r.Shipment].Delivered {
		shipped.withhold(&o.Lines[shipped.Line], change)
	}
	r.Client, r.Part, r.VIN = o.Client, o.Lines[shipped.Line].Number, o.Lines[shipped.Line].VIN
	if err := save(op.tx, o); err != nil || change < 0 || r.Reason == defective {
		return err
	}
	return op.checkNotCharged(o, o.Lines[shipped.Line])
}

// withhold updates Line.ToFit after the returned quantity has changed, so that returned parts are not added to a
// repair order. Parts that are already in a repair order are not deducted. If their return is refused, they are
// therefore not added back either.
func (s *ShippedLine) withhold(l *Line, change int64) {
	moved := min(change, l.ToFit)
	if change < 0 {
		moved = min(0, s.Returned-s.Withheld)
	}
	s.Withheld += moved
	l.ToFit -= moved
}

// Step moves a request to another stage.
type Step struct {
	Stage Stage
	Reply string // the supplier's explanation; required when moving to Refused
	Part  string // for Available: the number under which the part can now be ordered
}

// Advance moves a request to another stage. Repeating the call with the same idempotency key has no further effect.
func (q Requests) Advance(ctx context.Context, by authz.Principal, key string, id int64, step Step) error {
	return q.orders.update(ctx, by, parts.OrderParts, func(op operation) error {
		r, err := loadRequest(op.tx, by, id)
		if err != nil {
			return err
		}
		_, err = once(op, key, map[int64]Step{id: step}, func() (int64, error) { return id, op.advanceRequest(r, step) })
		return err
	})
}

func (op operation) advanceRequest(r *Request, step Step) error {
	if !slices.Contains(r.Next(op.by), step.Stage) {
		return errWrongState
	}
	if step.Reply != "" && !op.by.Can(parts.SupplyParts) {
		return authz.ErrForbidden
	}
	err := checkText("reply", step.Reply, maxText)
	switch {
	case err != nil:
	case step.Stage == Refused && step.Reply == "":
		err = form.Errors{"reply": i18n.M("form.required")}
	case step.Stage == Credited:
		err = op.credit(r)
	case step.Stage == Available:
		err = op.hold(r, step.Part)
	case r.Hold != nil:
		part := r.Hold.Part
		err = cmp.Or(op.releaseHold(r, r.Hold.Quantity), op.fillBackOrders(part))
	case step.Stage.finished() && r.Order != 0:
		err = op.countReturn(r, -r.Quantity)
	}
	if err != nil {
		return err
	}
	r.Stage, r.Reply = step.Stage, cmp.Or(step.Reply, r.Reply)
	if r.Stage.finished() || r.Stage == Accepted {
		r.Due = time.Time{}
	}
	return op.commitRequest(r, "parts.request_updated")
}

// credit refunds returned parts at the invoiced price. It puts the parts back into stock unless they are defective.
func (op operation) credit(r *Request) error {
	o, err := load(op.tx, op.by, r.Order)
	if err != nil {
		return err
	}
	shipped := o.Shipments[r.Shipment].Lines[r.Line]
	l := &o.Lines[shipped.Line]
	if err := op.creditReturn(o, r); err != nil {
		return err
	}
	if r.Reason == defective {
		return nil
	}
	err = parts.Move(op.tx, parts.Movement{
		Part: l.Part, Warehouse: parts.Warehouse{ID: shipped.Warehouse}, Kind: parts.Returned, OnHand: r.Quantity, Order: o.ID,
	})
	if err != nil {
		return err
	}
	return op.fillBackOrders(l.Part)
}

func (op operation) commitRequest(r *Request, action string) error {
	var f facts
	f.add("request", r.Number())
	f.add("buyer", r.ClientName)
	f.add("state", string(r.Stage))
	if r.Order != 0 {
		f.add("order", (&Order{ID: r.Order}).Number())
	}
	f.add("part", r.Part)
	f.addCount("quantity", r.Quantity)
	f.add("description", r.Description)
	f.add("reply", r.Reply)
	if !r.Due.IsZero() {
		f.add("due", r.Due.Format(time.RFC3339))
	}
	event, err := op.record(action, r.source(), r.Number(), r.Client, r.Events, f)
	if err != nil {
		return err
	}
	r.Events = append(r.Events, event)
	return errors.Join(
		saveRequest(op.tx, r),
		op.Notify(op.tx, notify.Event{
			Client: r.Client, Kind: notify.Business, Topic: r.source(), State: string(r.Stage),
			Message: r.notification(), Path: RequestPath(r.ID), Permission: parts.ViewParts,
		}),
	)
}

// notification tells the buyer about the request's current stage.
func (r *Request) notification() i18n.Message {
	switch isReturn := r.Order != 0; {
	case isReturn && r.Stage == Requested:
		return i18n.M("parts.notify.return_received", "number", r.Number(), "part", r.Part)
	case isReturn:
		return i18n.M("parts.notify.return", "number", r.Number(), "part", r.Part, "state", r.Stage.Label())
	case r.Stage == Requested:
		return i18n.M("parts.notify.special_received", "number", r.Number())
	}
	return i18n.M("parts.notify.request", "number", r.Number(), "state", r.Stage.Label())
}
