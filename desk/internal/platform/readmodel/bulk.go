package readmodel

import (
	"context"
	"net/url"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// parallelReads limits the concurrent requests of ReadEach. A node saves each read before it responds, and can save
// concurrent reads together.
const parallelReads = 8

// Read fetches a vehicle's main history alone. Unlike History, it bypasses the cache and stores nothing.
func (m *Model) Read(ctx context.Context, vin string) (*History, error) {
	response, err := logclient.Call(ctx, m.cfg.Log, func(ctx context.Context, node *client.Client) (*client.HistoryAnswer, error) {
		response, _, err := node.History(ctx, record.VehicleSubject(vin), url.Values{"with": {"notices"}})
		return response, err
	})
	if err != nil {
		return nil, err
	}
	return m.interpret(ctx, vin, response)
}

// ReadEach reads several histories concurrently, and calls visit with each one and its position in the list. The
// history is nil if the member may not read it. ReadEach waits while a node is busy, and stops during an outage. If only
// one history fails, such as one that is too large, visit receives the error instead.
func (m *Model) ReadEach(ctx context.Context, vins []string, visit func(i int, history *History, err error)) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i, vin := range vins {
		group.Go(func() error {
			history, err := retry(ctx, func() (*History, error) { return m.Read(ctx, vin) })
			switch {
			case logclient.IsForbidden(err):
				err = nil
			case err != nil && (logclient.IsUnavailable(err) || ctx.Err() != nil):
				return err
			case err != nil:
				m.cfg.Logger.Warn("cannot read the history of a vehicle", "vehicle", vin, "err", err)
			}
			visit(i, history, err)
			return nil
		})
	}
	return group.Wait()
}

// Index updates the vehicle's entry in lists and searches from a history that was just read.
func (h *History) Index(tx *store.Tx) error {
	id, err := ensureVehicle(tx, h.VIN)
	if err != nil {
		return err
	}
	return summarise(h).save(tx, id)
}
