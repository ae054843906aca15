package readmodel

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

const (
	cacheLifetime = 5 * time.Second
	cacheCapacity = 100 // maximum number of cached histories
)

// cache holds recently fetched histories, so that users who open the same vehicle within a few seconds share one
// request to the log.
type cache struct {
	mu      sync.Mutex
	entries map[string]*cacheEntry // keyed by VIN

	recalls sync.Map // maps the leaf hash of a recall.published record to its immutable body
}

type cacheEntry struct {
	requested time.Time
	load      func() (*History, error) // runs at most once
}

func (c *cache) get(vin string, now time.Time, load func() (*History, error)) (*History, error) {
	c.mu.Lock()
	entry := c.entries[vin]
	if entry == nil || now.Sub(entry.requested).Abs() >= cacheLifetime {
		if c.entries == nil || len(c.entries) >= cacheCapacity {
			c.entries = map[string]*cacheEntry{}
		}
		entry = &cacheEntry{requested: now, load: sync.OnceValues(load)}
		c.entries[vin] = entry
	}
	c.mu.Unlock()

	history, err := entry.load()
	if err != nil {
		c.remove(vin)
	}
	return history, err
}

func (c *cache) remove(vin string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.entries, vin)
}

// Invalidate makes the next call of History fetch the vehicle again.
func (m *Model) Invalidate(vin string) { m.cache.remove(vin) }

// History returns a vehicle's history, which may have been cached for up to five seconds. For a vehicle that is not
// on the log, the history is empty. Use logclient.IsForbidden and logclient.IsUnavailable to classify errors.
func (m *Model) History(ctx context.Context, vin string) (*History, error) {
	// Do not cancel the fetch with this request, because other requests may be waiting for the same result.
	ctx = context.WithoutCancel(ctx)
	return m.cache.get(vin, m.cfg.DB.Now(), func() (*History, error) {
		history, err := logclient.Call(ctx, m.cfg.Log, func(ctx context.Context, node *client.Client) (*History, error) {
			return m.fetchHistory(ctx, node, vin)
		})
		if err != nil {
			return nil, err
		}
		if err := m.updateSummary(ctx, history); err != nil {
			m.cfg.Logger.Warn("cannot update the summary of a vehicle", "vehicle", vin, "err", err)
		}
		return history, nil
	})
}

// CaseHistory is like History, but if the member may not read every record it falls back on the member's own cases
// and the records that they refer to.
func (m *Model) CaseHistory(ctx context.Context, vin string) (*History, error) {
	history, err := m.History(ctx, vin)
	if err == nil && history.Complete() || err != nil && !logclient.IsForbidden(err) {
		return history, err
	}
	own, err := logclient.Call(ctx, m.cfg.Log, func(ctx context.Context, node *client.Client) (*client.Vehicle, error) {
		return node.Vehicle(ctx, record.VehicleSubject(vin), m.cfg.Log.Name())
	})
	if history != nil && logclient.IsForbidden(err) {
		return history, nil // the member has only a limited grant and no cases to fall back on
	}
	if err != nil {
		return nil, err
	}
	if history, err = m.interpret(ctx, vin, own.Answer); err != nil {
		return nil, err
	}
	history.Partial, history.Verdict = true, nil
	return history, nil
}

// fetchHistory requests the vehicle's main history with as many related histories as the member may read.
func (m *Model) fetchHistory(ctx context.Context, node *client.Client, vin string) (_ *History, err error) {
	choices := []string{"notices,workshop,access", "notices,workshop", "notices"}
	if strings.HasPrefix(vin, "short/") { // classic vehicles have no access history
		choices = choices[1:]
	}
	var response *client.HistoryAnswer
	for _, with := range choices {
		response, _, err = node.History(ctx, record.VehicleSubject(vin), url.Values{"with": {with}})
		if !logclient.IsForbidden(err) {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	return m.interpret(ctx, vin, response)
}

// updateSummary updates the vehicle's entry in lists from a history that a user has just read. It writes only if
// something has changed.
func (m *Model) updateSummary(ctx context.Context, h *History) error {
	if len(h.Results) == 0 {
		return nil
	}
	stored, err := store.Read(ctx, m.cfg.DB, func(tx *store.Tx) (summary, error) { return loadSummary(tx, h.VIN) })
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if stored == summarise(h) {
		return nil
	}
	return m.cfg.DB.Update(ctx, h.Index)
}
