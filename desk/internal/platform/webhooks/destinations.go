package webhooks

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	maxDestinations = 50
	secretBytes     = 32
)

// Destination is a URL that receives webhooks.
type Destination struct {
	ID      int64
	URL     string
	Topics  []Topic
	Stopped bool // the destination responded with 410 Gone; its messages wait until Retry is called
	Pending bool // at least one message has not been delivered

	TrialFailure string         // why the latest test event failed, unless an event has been accepted since
	Outage       outside.Outage // set only by Service.Destinations

	formID string
	sealed []byte // the signing secret
}

const selectDestinations = `SELECT id, url, topics, stopped, trial_failure, form_id, secret,
	EXISTS (SELECT 1 FROM webhook_messages WHERE destination = d.id) FROM webhook_destinations d `

func scanDestination(row store.Row) (d Destination, err error) {
	err = row.Scan(&d.ID, &d.URL, store.JSON(&d.Topics), &d.Stopped, &d.TrialFailure, &d.formID, &d.sealed, &d.Pending)
	return d, err
}

func allDestinations(tx *store.Tx) ([]Destination, error) {
	return store.All(tx, scanDestination, selectDestinations+`ORDER BY id`)
}

func (d Destination) secretLabel() string { return "webhook secret " + d.formID }

func recordEvent(tx *store.Tx, by authz.Principal, action string, id int64) error {
	return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: fmt.Sprintf("webhook/%d", id)})
}

// Exists reports whether there is a destination with the given ID.
func Exists(tx *store.Tx, id int64) (bool, error) {
	return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM webhook_destinations WHERE id = ?)`, id)
}

// Services returns the names under which the destinations' outages are reported.
func Services(tx *store.Tx) (services []outside.Service, err error) {
	ids, err := store.All(tx, store.Column[int64], `SELECT id FROM webhook_destinations ORDER BY id`)
	for _, id := range ids {
		services = append(services, outside.Webhook(id))
	}
	return services, err
}

// AllowedOrigins returns the origins on the operator's allow-list.
func (s *Service) AllowedOrigins() []string { return s.cfg.Allow.Origins() }

// Destinations returns all destinations.
func (s *Service) Destinations(ctx context.Context, by authz.Principal) ([]Destination, error) {
	if err := by.Require(authz.ManageFlows); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]Destination, error) {
		destinations, err := allDestinations(tx)
		for i := 0; i < len(destinations) && err == nil; i++ {
			destinations[i].Outage, err = outside.OutageOf(tx, outside.Webhook(destinations[i].ID))
		}
		return destinations, err
	})
}

// forgetFailures records that a destination has accepted an event.
func forgetFailures(tx *store.Tx, id int64) error {
	return errors.Join(outside.Forget(tx, outside.Webhook(id)),
		tx.Exec(`UPDATE webhook_destinations SET trial_failure = '' WHERE id = ? AND trial_failure <> ''`, id))
}

// Add stores a destination once per form ID, and returns its ID and signing secret.
func (s *Service) Add(
	ctx context.Context, by authz.Principal, formID, url string, topics []Topic,
) (id int64, secret string, err error) {
	added := Destination{URL: strings.TrimSpace(url), Topics: topics, formID: formID}
	key := make([]byte, secretBytes)
	rand.Read(key)
	err = s.update(ctx, by, func(tx *store.Tx) error {
		switch {
		case !drafts.ValidID(formID):
			return drafts.ErrInvalidForm
		case !s.cfg.Allow.allowsURL(added.URL):
			return form.Errors{"url": i18n.M("webhooks.error.not_allowed")}
		case slices.ContainsFunc(topics, func(topic Topic) bool { return !slices.Contains(Topics, topic) }):
			return form.Errors{"topic": i18n.M("flows.error.choice")}
		}
		existing, err := allDestinations(tx)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(existing, func(d Destination) bool { return d.formID == formID }); i >= 0 {
			if existing[i].URL != added.URL || !slices.Equal(existing[i].Topics, topics) {
				return store.ErrConflict
			}
			id = existing[i].ID
			key, err = tx.Unseal(added.secretLabel(), existing[i].sealed)
			return err
		}
		if len(existing) >= maxDestinations {
			return form.Errors{"url": i18n.M("webhooks.error.too_many", "limit", maxDestinations)}
		}
		id, err = store.Value[int64](tx,
			`INSERT INTO webhook_destinations (form_id, url, topics, secret) VALUES (?, ?, ?, ?) RETURNING id`,
			formID, added.URL, store.JSON(&topics), tx.Seal(added.secretLabel(), key))
		return errors.Join(err, recordEvent(tx, by, "webhook.added", id))
	})
	if err != nil {
		return 0, "", err
	}
	return id, "whsec_" + base64.StdEncoding.EncodeToString(key), nil
}

// Remove deletes a destination with its undelivered messages, unless a data flow still delivers to it.
func (s *Service) Remove(ctx context.Context, by authz.Principal, id int64) error {
	return s.update(ctx, by, func(tx *store.Tx) error {
		inUse, err := store.Value[bool](tx,
			`SELECT id IN (SELECT destination FROM flows) FROM webhook_destinations WHERE id = ?`, id)
		if err != nil {
			return err
		}
		if inUse {
			return form.Errors{"destination": i18n.M("webhooks.error.in_use")}
		}
		return errors.Join(outside.Forget(tx, outside.Webhook(id)),
			tx.Exec(`DELETE FROM webhook_destinations WHERE id = ?`, id), recordEvent(tx, by, "webhook.removed", id))
	})
}

// Retry resumes a stopped destination, and makes all of its undelivered messages due immediately.
func (s *Service) Retry(ctx context.Context, by authz.Principal, id int64) error {
	return s.update(ctx, by, func(tx *store.Tx) error {
		_, err := store.Value[int64](tx, `UPDATE webhook_destinations SET stopped = 0 WHERE id = ? RETURNING id`, id)
		if err != nil {
			return err
		}
		return errors.Join(
			tx.Exec(`UPDATE webhook_messages SET attempts = 0, failed = 0, run_at = 0
				WHERE destination = ? AND attempts > 0`, id),
			outside.Resume(tx, outside.Webhook(id)), recordEvent(tx, by, "webhook.retried", id))
	})
}

// Failures returns a page of the messages whose latest attempt failed, oldest first.
func (s *Service) Failures(ctx context.Context, by authz.Principal, after string) (store.Page[Message], error) {
	if err := by.Require(authz.ManageFlows); err != nil {
		return store.Page[Message]{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Message], error) {
		return store.List(tx, scanMessage, store.Query{
			Select: messageColumns, From: "webhook_messages", Where: "attempts > 0", Key: []string{"id"}, After: after,
		})
	})
}
