package reminders

import (
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/effective"
)

// noteCorrections adds the result of each correction that the client has requested, and the latest state of each entry
// that its author or an arbitrator has dealt with.
func noteCorrections(history *readmodel.History, o *observation) {
	note := func(topic, state, latestRecord string, message i18n.Message) {
		if logged := history.Find(latestRecord); logged != nil {
			event := notify.Event{Kind: notify.Business, Topic: topic, State: state, Message: message}
			o.latest[topic] = occurrence{event, time.UnixMilli(logged.Time)}
		}
	}
	entries := history.Meaning.Effective
	for _, c := range history.Meaning.Cases {
		requested := c.Kind == "correction" && (c.For == "owner" || c.For == "fleet") && len(c.Targets) > 0
		if !requested || c.State != "in_force" && c.State != "rejected" {
			continue
		}
		if e := entries.Entry(c.Targets[0]); e != nil {
			message := i18n.M("reminder.correction."+c.State, "entry", vehicles.Version(e.Original))
			note("correction "+c.Case, c.State, c.Last, message)
		}
	}
	for _, e := range entries.Changed() {
		status, latest := vehicles.EntryStatus(e), latestChange(e)
		if !status.Text.IsZero() && latest != "" {
			message := i18n.M("reminder.entry", "entry", vehicles.Version(e.Latest()), "state", status.Text)
			note("entry "+e.Hash, fmt.Sprint(status.Text.ID, " ", latest), latest, message)
		}
	}
}

// latestChange returns the leaf hash of the latest correction or decision about an entry, or "".
func latestChange(e *effective.Entry) (leaf string) {
	var index uint64
	consider := func(finding *effective.Finding) {
		if finding != nil && finding.Index > index {
			leaf, index = finding.Decision, finding.Index
		}
	}
	for _, c := range e.Corrections {
		if c.Index > index {
			leaf, index = c.Hash, c.Index
		}
		consider(c.Finding)
	}
	consider(e.Finding)
	return leaf
}
