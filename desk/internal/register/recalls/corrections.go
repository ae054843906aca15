package recalls

import (
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// correction is the state of a recall in a vehicle's effective history, where it differs from the logged state.
type correction struct {
	vin, campaign string
	last          string // leaf hash of the recall's latest record
	state         string
}

func loadCorrections(tx *store.Tx, column, value string) ([]correction, error) {
	scan := func(row store.Row) (c correction, err error) {
		err = row.Scan(&c.vin, &c.campaign, &c.last, &c.state)
		return c, err
	}
	return store.All(tx, scan, `SELECT vin, campaign, last, state FROM recall_corrections WHERE `+column+` = ?`, value)
}

// Observe stores the corrections of a vehicle's recalls, and refreshes the summaries that they change. It is an
// observer for the read model.
func (s *Service) Observe(_ context.Context, _ *client.Client, history *readmodel.History) func(*store.Tx) error {
	if !history.Complete() {
		return func(*store.Tx) error { return nil }
	}
	var current []correction
	for _, status := range history.Meaning.Cases {
		number, isRecall := strings.CutPrefix(status.Campaign, record.CampaignSubject(""))
		if isRecall && status.State != history.LoggedState(status) {
			current = append(current, correction{history.VIN, number, status.Last, status.State})
		}
	}
	return func(tx *store.Tx) error {
		stored, err := loadCorrections(tx, "vin", history.VIN)
		if err != nil {
			return err
		}
		for _, c := range slices.Concat(stored, current) {
			switch {
			case !slices.Contains(current, c):
				err = tx.Exec(`DELETE FROM recall_corrections WHERE vin = ? AND campaign = ?`, c.vin, c.campaign)
			case !slices.Contains(stored, c):
				err = tx.Exec(`INSERT OR REPLACE INTO recall_corrections (vin, campaign, last, state) VALUES (?, ?, ?, ?)`,
					c.vin, c.campaign, c.last, c.state)
			default:
				continue
			}
			if err != nil {
				return err
			}
			if err := s.NoteChange(tx, c.campaign); err != nil {
				return err
			}
		}
		return nil
	}
}

// applyCorrections gives each vehicle its effective state, and counts the vehicles.
func (c *Campaign) applyCorrections(tx *store.Tx) error {
	corrections, err := loadCorrections(tx, "campaign", c.Number)
	for _, correction := range corrections {
		if v := c.Vehicles[correction.vin]; v != nil && v.Last == correction.last {
			v.State = correction.state
		}
	}
	for _, v := range c.Vehicles {
		if c.Counts[v.State]++; v.AwaitsReopening() {
			c.ToReopen++
		}
	}
	return err
}

// AwaitingReopening returns a page of the host's own campaigns that have vehicles to reopen, newest first.
func (s *Service) AwaitingReopening(ctx context.Context, by authz.Principal) (store.Page[Summary], error) {
	return s.list(ctx, by, "own AND summary ->> 'to_reopen' > 0", "")
}
