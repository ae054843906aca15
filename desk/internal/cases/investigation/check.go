package investigation

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

const (
	checkJob       = "investigation"
	batchSize      = 200            // vehicles per transaction
	rightsInterval = 24 * time.Hour // time between checks of a right that has no known expiry
)

// noteChange schedules a vehicle to be checked again in every investigation that lists it.
func (s *Service) noteChange(tx *store.Tx, vin string) error {
	listed, err := tx.ExecCount(`UPDATE investigation_vehicles SET changes = changes + 1 WHERE vin = ?`, vin)
	if err != nil || listed == 0 {
		return err
	}
	return s.cfg.Jobs.Enqueue(tx, checkJob, "")
}

// checkBatch checks the next vehicles that are new or have changed, and enqueues itself again.
func (s *Service) checkBatch(ctx context.Context, _ string) error {
	items, rights, err := s.loadBatch(ctx, `changes > 0 ORDER BY id LIMIT ?`, batchSize)
	if err != nil || len(items) == 0 {
		return outage(err)
	}
	results := make([]Result, len(items))
	var vins []string
	var positions []int // of each of the VINs among the items
	for i, item := range items {
		if results[i] = assess(nil, nil); rights[i].History {
			vins, positions = append(vins, item.VIN), append(positions, i)
		}
	}
	err = s.cfg.Model.ReadEach(ctx, vins, func(i int, history *readmodel.History, err error) {
		if err != nil {
			results[positions[i]] = Result{Obstacle: Unreadable}
		} else {
			results[positions[i]] = assess(history, items[positions[i]].Claims)
		}
	})
	if err != nil {
		return outage(err)
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		for i, item := range items {
			if err := saveCheck(tx, item, results[i], rights[i]); err != nil {
				return err
			}
		}
		return s.cfg.Jobs.Enqueue(tx, checkJob, "")
	})
}

func outage(err error) error {
	if logclient.IsUnavailable(err) {
		return jobs.Unavailable(err)
	}
	return err
}

// loadBatch returns the items that match a condition, and the member's current right to read each one.
func (s *Service) loadBatch(ctx context.Context, where string, args ...any) ([]Item, []client.VehicleRights, error) {
	items, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]Item, error) {
		return store.All(tx, scanItem, `SELECT `+itemColumns+` FROM investigation_vehicles WHERE `+where, args...)
	})
	if err != nil || len(items) == 0 {
		return nil, nil, err
	}
	vins := make([]string, len(items))
	for i, item := range items {
		vins[i] = item.VIN
	}
	rights, err := logclient.Call(ctx, s.cfg.Log, func(ctx context.Context, node *client.Client) ([]client.VehicleRights, error) {
		return node.Rights(ctx, vins...)
	})
	return items, rights, err
}

// saveCheck stores the result for an item as it was before the check. A change that has arrived since then leaves the
// item due for another check.
func saveCheck(tx *store.Tx, checked Item, result Result, rights client.VehicleRights) error {
	item, err := loadItem(tx, checked.Investigation, checked.VIN)
	if errors.Is(err, store.ErrNotFound) { // the investigation has been deleted
		return nil
	}
	if err != nil {
		return err
	}
	if err := item.apply(tx, result); err != nil {
		return err
	}
	return tx.Exec(`UPDATE investigation_vehicles SET changes = changes - ?, rights_at = ?, rights_until = ? WHERE id = ?`,
		checked.changes, nextRightsCheck(tx.Now(), rights), rights.Until, item.id)
}

func nextRightsCheck(now time.Time, rights client.VehicleRights) time.Time {
	next := now.Add(rightsInterval)
	if expiry := time.UnixMilli(rights.Until); rights.Until != 0 && expiry.Before(next) {
		return expiry
	}
	return next
}

// CheckRights finds the vehicles whose right to read has begun or ended without a record, for example because a grant
// has expired. It reads no history.
func (s *Service) CheckRights(ctx context.Context) error {
	for due := s.cfg.DB.Now(); ; {
		items, rights, err := s.loadBatch(ctx, `changes = 0 AND rights_at < ? LIMIT ?`, due, batchSize)
		if err != nil || len(items) == 0 {
			return err
		}
		err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
			for i, item := range items {
				if err := s.applyRights(tx, item, rights[i]); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
}

func (s *Service) applyRights(tx *store.Tx, item Item, rights client.VehicleRights) error {
	// After one of several grants has expired, the others may cover less of the history.
	expired := item.rightsUntil != 0 && item.rightsUntil != rights.Until
	if expired || item.Result.Obstacle == Unreadable || rights.History == (item.Result.Obstacle == NoGrant) {
		return s.noteChange(tx, item.VIN)
	}
	next := nextRightsCheck(tx.Now(), rights)
	if next.Before(tx.Now()) { // the node's clock is behind
		next = tx.Now()
	}
	return tx.Exec(`UPDATE investigation_vehicles SET rights_at = ? WHERE id = ?`, next, item.id)
}
