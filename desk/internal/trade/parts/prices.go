package parts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// fullRate represents 100%. Discounts are stored in hundredths of a per cent.
const fullRate = 100_00

// detailAt is an SQL expression for a part's JSON in catalogue version ?1. It yields "" if that version does not
// list the part.
const detailAt = `coalesce((SELECT detail FROM part_revisions WHERE part = parts.id AND version <= ?1
	ORDER BY version DESC LIMIT 1), '')`

// Offer is a part at one client's price.
type Offer struct {
	Part
	ID       int64
	Discount int64 // hundredths of a per cent
	Net      scalar.Amount
	Stock    []Level
}

// Available returns the unreserved quantity in all warehouses.
func (o Offer) Available() (quantity int64) {
	for _, level := range o.Stock {
		quantity += level.Available()
	}
	return quantity
}

// ID returns the ID of a part that any published version lists, or store.ErrNotFound.
func ID(tx *store.Tx, number string) (int64, error) {
	return store.Value[int64](tx, `SELECT id FROM parts WHERE key = ?
		AND EXISTS (SELECT 1 FROM part_revisions JOIN catalogue_versions USING (version) WHERE part = id)`, Key(number))
}

// Offer looks up a part by number and prices it for a client, or returns store.ErrNotFound. Client 0 pays the list
// price.
func (v Version) Offer(tx *store.Tx, client int64, number string) (Offer, error) {
	id, err := ID(tx, number)
	if err != nil {
		return Offer{}, err
	}
	return v.offerByID(tx, client, id)
}

func (v Version) offerByID(tx *store.Tx, client, id int64) (Offer, error) {
	o := Offer{ID: id}
	err := tx.Get(`SELECT `+detailAt+` AS listed FROM parts WHERE id = ?2 AND listed <> ''`, v.Number, id).
		Scan(store.JSON(&o.Part))
	if err != nil {
		return Offer{}, err
	}
	o.Discount, err = store.Value[int64](tx, `SELECT coalesce((SELECT rate FROM contract_discounts
		WHERE customer = ? AND part_group IN (?, '') ORDER BY part_group DESC LIMIT 1), 0)`, client, o.Group)
	if err != nil {
		return Offer{}, err
	}
	o.Unit = cmp.Or(o.Unit, Piece)
	o.Net = scalar.Amount{Hundredths: (o.Price*(fullRate-o.Discount) + fullRate/2) / fullRate, Currency: v.Currency}
	o.Stock, err = Levels(tx, id)
	return o, err
}

// Replacement follows a superseded part's chain of successors and returns the last part. A part without a successor
// is returned unchanged. Import guarantees that the chain has no cycle.
func (v Version) Replacement(tx *store.Tx, client int64, o Offer) (_ Offer, err error) {
	for o.Successor != "" && err == nil {
		o, err = v.Offer(tx, client, o.Successor)
	}
	return o, err
}

// Price is a list price, and the version that introduced it.
type Price struct {
	Version    int64
	Since      time.Time
	Hundredths int64
}

// Detail is an offer with the part's history.
type Detail struct {
	Offer
	Replacement string  // number of the last successor; empty unless the part is superseded
	Prices      []Price // newest first
}

// Get returns a part at the user's price.
func (s *Service) Get(ctx context.Context, by authz.Principal, number string) (Detail, error) {
	return Read(ctx, s.cfg.DB, by, ViewParts, func(tx *store.Tx) (d Detail, err error) {
		version, err := Current(tx)
		if err != nil {
			return d, err
		}
		if d.Offer, err = version.Offer(tx, by.Client, number); err != nil {
			return d, err
		}
		if d.Successor != "" {
			last, err := version.Replacement(tx, by.Client, d.Offer)
			if err != nil {
				return d, err
			}
			d.Replacement = last.Number
		}
		d.Prices, err = store.All(tx, func(row store.Row) (p Price, err error) {
			err = row.Scan(&p.Version, &p.Since, &p.Hundredths)
			return p, err
		}, `SELECT version, at, detail ->> 'price' FROM part_revisions JOIN catalogue_versions USING (version)
			WHERE part = ? AND detail <> '' ORDER BY version`, d.ID)
		d.Prices = slices.CompactFunc(d.Prices, func(a, b Price) bool { return a.Hundredths == b.Hundredths })
		slices.Reverse(d.Prices)
		return d, err
	})
}

// Contract is a corporate client's discounts.
type Contract struct {
	Client int64
	Name   string
	Member string           // the client's name on the log; empty if it is not a member
	Rates  map[string]int64 // maps discount groups to hundredths of a per cent; the key "" is the default
}

// Contracts returns a page of the corporate clients.
func (s *Service) Contracts(ctx context.Context, by authz.Principal, after string) (store.Page[Contract], error) {
	scan := func(row store.Row) (c Contract, err error) {
		err = row.Scan(&c.Client, &c.Name, &c.Member, store.JSON(&c.Rates))
		return c, err
	}
	return Read(ctx, s.cfg.DB, by, PriceParts, func(tx *store.Tx) (store.Page[Contract], error) {
		return store.List(tx, scan, store.Query{
			Select: "id, name, member, (SELECT json_group_object(part_group, rate) FROM contract_discounts WHERE customer = id)",
			From:   "clients JOIN customers ON id = customer", Where: "kind = 'company'",
			Key: []string{"customer"}, After: after,
		})
	})
}

// SetDiscount sets a client's rate for a discount group, in hundredths of a per cent. It does not affect orders that
// have already been placed.
func (s *Service) SetDiscount(ctx context.Context, by authz.Principal, client int64, group string, rate int64) error {
	if err := by.Require(PriceParts); err != nil {
		return err
	}
	if rate < 0 || rate > fullRate {
		return form.Errors{"discount": i18n.M("parts.error.percent")}
	}
	if !form.IsText(group, maxCode) {
		return form.Errors{"group": i18n.M("parts.error.text", "limit", maxCode)}
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		changed, err := tx.ExecCount(`INSERT OR REPLACE INTO contract_discounts (customer, part_group, rate)
			SELECT customer, ?, ? FROM clients WHERE customer = ? AND kind = 'company'`,
			strings.ToUpper(group), rate, client)
		if err != nil || changed == 0 {
			return cmp.Or(err, store.ErrNotFound)
		}
		return audit.Record(tx, audit.Event{
			Account: by.Account, Action: "parts.terms_changed", Subject: fmt.Sprint("customer/", client),
		})
	})
}
