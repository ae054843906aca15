package readmodel

import (
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
)

// Figure is an amount of a claim. The zero value means that the claim has not reached the step that sets it.
type Figure struct {
	Amount  scalar.Amount `json:"amount,omitzero"`
	Unknown bool          `json:"unknown,omitempty"` // the amount is erased, undisclosed or was never stated
}

// Known reports whether the figure has an amount.
func (f Figure) Known() bool { return !f.Amount.IsZero() }

// Text returns the amount or the word "unknown". It is empty for the zero value.
func (f Figure) Text() i18n.Message {
	switch {
	case f.Unknown:
		return i18n.M("claim.figure.unknown")
	case f.Known():
		return i18n.Value(f.Amount)
	}
	return i18n.Message{}
}

// Figures is the money of one warranty claim.
type Figures struct {
	Claimed     Figure `json:"claimed"`
	Approved    Figure `json:"approved"`
	Requested   Figure `json:"requested"`
	Paid        Figure `json:"paid"`
	Outstanding Figure `json:"outstanding"`
}

// FigureNames are the JSON names of the fields of Figures, in the order of Figures.All.
var FigureNames = []string{"claimed", "approved", "requested", "paid", "outstanding"}

// All lists the figures.
func (f Figures) All() []Figure {
	return []Figure{f.Claimed, f.Approved, f.Requested, f.Paid, f.Outstanding}
}

// unread is the money of a claim whose amounts the desk has not fetched yet.
var unread = Figures{
	Claimed: Figure{Unknown: true}, Approved: Figure{Unknown: true}, Requested: Figure{Unknown: true},
	Paid: Figure{Unknown: true}, Outstanding: Figure{Unknown: true},
}

// Claim is the last known state of a warranty claim.
type Claim struct {
	ListedCase
	Opener string // name of the claiming member
}

// Path returns the URL path of the claim's page.
func (c Claim) Path() string { return CasePath(c.VIN, c.ID) }

// noteClaim stores a claim's state, and schedules the reading of its amounts.
func noteClaim(tx *store.Tx, vin string, status *cases.Status) error {
	return tx.Exec(`INSERT INTO claims (id, vin, opener, order_no, opened, state, figures) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET opener = excluded.opener, state = excluded.state, revision = revision + 1, check_at = 0`,
		status.Case, vin, status.By.Member, status.Order, status.Opened, status.State, store.JSON(&unread))
}

// DueClaim is a claim whose amounts need to be read.
type DueClaim struct {
	ID, VIN  string
	revision int64
}

// DueClaims returns up to limit claims that have changed, followed by those that have an unknown amount.
func DueClaims(tx *store.Tx, limit int) ([]DueClaim, error) {
	scan := func(row store.Row) (c DueClaim, err error) {
		err = row.Scan(&c.ID, &c.VIN, &c.revision)
		return c, err
	}
	return store.All(tx, scan, `SELECT id, vin, revision FROM claims WHERE check_at <= ? ORDER BY check_at LIMIT ?`,
		tx.Now(), limit)
}

// Save stores the claim's figures. It does nothing if the claim has changed since DueClaims listed it. A claim with an
// unknown amount is read again after the given delay, or only after its next change if the delay is 0.
func (c DueClaim) Save(tx *store.Tx, status *cases.Status, figures Figures, again time.Duration) error {
	var checkAt time.Time
	if again > 0 {
		checkAt = tx.Now().Add(again)
	}
	unsettled := status.Open || figures.Outstanding.Amount.Hundredths > 0
	return tx.Exec(`UPDATE claims SET opener = ?, state = ?, figures = ?, unsettled = ?, check_at = nullif(?, 0)
		WHERE id = ? AND revision = ?`,
		status.By.Member, status.State, store.JSON(&figures), unsettled, checkAt, c.ID, c.revision)
}

// Forget marks the figures of a claim that the member can no longer read as unknown.
func (c DueClaim) Forget(tx *store.Tx) error {
	return tx.Exec(`UPDATE claims SET figures = ?, check_at = ? WHERE id = ? AND revision = ?`,
		store.JSON(&unread), tx.Now().Add(rightsInterval), c.ID, c.revision)
}

// ClaimsBehind reports whether any claim has changed since its amounts were read.
func ClaimsBehind(tx *store.Tx) (bool, error) {
	return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM claims WHERE check_at = 0)`)
}

// FiguresOf returns the stored figures of a claim. They are unknown if the member has no part in the claim.
func FiguresOf(tx *store.Tx, id string) (figures Figures, err error) {
	err = tx.Get(`SELECT figures FROM claims WHERE id = ?`, id).Scan(store.JSON(&figures))
	if errors.Is(err, store.ErrNotFound) {
		return unread, nil
	}
	return figures, err
}

// figuresColumn returns an SQL expression for the figures of the case with the given ID, if the user may see them.
func figuresColumn(by authz.Principal, id string) string {
	if !by.Can(authz.ViewPrices) {
		return "'{}'"
	}
	return "coalesce((SELECT figures FROM claims WHERE claims.id = " + id + "), '{}')"
}

// ClaimPeriod selects the claims that were filed in a period. The zero value selects the unsettled claims instead:
// those that are open or were paid only in part.
type ClaimPeriod struct{ From, Before time.Time }

func (p ClaimPeriod) condition() (string, []any) {
	if p.From.IsZero() {
		return "k.unsettled", nil
	}
	return "k.opened >= ? AND k.opened < ?", []any{p.From, p.Before}
}

// ListClaims returns a page of claims, newest first.
func ListClaims(tx *store.Tx, by authz.Principal, period ClaimPeriod, after string) (store.Page[Claim], error) {
	condition, values := period.condition()
	return listClaims(tx, by, after, condition, values...)
}

// ClaimsOfOrder returns the claims that a member has filed under one of its order numbers, newest first. The result is
// empty if the user may not see cases.
func ClaimsOfOrder(tx *store.Tx, by authz.Principal, member, vin, order string) (all []Claim, err error) {
	for page := (store.Page[Claim]{}); by.Can(authz.ViewCases); {
		page, err = listClaims(tx, by, page.Next, "k.vin = ? AND k.order_no = ? AND k.opener = ?", vin, order, member)
		if all = append(all, page.Items...); err != nil || page.Next == "" {
			break
		}
	}
	return all, err
}

func listClaims(tx *store.Tx, by authz.Principal, after, condition string, values ...any) (store.Page[Claim], error) {
	scope, err := by.Scope(authz.ViewCases)
	if err != nil {
		return store.Page[Claim]{}, err
	}
	inScope, args := scope.SQL("k.vin")
	scan := func(row store.Row) (c Claim, err error) {
		err = row.Scan(&c.ID, &c.VIN, &c.State, &c.Order, &c.Opened, &c.Opener, store.JSON(&c.Figures),
			&c.Vehicle, &c.Plate, &c.Customer)
		c.Kind = "warranty"
		return c, err
	}
	return store.List(tx, scan, store.Query{
		Select: "k.id, k.vin, k.state, k.order_no, k.opened, k.opener, " + figuresColumn(by, "k.id") + ", " +
			VehicleColumns(by).Select(),
		From:  "claims k" + JoinVehicle("k.vin"),
		Where: inScope + " AND " + condition, Args: append(args, values...),
		Key: []string{"k.opened", "k.id"}, Descending: true, After: after,
	})
}

// ClaimTotal is the sum of one figure in one currency, or the number of claims in which that figure is unknown.
type ClaimTotal struct {
	Own     bool   // the member is the claimant
	Figure  string // one of FigureNames
	Sum     scalar.Amount
	Unknown int64 // if not 0, Sum is the zero value
}

// ClaimTotals adds up the claims that have not been withdrawn. The member's own claims come first, and the counts of
// unknown figures follow the currencies.
func ClaimTotals(tx *store.Tx, by authz.Principal, member string, period ClaimPeriod) ([]ClaimTotal, error) {
	scope, err := by.Scope(authz.ViewCases)
	if err = errors.Join(err, by.Require(authz.ViewPrices)); err != nil {
		return nil, err
	}
	inScope, args := scope.SQL("k.vin")
	condition, values := period.condition()
	scan := func(row store.Row) (t ClaimTotal, err error) {
		err = row.Scan(&t.Own, &t.Figure, &t.Sum.Currency, &t.Sum.Hundredths, &t.Unknown)
		return t, err
	}
	return store.All(tx, scan, `
		SELECT k.opener = ? AS own, f.key, coalesce(f.value ->> '$.amount.currency', '') AS currency,
			coalesce(sum(f.value ->> '$.amount.hundredths'), 0), count(f.value ->> 'unknown')
		FROM claims k, json_each(k.figures) f
		WHERE `+inScope+` AND `+condition+` AND k.state <> 'withdrawn' AND f.value <> '{}'
		GROUP BY own, currency, f.key ORDER BY own DESC, currency = '', currency`,
		append(append([]any{member}, args...), values...)...)
}

// FirstClaim returns the time of the earliest claim, or the current time if there is none.
func FirstClaim(tx *store.Tx) (time.Time, error) {
	return store.Value[time.Time](tx, `SELECT coalesce(min(opened), ?) FROM claims`, tx.Now())
}
