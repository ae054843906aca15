package parts

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

var (
	// ViewParts lets a user see the catalogue, prices and orders, and create API tokens.
	ViewParts = authz.Permit("parts.view",
		authz.CompanyUsers, authz.Administrator, authz.Reception, authz.Support, authz.Financier)
	// OrderParts lets a user place, change and return orders.
	OrderParts = authz.Permit("parts.order",
		authz.Administrator, authz.Reception, authz.Support, authz.ClientAdministrator, authz.ClientCustomer)
	// ApproveOrders lets a user approve a colleague's order.
	ApproveOrders = authz.Permit("parts.approve",
		authz.Administrator, authz.Financier, authz.ClientAdministrator, authz.ClientFinancier)
	// SupplyParts lets a user book stock, ship orders and decide requests.
	SupplyParts = authz.Permit("parts.supply", authz.Administrator, authz.Reception, authz.Support)
	// PriceParts lets a user import the catalogue, and set discounts and delivery terms.
	PriceParts = authz.Permit("parts.price", authz.Administrator, authz.Support)
)

// Piece is the UN/ECE code of the default unit of sale.
const Piece = "C62"

// MaxPrice limits a price or fee, in hundredths, so that no order's total can overflow.
const MaxPrice = 1e9

// Part is a catalogue entry, in its stored form.
type Part struct {
	Number    string    `json:"number"`
	Name      string    `json:"name"`
	Price     int64     `json:"price"`
	Unit      string    `json:"unit,omitempty"`  // empty for Piece
	Group     string    `json:"group,omitempty"` // discount group, in upper case
	Fits      []Fitment `json:"fits,omitempty"`  // empty for a universal part
	Successor string    `json:"successor,omitempty"`
	Oversized bool      `json:"oversized,omitempty"`
	LeadDays  int64     `json:"lead"` // working days to obtain the part when it is out of stock
	Wear      Wear      `json:"wear,omitempty"`
}

// Wear names a component whose wear a diagnostic scan measures. Its values are stored.
type Wear string

// The measured components.
const (
	FrontPads       Wear = "front_pads"
	RearPads        Wear = "rear_pads"
	Battery         Wear = "battery"
	TractionBattery Wear = "traction_battery"
)

// Fitment is a vehicle model and a range of model years that a part fits. A year of 0 means that the range has no
// limit at that end.
type Fitment struct {
	Model string `json:"model"`
	From  int64  `json:"from,omitempty"`
	To    int64  `json:"to,omitempty"`
}

func (f Fitment) covers(year int64) bool {
	return year == 0 || year >= f.From && (f.To == 0 || year <= f.To)
}

// Model identifies a vehicle for the purposes of fitment. The zero value is an unknown vehicle.
type Model struct {
	Make, Name string
	Year       int64 // 0 if unknown
}

// keys returns the spellings under which a catalogue may list the model.
func (m Model) keys() []string { return []string{Key(m.Make + " " + m.Name), Key(m.Name)} }

// Suits reports whether the part is universal or is listed for a model.
func (p Part) Suits(m Model) bool {
	return len(p.Fits) == 0 || slices.ContainsFunc(p.Fits, func(f Fitment) bool {
		return slices.Contains(m.keys(), Key(f.Model)) && f.covers(m.Year)
	})
}

// Key normalises a part number or model name by converting it to lower case and removing separators.
func Key(text string) string { return search.Normalise(text) }

// Config holds the dependencies of a Service.
type Config struct {
	DB *store.DB
	// Currency returns the currency to use for the first import. Later catalogue versions use the same currency.
	Currency func(context.Context) (string, error)
}

// Service imports and searches the catalogue.
type Service struct {
	cfg       Config
	importing sync.Mutex
}

// New returns a service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Version is a published version of the catalogue. The zero value represents an empty catalogue.
type Version struct {
	Number    int64     `json:"version"`
	At        time.Time `json:"imported_at"`
	Digest    string    `json:"sha256"`
	Currency  string    `json:"currency"`
	Listed    int64     `json:"listed"`
	Changed   int64     `json:"changed" doc:"new or changed parts"`
	Withdrawn int64     `json:"withdrawn"`

	Changes []Change `json:"changes,omitempty" doc:"in a test: the changes to the first 200 parts that differ"`
}

// Change is one effect of an import on a part. For a new or withdrawn part, the column is "number".
type Change struct {
	Number string `json:"number"`
	Column string `json:"column" doc:"number, if the part is added or withdrawn"`
	Before string `json:"before"`
	After  string `json:"after"`
}

const versionColumns = "version, at, digest, currency, listed, changed, withdrawn"

func scanVersion(row store.Row) (v Version, err error) {
	err = row.Scan(&v.Number, &v.At, &v.Digest, &v.Currency, &v.Listed, &v.Changed, &v.Withdrawn)
	return v, err
}

// Current returns the latest published version.
func Current(tx *store.Tx) (Version, error) {
	v, err := store.One(tx, scanVersion, `SELECT `+versionColumns+` FROM catalogue_versions ORDER BY version DESC LIMIT 1`)
	if errors.Is(err, store.ErrNotFound) {
		return Version{}, nil
	}
	return v, err
}

// Versions returns a page of the published versions, newest first.
func (s *Service) Versions(ctx context.Context, by authz.Principal, after string) (store.Page[Version], error) {
	return Read(ctx, s.cfg.DB, by, PriceParts, func(tx *store.Tx) (store.Page[Version], error) {
		return store.List(tx, scanVersion, store.Query{
			Select: versionColumns, From: "catalogue_versions", Where: "true",
			Key: []string{"version"}, Descending: true, After: after,
		})
	})
}

// Read is like store.Read but first checks that the user has a permission.
func Read[T any](
	ctx context.Context, db *store.DB, by authz.Principal, permission authz.Permission, read func(*store.Tx) (T, error),
) (result T, err error) {
	if err := by.Require(permission); err != nil {
		return result, err
	}
	return store.Read(ctx, db, read)
}
