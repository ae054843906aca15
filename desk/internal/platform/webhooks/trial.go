package webhooks

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Trial is the outcome of a test event.
type Trial struct {
	Failure error // nil if the destination accepted the event
}

// Try sends the event milepost.test once, and waits for the response. A success ends the destination's outage. A
// failure starts none, because a new destination cannot verify the signature until it has been given its secret.
func (s *Service) Try(ctx context.Context, by authz.Principal, id int64) (trial Trial, err error) {
	if err := by.Require(authz.ManageFlows); err != nil {
		return trial, err
	}
	var destination Destination
	secret, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (_ []byte, err error) {
		if destination, err = store.One(tx, scanDestination, selectDestinations+`WHERE id = ?`, id); err != nil {
			return nil, err
		}
		return tx.Unseal(destination.secretLabel(), destination.sealed)
	})
	if err != nil {
		return trial, err
	}
	trial.Failure = errUnlisted
	if s.cfg.Allow.allowsURL(destination.URL) {
		_, _, trial.Failure = s.post(ctx, destination.URL, secret, Event{
			ID: rand.Text(), Type: "milepost.test", Subject: string(outside.Webhook(id)), Time: s.cfg.DB.Now().UTC(),
			Data: json.RawMessage(`{}`),
		})
	}
	return trial, s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if trial.Failure == nil {
			return forgetFailures(tx, id)
		}
		return tx.Exec(`UPDATE webhook_destinations SET trial_failure = ? WHERE id = ?`, fmt.Sprintf("%.200s", trial.Failure), id)
	})
}
