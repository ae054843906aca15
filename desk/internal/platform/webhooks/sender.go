package webhooks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/backoff"
)

const (
	pollInterval     = time.Second
	requestTimeout   = 20 * time.Second
	maxResponseBytes = 64 << 10
)

// retryDelays are the pauses between attempts. They add up to about three days.
var retryDelays = []time.Duration{
	5 * time.Second, 30 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour, 5 * time.Hour,
	10 * time.Hour, 14 * time.Hour, 20 * time.Hour, 24 * time.Hour,
}

var errUnlisted = outside.Unreachable("no request was sent", errNotAllowed)

// destinationPauses applies to all messages of a failing destination, so that a backlog does not flood it.
var destinationPauses = backoff.Policy{First: 5 * time.Second, Max: 15 * time.Minute}

// Message is an event that has not been delivered to its destination yet.
type Message struct {
	Event
	Destination int64
	Attempts    int
	NextAttempt time.Time
	Failed      bool // no further attempt is made until Retry is called
	LastError   string

	row  int64
	item int64 // argument for the Source
}

// Event is a CloudEvent in the structured JSON format.
type Event struct {
	SpecVersion string          `json:"specversion"`
	ID          string          `json:"id"`
	Source      string          `json:"source"`
	Type        string          `json:"type"`
	Subject     string          `json:"subject"`
	Time        time.Time       `json:"time"`
	ContentType string          `json:"datacontenttype"`
	Data        json.RawMessage `json:"data"`
}

const messageColumns = "id, event_id, type, subject, created_at, data, item, destination, attempts, run_at, failed, " +
	"last_error"

func scanMessage(row store.Row) (m Message, err error) {
	err = row.Scan(&m.row, &m.ID, &m.Type, &m.Subject, &m.Time, store.JSON(&m.Data), &m.item, &m.Destination,
		&m.Attempts, &m.NextAttempt, &m.Failed, &m.LastError)
	return m, err
}

// Run sends messages until ctx is cancelled.
func (s *Service) Run(ctx context.Context) {
	defer s.client.CloseIdleConnections()
	var senders sync.WaitGroup
	defer senders.Wait()
	var busy sync.Map // the IDs of the destinations that have a running sender
	for ctx.Err() == nil {
		committed := s.cfg.DB.NextCommit()
		destinations, err := store.Read(ctx, s.cfg.DB, allDestinations)
		destinations = slices.DeleteFunc(destinations, func(d Destination) bool { return !d.Pending })
		for _, d := range destinations {
			if _, running := busy.LoadOrStore(d.ID, true); !running {
				senders.Go(func() {
					defer busy.Delete(d.ID)
					if err := s.drain(ctx, d); err != nil {
						s.pause(ctx, err)
					}
				})
			}
		}
		s.pause(ctx, err)
		if len(destinations) == 0 && err == nil { // only a commit can add a message
			select {
			case <-ctx.Done():
			case <-committed:
			}
		}
	}
}

// pause waits for the next poll. After a database error it waits longer, so as not to flood the diagnostic log.
func (s *Service) pause(ctx context.Context, err error) {
	delay := pollInterval
	if err != nil && ctx.Err() == nil {
		s.cfg.Log.Warn("desk jobs are paused", "kind", "webhook", "err", err)
		delay = time.Minute
	}
	select {
	case <-ctx.Done():
	case <-time.After(delay):
	}
}

// drain sends a destination's due messages, and stops at the first that the destination does not accept.
func (s *Service) drain(ctx context.Context, d Destination) error {
	for {
		due, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]Message, error) {
			return store.All(tx, scanMessage, `SELECT `+messageColumns+` FROM webhook_messages
				WHERE destination = (SELECT id FROM webhook_destinations WHERE id = ?1 AND NOT stopped)
				AND NOT EXISTS (SELECT 1 FROM outages WHERE service = ?3 AND retry_at > ?2)
				AND failed = 0 AND run_at <= ?2 ORDER BY run_at, id LIMIT 1`, d.ID, tx.Now(), outside.Webhook(d.ID))
		})
		if err != nil || len(due) == 0 {
			return err
		}
		if status, failure := s.attempt(ctx, d, due[0]); failure != nil {
			return s.postpone(ctx, due[0], status, failure)
		}
	}
}

// attempt sends a message, and deletes it on success. The status is 0 if there was no response.
func (s *Service) attempt(ctx context.Context, d Destination, m Message) (status int, err error) {
	if !s.cfg.Allow.allowsURL(d.URL) {
		return 0, errUnlisted // the Source must not prepare data that cannot be sent
	}
	source := s.sources[m.Type]
	var secret []byte
	err = s.cfg.DB.Update(ctx, func(tx *store.Tx) (err error) {
		if secret, err = tx.Unseal(d.secretLabel(), d.sealed); err == nil && source.Data != nil {
			m.Data, err = source.Data(tx, m.item)
		}
		return err
	})
	var header Header
	if err == nil && m.Data != nil {
		status, header, err = s.post(ctx, d.URL, secret, m.Event)
	}
	if err != nil {
		return status, err
	}
	return status, s.cfg.DB.Update(context.WithoutCancel(ctx), func(tx *store.Tx) error {
		if m.Data != nil && source.Accepted != nil {
			if err := source.Accepted(tx, m.item, header); err != nil {
				return err
			}
		}
		if status != 0 {
			err = forgetFailures(tx, d.ID)
		}
		return errors.Join(err, tx.Exec(`DELETE FROM webhook_messages WHERE id = ?`, m.row))
	})
}

func (s *Service) post(ctx context.Context, target string, secret []byte, event Event) (status int, _ Header, err error) {
	event.SpecVersion, event.Source, event.ContentType = "1.0", s.cfg.Origin, "application/json"
	body, err := json.Marshal(event)
	if err != nil {
		return 0, nil, err
	}
	signer, err := standardwebhooks.NewWebhookRaw(secret)
	if err != nil {
		return 0, nil, err
	}
	now := s.cfg.DB.Now()
	signature, err := signer.Sign(event.ID, now, body)
	if err != nil {
		return 0, nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/cloudevents+json; charset=utf-8")
	request.Header.Set("Webhook-Id", event.ID)
	request.Header.Set("Webhook-Timestamp", strconv.FormatInt(now.Unix(), 10))
	request.Header.Set("Webhook-Signature", signature)
	response, err := s.client.Do(request)
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // the URL may contain a token, which must not reach the diagnostic log
	}
	if err != nil {
		return 0, nil, outside.Unreachable("no response", err)
	}
	defer response.Body.Close()
	// The response is never stored, because it may repeat personal data.
	io.CopyN(io.Discard, response.Body, maxResponseBytes)
	if status = response.StatusCode; status < http.StatusOK || status >= http.StatusMultipleChoices {
		return status, nil, outside.Refused(response, s.cfg.DB.Now())
	}
	return status, response.Header, nil
}

// postpone stores a failed attempt. An attempt that a shutdown interrupted is not counted.
func (s *Service) postpone(ctx context.Context, m Message, status int, failure error) error {
	gone := status == http.StatusGone
	failed := gone || m.Attempts >= len(retryDelays)
	delay := backoff.Extend(retryDelays[min(m.Attempts, len(retryDelays)-1)], failure)
	err := s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return errors.Join(
			reportFailure(tx, m.Destination, status, failure),
			tx.Exec(`UPDATE webhook_destinations SET stopped = ? WHERE id = ?`, gone, m.Destination),
			tx.Exec(`UPDATE webhook_messages SET attempts = attempts + 1, failed = ?, run_at = ?, last_error = ?
				WHERE id = ?`, failed, tx.Now().Add(delay), fmt.Sprintf("%.200s", failure), m.row))
	})
	if failed && err == nil {
		s.cfg.Log.Error("desk job failed", "kind", "webhook", "key", m.ID, "err", failure)
	}
	return err
}

// reportFailure records an outage, unless the failure concerns only one message or arose on the desk.
func reportFailure(tx *store.Tx, destination int64, status int, failure error) error {
	aboutMessage := []int{http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity}
	if slices.Contains(aboutMessage, status) || !strings.HasPrefix(fault.Code(failure), "outside_") {
		return nil
	}
	return outside.Report(tx, outside.Webhook(destination), destinationPauses, failure)
}
