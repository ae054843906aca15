package vehiclefacts

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

const (
	fleetRefresh = 7 * 24 * time.Hour
	otherRefresh = 30 * 24 * time.Hour
	priceRetry   = 10 * time.Second // minimum delay before looking for a missing price again
	priceTimeout = 5 * time.Second

	scheduleBatch = 100
)

// Collector keeps a Store up to date.
type Collector struct {
	DB     *store.DB
	Store  *Store
	Member string                          // the desk's member
	OnSave []func(*store.Tx, *Facts) error // run in the transaction that stores the facts

	warm sync.Once
}

// Observe is a readmodel.Observer.
func (c *Collector) Observe(ctx context.Context, node *client.Client, h *readmodel.History) func(*store.Tx) error {
	facts, slots := extract(h)
	facts.addClaims(h, c.Member)
	wait, err := c.addPrices(ctx, node, h.VIN, slots)
	return func(tx *store.Tx) error {
		if err != nil {
			return err
		}
		for _, cover := range facts.Covers { // an expired warranty is no longer a reason to contact the customer
			if ends, err := time.Parse(time.DateOnly, cover.Ends); err == nil {
				wait = min(wait, max(time.Hour, ends.AddDate(0, 0, 1).Sub(tx.Now())))
			}
		}
		if err := c.Store.Save(tx, facts, tx.Now().Add(wait)); err != nil {
			return err
		}
		for _, follow := range c.OnSave {
			if err := follow(tx, facts); err != nil {
				return err
			}
		}
		return nil
	}
}

// addPrices fills in the prices of the work on a company's vehicle, and returns how long to wait before reading the
// history again. It always fetches the prices from the nodes, because the nodes know whether a price is still shared
// and has not been erased.
func (c *Collector) addPrices(
	ctx context.Context, node *client.Client, vin string, slots []priceSlot,
) (wait time.Duration, err error) {
	inFleet, err := store.Read(ctx, c.DB, func(tx *store.Tx) (bool, error) {
		return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM client_vehicles JOIN clients USING (customer)
			WHERE vin = ? AND kind = 'company')`, vin)
	})
	if err != nil || !inFleet {
		return otherRefresh, err
	}
	if wait = fleetRefresh; len(slots) == 0 {
		return wait, nil
	}
	ctx, cancel := context.WithTimeout(ctx, priceTimeout)
	defer cancel()
	var openings []record.Opening
	err = client.Again(ctx, func() (err error) {
		openings, err = node.Openings(ctx, record.VehicleSubject(vin), importer.CostField)
		return err
	})
	if logclient.IsUnavailable(err) { // after any error, pages show the prices as unknown
		return time.Minute, nil
	}
	values := map[[2]string]string{}
	for _, opening := range openings {
		values[[2]string{opening.Record, opening.Commitment}] = opening.Value
	}
	for _, slot := range slots {
		if amount, ok := scalar.ParseAmount(values[[2]string{slot.recordID, slot.commitment}], ""); ok {
			slot.line.Cost, slot.line.Unpriced = amount, false
		} else { // The price may not be uploaded yet. Retry after a delay that grows with the record's age.
			wait = min(wait, max(priceRetry, 4*c.DB.Now().Sub(slot.logged)))
		}
	}
	return wait, nil
}

// Refresh calls RequestDueReads. The first call also loads the clients' vehicles into the cache.
func (c *Collector) Refresh(ctx context.Context) (err error) {
	c.warm.Do(func() {
		err = c.DB.View(ctx, func(tx *store.Tx) error {
			const assigned = `SELECT vin, version FROM client_vehicles JOIN vehicle_facts USING (vin) LIMIT ?`
			_, err := c.Store.query(tx, assigned, cacheCapacity)
			return err
		})
	})
	return errors.Join(err, c.RequestDueReads(ctx))
}

// RequestDueReads asks the read model for one batch of the histories that are due to be read again.
func (c *Collector) RequestDueReads(ctx context.Context) error {
	due, err := store.Read(ctx, c.DB, func(tx *store.Tx) (bool, error) {
		return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM vehicle_facts WHERE refresh_at <= ?)
			OR NOT EXISTS (SELECT 1 FROM settings WHERE name = ? AND value = ?)`, tx.Now(), rulesSetting, rulesVersion)
	})
	if err != nil || !due {
		return err
	}
	return c.DB.Update(ctx, func(tx *store.Tx) error {
		if err := expireOutdated(tx); err != nil {
			return err
		}
		vins, err := store.All(tx, store.Column[string], `UPDATE vehicle_facts SET refresh_at = ?
			WHERE version IN (SELECT version FROM vehicle_facts WHERE refresh_at <= ? LIMIT ?) RETURNING vin`,
			tx.Now().Add(fleetRefresh), tx.Now(), scheduleBatch)
		if err != nil {
			return err
		}
		return readmodel.RequestRead(tx, vins)
	})
}

// rulesVersion identifies the rules by which facts and reminders are derived. Change it whenever the same history
// gives a different result.
const (
	rulesVersion = "3"
	rulesSetting = "vehiclefacts.rules"
)

// expireOutdated makes every history due to be read again if the stored facts were derived under other rules.
func expireOutdated(tx *store.Tx) error {
	if stored, err := tx.Setting(rulesSetting); err != nil || stored == rulesVersion {
		return err
	}
	return errors.Join(tx.Exec(`UPDATE vehicle_facts SET refresh_at = 0`), tx.SetSetting(rulesSetting, rulesVersion))
}
