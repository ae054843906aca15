package orders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// Carts manages each user's shopping cart, and the order templates that a company's users share.
type Carts struct{ orders *Service }

// Carts returns the operations on shopping carts.
func (s *Service) Carts() Carts { return Carts{s} }

// Cart is a user's unplaced order. Each item has the price that the user last accepted.
type Cart struct {
	Revision int64
	Items    []Item
	Offers   []parts.Offer // current offer for each item; zero if the part was withdrawn
	Terms    Terms         // delivery method and address of the company's latest order
}

func loadCart(tx *store.Tx, by authz.Principal) (c Cart, err error) {
	err = tx.Get(`SELECT revision, items FROM carts WHERE account = ?`, by.Account).Scan(&c.Revision, store.JSON(&c.Items))
	if errors.Is(err, store.ErrNotFound) {
		return Cart{}, nil
	}
	return c, err
}

func (op operation) editCart(edit func(*Cart) error) error {
	cart, err := loadCart(op.tx, op.by)
	if err != nil {
		return err
	}
	if err := edit(&cart); err != nil {
		return err
	}
	return op.tx.Exec(`INSERT OR REPLACE INTO carts (account, customer, revision, items) VALUES (?, ?, ?, ?)`,
		op.by.Account, op.by.Client, cart.Revision+1, store.JSON(&cart.Items))
}

// Get returns the user's cart.
func (c Carts) Get(ctx context.Context, by authz.Principal) (Cart, error) {
	return parts.Read(ctx, c.orders.DB, by, parts.OrderParts, func(tx *store.Tx) (Cart, error) {
		cart, err := loadCart(tx, by)
		if err != nil {
			return cart, err
		}
		catalogue, err := parts.Current(tx)
		if err != nil {
			return cart, err
		}
		for _, item := range cart.Items {
			offer, err := catalogue.Offer(tx, by.Client, item.Number)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return cart, err
			}
			cart.Offers = append(cart.Offers, offer)
		}
		latest, err := store.One(tx, scanOrder, selectOrder+`customer = ? ORDER BY id DESC LIMIT 1`, by.Client)
		if errors.Is(err, store.ErrNotFound) {
			return cart, nil
		}
		cart.Terms = Terms{Method: latest.Method, Address: latest.Address}
		return cart, err
	})
}

// Addition specifies the items to add to the cart: the items of a template, the items of an earlier order, or the
// single Item.
type Addition struct {
	Template, Order int64
	Item            Item
	VINs            []string // if not empty, the items are added once for each vehicle
}

// Add adds items to the cart at current prices. The key is an idempotency key. If a superseded part is sold out, its
// successor is added instead.
func (c Carts) Add(ctx context.Context, by authz.Principal, key string, a Addition) error {
	return c.orders.update(ctx, by, parts.OrderParts, func(op operation) error {
		_, err := once(op, key, a, func() (int64, error) {
			items, err := op.itemsOf(a)
			if err != nil {
				return 0, err
			}
			return 0, op.editCart(func(cart *Cart) error { return op.addItems(cart, items) })
		})
		return err
	})
}

func (op operation) itemsOf(a Addition) (items []Item, err error) {
	switch {
	case a.Template != 0:
		err = op.tx.Get(`SELECT items FROM order_templates WHERE id = ? AND customer = ?`, a.Template, op.by.Client).
			Scan(store.JSON(&items))
	case a.Order != 0:
		var o *Order
		o, err = load(op.tx, op.by, a.Order)
		for _, l := range o.Lines {
			items = append(items, Item{Number: l.Number, Quantity: l.Quantity, VIN: l.VIN})
		}
	default:
		items = []Item{a.Item}
	}
	if err != nil {
		return nil, err
	}
	if len(a.VINs) == 0 {
		return normalise(items)
	}
	var batch []Item
	// Take one VIN more than the limit, so that normalise rejects an overlong list instead of it being truncated
	// silently.
	for _, vin := range a.VINs[:min(len(a.VINs), MaxLines+1)] {
		for _, item := range items {
			item.VIN = vin
			batch = append(batch, item)
		}
	}
	return normalise(batch)
}

func (op operation) addItems(cart *Cart, items []Item) error {
	catalogue, err := parts.Current(op.tx)
	if err != nil {
		return err
	}
	for _, item := range items {
		offer, err := op.findOffer(catalogue, "number", item.Number)
		wanted := item.Quantity
		for _, other := range cart.Items {
			if other.Number == offer.Number {
				wanted += other.Quantity
			}
		}
		if err == nil && offer.Available() < wanted {
			offer, err = catalogue.Replacement(op.tx, op.by.Client, offer)
		}
		if err != nil {
			return err
		}
		item.Number, item.Price = offer.Number, &offer.Net.Hundredths
		same := func(other Item) bool { return other.Number == item.Number && other.VIN == item.VIN }
		if i := slices.IndexFunc(cart.Items, same); i >= 0 {
			cart.Items[i].Quantity += item.Quantity
		} else {
			cart.Items = append(cart.Items, item)
		}
	}
	_, err = normalise(cart.Items)
	return err
}

// SetQuantities sets the quantity of every item. Zero removes an item.
func (c Carts) SetQuantities(ctx context.Context, by authz.Principal, revision int64, quantities []int64) error {
	return c.revise(ctx, by, revision, len(quantities), func(i int, item *Item) error {
		item.Quantity = quantities[i]
		return checkRange(QuantityField(i), item.Quantity, 0, MaxQuantity)
	})
}

// AcceptPrices records the unit prices that the user has seen. Checkout compares them with the catalogue again.
func (c Carts) AcceptPrices(ctx context.Context, by authz.Principal, revision int64, prices []int64) error {
	return c.revise(ctx, by, revision, len(prices), func(i int, item *Item) error {
		item.Price = &prices[i]
		return nil
	})
}

func (c Carts) revise(
	ctx context.Context, by authz.Principal, revision int64, count int, edit func(int, *Item) error,
) error {
	return c.orders.update(ctx, by, parts.OrderParts, func(op operation) error {
		return op.editCart(func(cart *Cart) error {
			if cart.Revision != revision || len(cart.Items) != count {
				return store.ErrConflict
			}
			for i := range cart.Items {
				if err := edit(i, &cart.Items[i]); err != nil {
					return err
				}
			}
			cart.Items = slices.DeleteFunc(cart.Items, func(item Item) bool { return item.Quantity == 0 })
			return nil
		})
	})
}

// Checkout places an order for the items in the given revision of the cart, and empties the cart. The draft supplies
// the other details of the order. The revision also serves as the idempotency key, so two tabs cannot order the same
// cart twice.
func (c Carts) Checkout(ctx context.Context, by authz.Principal, revision int64, d Draft) (*Order, error) {
	seen, err := store.Read(ctx, c.orders.DB, func(tx *store.Tx) (Cart, error) { return loadCart(tx, by) })
	if err != nil {
		return nil, err
	}
	filled := d
	filled.Items = seen.Items
	return c.orders.submit(ctx, by, fmt.Sprintf("cart/%d/%d", by.Account, revision), d, filled, func(op operation) error {
		return op.editCart(func(cart *Cart) error {
			if cart.Revision != revision || seen.Revision != revision {
				return store.ErrConflict
			}
			cart.Items = nil
			return nil
		})
	})
}

// Template is a named list of parts and quantities, without vehicles.
type Template struct {
	ID   int64
	Name string
}

const maxTemplates = 200

// Templates returns the company's templates, sorted by name.
func (c Carts) Templates(ctx context.Context, by authz.Principal) ([]Template, error) {
	return parts.Read(ctx, c.orders.DB, by, parts.OrderParts, func(tx *store.Tx) ([]Template, error) {
		return store.All(tx, func(row store.Row) (t Template, err error) {
			err = row.Scan(&t.ID, &t.Name)
			return t, err
		}, `SELECT id, name FROM order_templates WHERE customer = ? ORDER BY name`, by.Client)
	})
}

// SaveTemplate stores the cart's contents as a new template. A part that is listed for several vehicles is stored
// once.
func (c Carts) SaveTemplate(ctx context.Context, by authz.Principal, name string) error {
	return c.orders.update(ctx, by, parts.OrderParts, func(op operation) error {
		cart, err := loadCart(op.tx, by)
		if err := cmp.Or(err, requireText("name", name, maxLine)); err != nil {
			return err
		}
		var items []Item
		for _, item := range cart.Items {
			if !slices.ContainsFunc(items, func(other Item) bool { return other.Number == item.Number }) {
				items = append(items, Item{Number: item.Number, Quantity: item.Quantity})
			}
		}
		if _, err := normalise(items); err != nil {
			return err
		}
		added, err := op.tx.ExecCount(`INSERT OR IGNORE INTO order_templates (customer, name, items)
			SELECT ?1, ?2, ?3 WHERE (SELECT count(*) FROM order_templates WHERE customer = ?1) < ?4`,
			by.Client, name, store.JSON(&items), maxTemplates)
		if err == nil && added == 0 {
			return form.Errors{"name": i18n.M("parts.error.template", "limit", maxTemplates)}
		}
		return err
	})
}

// DeleteTemplate deletes one of the company's templates, if it exists.
func (c Carts) DeleteTemplate(ctx context.Context, by authz.Principal, id int64) error {
	return c.orders.update(ctx, by, parts.OrderParts, func(op operation) error {
		return op.tx.Exec(`DELETE FROM order_templates WHERE id = ? AND customer = ?`, id, by.Client)
	})
}
