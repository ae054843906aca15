package submit

import (
	"cmp"
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// MaxRehearsed is the maximum number of records that Rehearse sends to a node for checking.
const MaxRehearsed = 100

var errRollBack = errors.New("roll back the rehearsal")

// Rehearse runs the given function in a transaction that is then rolled back, and asks a node whether the log would
// accept the resulting records. This lets the caller reject a whole form before any of its records reaches the log.
// During an outage the result is empty.
func (s *Service) Rehearse(ctx context.Context, change Change, write func(*Writer) error) ([]client.CheckedRecord, error) {
	var notes [][]byte
	err := s.Transact(ctx, func(tx *Tx) (err error) {
		if err := tx.Apply(change, write); err != nil {
			return err
		}
		notes, err = store.All(tx.Tx, store.Column[[]byte],
			`SELECT note FROM records WHERE form_id = ? ORDER BY id LIMIT ?`, change.FormID, MaxRehearsed)
		return cmp.Or(err, errRollBack)
	})
	if !errors.Is(err, errRollBack) {
		return nil, err
	}
	if s.cfg.Log.Offline() {
		return nil, nil
	}
	var checked []client.CheckedRecord
	err = s.cfg.Log.Do(ctx, func(ctx context.Context, node *client.Client) error {
		response, err := node.Check(ctx, notes...)
		if err != nil {
			return err
		}
		checked = nil
		for i, result := range response.Records {
			if i >= len(notes) || standsFor(notes[i]) == "" { // the caller expects one result for each of its entries
				checked = append(checked, result)
			}
		}
		return nil
	})
	if logclient.IsUnavailable(err) {
		return nil, nil
	}
	return checked, err
}
