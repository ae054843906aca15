package orders

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/verify/cases"
)

// Limits of an order.
const (
	MaxLines    = 500
	MaxQuantity = 10_000

	maxLine = 120 // characters in a reference, name or key
	maxText = 2000
	maxNote = 20_000
)

// Service places and fulfils orders. All fields are required.
type Service struct {
	DB          *store.DB
	Billing     *billing.Service
	Vehicles    Vehicles
	Notify      func(*store.Tx, notify.Event) error
	WorkingDays func(context.Context) *cases.Calendar

	// Fit adds delivered parts to a vehicle's open repair order. It returns false if the vehicle has no open repair
	// order.
	Fit func(tx *store.Tx, vin string, part visits.DeliveredPart) (bool, error)
}

// Vehicles provides facts from the log. Its methods may contact a node, so they run outside transactions.
type Vehicles interface {
	// Model returns the zero Model if the model is unknown or is not disclosed to the user.
	Model(ctx context.Context, by authz.Principal, vin string) parts.Model
	// Claims returns a member's warranty claims that request parts and are neither refused nor withdrawn, newest
	// first. An empty name selects the host.
	Claims(ctx context.Context, by authz.Principal, vin, member string) ([]Claim, error)
}

// operation is a write transaction on behalf of a user.
type operation struct {
	*Service
	tx       *store.Tx
	by       authz.Principal
	calendar *cases.Calendar
}

func (s *Service) update(
	ctx context.Context, by authz.Principal, permission authz.Permission, run func(operation) error,
) error {
	if err := by.Require(permission); err != nil {
		return err
	}
	calendar := s.WorkingDays(ctx)
	return s.DB.Update(ctx, func(tx *store.Tx) error { return run(operation{s, tx, by, calendar}) })
}

// day returns the date that is the given number of working days from today, according to the host member's calendar.
func (op operation) day(workingDays int64) string {
	end := time.UnixMilli(op.calendar.Due(op.tx.Now().UnixMilli(), workingDays, true))
	return end.In(cases.ZoneAt(op.calendar.Zone, 0)).Format(time.DateOnly)
}

var errKeyReused = i18n.NewError("desk_conflict", i18n.M("parts.error.key_reused"))

// once runs the given function at most once for each idempotency key. If the key was already used with the same
// input, it returns the earlier result.
func once[T any](op operation, key string, input T, run func() (int64, error)) (result int64, err error) {
	if key == "" || !form.IsText(key, 2*maxLine) {
		return 0, form.Errors{"Idempotency-Key": i18n.M("parts.error.text", "limit", 2*maxLine)}
	}
	encoded, err := json.Marshal(input)
	if err != nil {
		return 0, err
	}
	digest := sha256.Sum256(encoded)
	var same bool
	err = op.tx.Get(`SELECT result, digest = ? FROM idempotency_keys WHERE customer = ? AND key = ?`,
		digest[:], op.by.Client, key).Scan(&result, &same)
	if err == nil && !same {
		return 0, errKeyReused
	}
	if !errors.Is(err, store.ErrNotFound) {
		return result, err
	}
	if result, err = run(); err != nil {
		return 0, err
	}
	return result, op.tx.Exec(`INSERT INTO idempotency_keys (customer, key, digest, result) VALUES (?, ?, ?, ?)`,
		op.by.Client, key, digest[:], result)
}

// scope returns an SQL condition on the "customer" column that selects the rows that a user may see.
func scope(by authz.Principal) string {
	switch {
	case by.Client != 0:
		return fmt.Sprintf("customer = %d", by.Client)
	case by.Role.IsStaff():
		return "TRUE"
	}
	return "FALSE"
}

// clientName is an SQL expression for the name of the client in the "customer" column. The name is empty for the
// host's own workshop.
const clientName = `coalesce((SELECT name FROM customers WHERE customers.id = customer), '')`

// checkText validates optional text, which may have several lines.
func checkText(field, text string, limit int) error {
	if !form.IsText(strings.NewReplacer("\r", "", "\n", " ", "\t", " ").Replace(text), limit) {
		return form.Errors{field: i18n.M("parts.error.text", "limit", limit)}
	}
	return nil
}

func requireText(field, text string, limit int) error {
	if strings.TrimSpace(text) == "" {
		return form.Errors{field: i18n.M("form.required")}
	}
	return checkText(field, text, limit)
}

func checkRange(field string, value, least, most int64) error {
	if value < least || value > most {
		return form.Errors{field: i18n.M("parts.error.range", "min", least, "max", most)}
	}
	return nil
}

func checkChoice[T ~string](field string, value T, choices []T) error {
	if slices.Contains(choices, value) {
		return nil
	}
	var names []string
	for _, choice := range choices {
		names = append(names, string(choice))
	}
	return form.Errors{field: i18n.M("parts.error.choice", "choices", names)}
}

// Erase releases a customer's reservations, and deletes the customer's orders, requests and files.
func (s *Service) Erase(tx *store.Tx, customer int64) error {
	open, err := store.All(tx, scanOrder, selectOrder+`customer = ? AND state IN (?, ?, ?, ?)`,
		customer, AwaitingApproval, WarrantyReview, Confirmed, PartlyShipped)
	if err != nil {
		return err
	}
	holding, err := store.All(tx, scanRequest, selectHolding+`IS NOT NULL AND customer = ?`, customer)
	if err != nil {
		return err
	}
	for _, r := range holding {
		open = append(open, &Order{Lines: []Line{*r.Hold}})
	}
	err = tx.Exec(`DELETE FROM attachments WHERE form_id IN (SELECT ? || id FROM part_requests WHERE customer = ?)`,
		requestPrefix, customer)
	for _, name := range []string{
		"part_orders", "part_requests", "carts", "order_templates", "order_limits", "idempotency_keys",
	} {
		err = cmp.Or(err, tx.Exec(`DELETE FROM `+name+` WHERE customer = ?`, customer))
	}
	err = cmp.Or(err, tx.Exec(`DELETE FROM shortcuts WHERE account IN (SELECT id FROM accounts WHERE client = ?)`, customer))
	op := operation{Service: s, tx: tx} // no calendar is needed, because the steps below compute no dates
	for _, o := range open {
		err = cmp.Or(err, op.release(o), op.passOn(o))
	}
	return err
}

// Export adds the user's own cart, shortcuts and orders to the download of personal data.
func Export(e *privacy.Export) error {
	const ownCompany = `customer = (SELECT client FROM accounts WHERE id = ?1)`
	return errors.Join(
		e.AccountRows("cart", `SELECT items AS items_json FROM carts WHERE account = ?`),
		e.AccountRows("shortcuts", `SELECT names AS names_json FROM shortcuts WHERE account = ?`),
		e.AccountRows("parts_orders", `SELECT id, state, detail ->> 'day' AS date FROM part_orders
			WHERE `+ownCompany+` AND detail ->> 'account' = ?1 ORDER BY id`),
	)
}
