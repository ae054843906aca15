package desk

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/outbox"
	"github.com/milepost-log/milepost/record"
)

// todayView is the first page.
type todayView struct {
	Now                           time.Time
	Waiting, Refused, Open, Begun []visitRow
	Since                         time.Time // that something waits
	Agenda                        agenda
	Enters                        bool
	Keyless                       bool   // the log doesn't know this account's record key
	Lacks                         string // the role that the log doesn't know yet
	Account                       *Account
	Member                        string
}

// visitRow is a visit in a list.
type visitRow struct {
	*Visit
	Title, Mileage string
	At             time.Time
	Why            *client.ErrorBody // the log refused it
}

const (
	listed    = 40 // cars that a search shows at most
	lookedFor = 60 * 24 * time.Hour
)

func (d *Desk) getToday(c *call) error {
	ctx := c.r.Context()
	if c.account.Role == Customer {
		c.to("/cars")
		return nil
	}
	view := todayView{Now: d.local(ctx, d.cfg.Now()), Enters: c.account.enters(), Account: c.account, Member: d.cfg.Member}
	pending, err := d.queue.Pending()
	if err != nil {
		return err
	}
	refused, err := d.queue.Refused()
	if err != nil {
		return err
	}
	of := func(items []outbox.Item, v *Visit) *outbox.Item {
		i := slices.IndexFunc(items, func(it outbox.Item) bool {
			return v.Reading != nil && it.LeafHash == v.Reading.Hash || v.Work != nil && it.LeafHash == v.Work.Hash
		})
		if i < 0 {
			return nil
		}
		return &items[i]
	}
	done := map[string]bool{} // vehicles whose work was entered since
	err = d.eachVisit(func(v *Visit) bool {
		row := d.row(c, v)
		add := func(to *[]visitRow) { *to = append(*to, row) }
		if it := of(refused, v); it != nil {
			row.Why = it.Error
			add(&view.Refused)
		} else if it := of(pending, v); it != nil {
			if at := d.local(ctx, it.Queued); view.Since.IsZero() || at.Before(view.Since) {
				view.Since = at
			}
			add(&view.Waiting)
		}
		switch {
		case v.Reading == nil && v.Account == c.account.No:
			add(&view.Begun)
		case v.Reading != nil && v.Work == nil && row.Why == nil && !done[v.Vehicle]:
			add(&view.Open)
		}
		done[v.Vehicle] = done[v.Vehicle] || v.Work != nil
		return d.cfg.Now().Sub(v.Began) < lookedFor
	})
	if err != nil {
		return err
	}
	if view.Agenda, err = d.agenda(ctx, c.account); err != nil && !noLine(err) {
		return err
	}
	view.Keyless = slices.Contains(handles, c.account.Role) && !d.line.down.Load() && !d.registered(ctx, c.account)[0] && !d.line.down.Load()
	if role := c.account.Role.OnTheLog(); !view.Keyless && role != "" && view.Agenda.who != nil && !slices.Contains(view.Agenda.who.Roles, role) {
		view.Lacks = role
	}
	d.show(c, http.StatusOK, "today", frame{Title: "Today", Place: "today"}, view)
	return nil
}

// eachVisit walks the visits, the newest first, while do wants more.
func (d *Desk) eachVisit(do func(*Visit) bool) error {
	return d.store.read(func(t *tx) error {
		return t.each(visitsBucket, func(_ string, open func(any) error) error {
			v := new(Visit)
			if err := open(v); err != nil {
				return err
			}
			if !do(v) {
				return errEnough
			}
			return nil
		})
	})
}

func (d *Desk) row(c *call, v *Visit) visitRow {
	return visitRow{Visit: v, Title: cmp.Or(v.Car, v.Plain()), Mileage: cmp.Or(v.Right, v.Shown()), At: d.local(c.r.Context(), v.Began)}
}

// postSend tries to send what waits, and what was refused, once more.
func (d *Desk) postSend(c *call) error {
	if err := d.sender.Again(c.r.Context()); err != nil && !noLine(err) {
		return err
	}
	d.cars.forget()
	c.to("/")
	return nil
}

// carsView lists cars.
type carsView struct {
	Q      string
	Cars   []visitRow
	Enters bool
	More   bool // fit than are shown
	Wrong  string
}

// getCars finds a car by its VIN or, of those that came in here, by the end of it or
// the number of an order.
func (d *Desk) getCars(c *call) error {
	q := strings.TrimSpace(c.r.FormValue("q"))
	if subject, err := vehicleOf(q); err == nil {
		c.to("/cars/" + url.PathEscape(strings.TrimPrefix(subject, "vehicle/")))
		return nil
	}
	view := carsView{Q: q, Enters: c.account.enters()}
	plain := strings.ToUpper(strings.Join(strings.Fields(q), ""))
	seen := map[string]bool{}
	err := d.eachVisit(func(v *Visit) bool {
		vin := strings.TrimPrefix(v.Vehicle, "vehicle/")
		fits := plain == "" || len(plain) >= 4 && strings.HasSuffix(vin, plain) || strings.EqualFold(v.Order, q) || strings.Contains(strings.ToUpper(v.Car), strings.ToUpper(q))
		if v.Reading != nil && fits && !seen[vin] && c.account.sees(vin) {
			if view.More = len(view.Cars) == listed; view.More {
				return false
			}
			seen[vin] = true
			view.Cars = append(view.Cars, d.row(c, v))
		}
		return true
	})
	if err != nil {
		return err
	}
	for _, vin := range c.account.Cars { // a customer's car may never have come in here
		if c.account.Role == Customer && !seen[vin] && plain == "" {
			view.Cars = append(view.Cars, visitRow{Visit: &Visit{Vehicle: "vehicle/" + vin}, Title: vin})
		}
	}
	if plain != "" && len(view.Cars) == 1 {
		c.to("/cars/" + url.PathEscape(strings.TrimPrefix(view.Cars[0].Vehicle, "vehicle/")))
		return nil
	}
	if _, _, err := record.TypedVIN(q); len(plain) >= 17 && err != nil {
		view.Wrong = sentence(err.Error())
	}
	d.show(c, http.StatusOK, "cars", frame{Title: "Cars", Place: "cars"}, view)
	return nil
}
