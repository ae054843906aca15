package reminders

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/access"
)

// These intervals determine how often an unchanged history is read again. Reads are logged, with up to one entry per
// vehicle and day, so the vehicles of fleets are read less often.
const (
	linkInterval  = 15 * time.Minute // applies while a link for a buyer has not been opened yet
	ownerInterval = 24 * time.Hour
	fleetInterval = 7 * 24 * time.Hour

	batchSize = 100 // vehicles per call of CheckDue
)

// Watcher evaluates the histories of clients' vehicles.
type Watcher struct {
	DB     *store.DB
	Log    *logclient.Client
	Model  *readmodel.Model
	Notify *notify.Service
}

// Observe evaluates a history. It is an observer for the read model.
func (w *Watcher) Observe(ctx context.Context, _ *client.Client, history *readmodel.History) func(*store.Tx) error {
	o := observation{
		vin: history.VIN, logSize: int64(history.Response.Size), soldAt: history.Ownership().LoggedAt,
		findings: evaluate(history, w.DB.Now()), latest: map[string]occurrence{},
	}
	w.noteReads(ctx, history, &o)
	w.noteRepairs(ctx, history, &o)
	noteCorrections(history, &o)
	return func(tx *store.Tx) error { return w.save(tx, o) }
}

// observation holds everything that the watcher derives from one history.
type observation struct {
	*findings
	vin        string
	logSize    int64
	soldAt     time.Time
	latest     map[string]occurrence // by topic
	unusedLink bool
}

// occurrence is a dated event. A client is notified of it only if the client had the vehicle at that time.
type occurrence struct {
	notify.Event
	at time.Time
}

// noteReads adds to the observation the latest time at which each other member, and each access link, read the
// history.
func (w *Watcher) noteReads(ctx context.Context, history *readmodel.History, o *observation) {
	note := func(member, link, loggedAt string) {
		event := notify.Event{Kind: notify.Reader, Topic: link, State: "read", Message: i18n.M("reminder.reader.link")}
		if member != "" {
			event.Topic, event.Message = member, i18n.M("reminder.reader", "member", w.Log.Member(ctx, member).LegalName)
		}
		at, _ := time.Parse(time.RFC3339Nano, loggedAt) // formatted by package access
		if member != w.Log.Name() && at.After(o.latest[event.Topic].at) {
			o.latest[event.Topic] = occurrence{event, at}
		}
	}
	response := history.Response
	list := access.Of(response.Subject, response.Size, response.ReadsSince, history.Results, w.DB.Now())
	for _, r := range list.Reads {
		note(r.Member, "", r.Time)
	}
	for _, grant := range list.Grants {
		if uses := len(grant.Used); uses > 0 {
			note(grant.Member, grant.Grant, grant.Used[uses-1].Time)
		} else if grant.Member == "" && grant.State == "in_force" {
			o.unusedLink = true
		}
	}
}

// noteRepairs adds the current stage of each repair order at another member's workshop. It skips this desk's own
// repair orders, because clients are already notified of those directly.
func (w *Watcher) noteRepairs(ctx context.Context, history *readmodel.History, o *observation) {
	for _, r := range history.RecordsOf(rectype.ServiceProgress) {
		if r.Author == w.Log.Name() {
			continue
		}
		topic, stage := r.Author+" "+r.Body.Get("order").Str, r.Body.Get("state").Str
		message := i18n.M("reminder.repair",
			"member", w.Log.Member(ctx, r.Author).LegalName, "stage", visits.Stage(stage).Label())
		event := notify.Event{Kind: notify.Repair, Topic: topic, State: stage, Message: message}
		// Add a second, because event times are rounded down to whole seconds.
		o.latest[topic] = occurrence{event, r.EventTime.Add(time.Second)}
	}
}

func (w *Watcher) save(tx *store.Tx, o observation) error {
	var customer, observed int64
	var assigned time.Time
	var kind clientaccounts.Kind
	err := tx.Get(`SELECT customer, since, observed, kind FROM client_vehicles JOIN clients USING (customer) WHERE vin = ?`,
		o.vin).Scan(&customer, &assigned, &observed, &kind)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil
	case err != nil:
		return err
	case o.soldAt.After(assigned):
		return clientaccounts.Release(tx, 0, o.vin)
	case o.logSize < observed:
		// This history is older than the previous one. Either the node lags, or a recovery has shortened the log.
		// Skip the history but store its log size, so that a shortened log does not block all later checks.
		return tx.Exec(`UPDATE client_vehicles SET observed = ?, check_at = ? WHERE vin = ?`,
			o.logSize, tx.Now().Add(time.Minute), o.vin)
	}

	for _, topic := range slices.Sorted(maps.Keys(o.latest)) {
		if o.latest[topic].at.After(assigned) {
			o.events = append(o.events, o.latest[topic].Event)
		}
	}
	for _, event := range o.events {
		event.Client, event.Vehicle, event.Path = customer, o.vin, vehicles.Path(o.vin)
		// Send no mail for the first check of a company's vehicle, so that admitting a large fleet does not flood
		// its mailboxes.
		event.NoMail = kind == clientaccounts.Company && observed == 0
		if err := w.Notify.Post(tx, event); err != nil {
			return err
		}
	}

	interval := ownerInterval
	if o.unusedLink {
		interval = linkInterval
	} else if kind == clientaccounts.Company {
		interval = fleetInterval
	}
	return tx.Exec(`UPDATE client_vehicles SET observed = ?, check_at = ?, dates = ?, owned_from = max(owned_from, ?)
		WHERE vin = ?`, o.logSize, o.nextCheck(interval), store.JSON(&o.dates), o.soldAt, o.vin)
}

// CheckDue evaluates one batch of the vehicles that are due for a check. If the log is unavailable, those vehicles
// are checked in a later call.
func (w *Watcher) CheckDue(ctx context.Context) error {
	due, err := store.Read(ctx, w.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string],
			`SELECT vin FROM client_vehicles WHERE check_at <= ? ORDER BY check_at LIMIT ?`, tx.Now(), batchSize)
	})
	if err != nil {
		return err
	}
	for _, vin := range due {
		w.Model.Invalidate(vin)
		history, readErr := w.Model.History(ctx, vin)
		save := func(tx *store.Tx) error {
			// This applies if the history cannot be read. The stored dates and owner may then be out of date.
			return tx.Exec(`UPDATE client_vehicles SET dates = '[]', observed = 0, check_at = ? WHERE vin = ?`,
				tx.Now().Add(ownerInterval), vin)
		}
		switch {
		case logclient.IsUnavailable(readErr):
			return nil // the read model reports the outage
		case logclient.IsForbidden(readErr):
			readErr = nil
		case readErr == nil:
			save = w.Observe(ctx, nil, history)
		}
		if err := errors.Join(readErr, w.DB.Update(ctx, save)); err != nil {
			return fmt.Errorf("check the reminders of %s: %w", vin, err)
		}
	}
	return nil
}
