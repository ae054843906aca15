package recording

import (
	"errors"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
)

// ErrNoTarget reports that a form for a correction was opened without an entry.
var ErrNoTarget error = fault.New("not_found", "target", "no entry was chosen")

// target declares the hidden field that identifies the entry to correct. It returns false if the form cannot be shown.
func (c *composer) target() (Entries, Entry, bool) {
	leaf := c.values.Get("target")
	if leaf == "" {
		leaf = c.request.Query.Get("target")
	}
	entries, err := c.service.entries(c.ctx, c.request.By, c.request.VIN, c.history)
	entry, found := entries.Find(leaf)
	switch {
	case c.fail(err):
	case leaf == "":
		c.fail(ErrNoTarget)
	case !found:
		c.fail(store.ErrNotFound)
	case !entry.CanCorrect:
		c.fail(authz.ErrForbidden)
	}
	if c.err != nil {
		return entries, entry, false
	}
	c.spec.Fields = append(c.spec.Fields, form.Field{
		Name: "target", Kind: form.Hidden, Value: entry.Hash, Label: i18n.M("entry.label"),
	})
	c.warned = map[string]i18n.Message{}
	c.shown["target"] = vehicles.Version(entry.Latest())
	c.note("none", vehicles.Version(entry.Latest()))
	return entries, entry, true
}

// withdraw builds the form that withdraws an entry. If the entry concerns another vehicle, so does its mileage.
func withdraw(c *composer) {
	entries, entry, ok := c.target()
	if !ok {
		return
	}
	reasons := []string{"wrong_vehicle", "duplicate", "entry_error", "other"}
	if entry.Original.Type == rectype.ServiceVisit || entry.Original.Type == rectype.RecallRemedied {
		reasons = append([]string{"work_not_done"}, reasons...)
	}
	reason := c.choose("reason", true, form.Options(reasons, ReasonLabel))
	if reason == "" {
		return
	}
	c.correct(entry, entry.Withdrawal(reason))
	for _, reading := range entries.Readings(entry) {
		if reason == "wrong_vehicle" && reading.CanCorrect && reading.Current != nil {
			c.also("entry.also_withdrawn", reading, reading.Withdrawal(reason))
		}
	}
}

// ReasonLabel names the reason for a correction.
func ReasonLabel(code string) i18n.Message {
	return vehicles.Capitalised(vehicles.CodeLabel("code", code))
}

// amend builds the form that amends or restores an entry. Readings of the same day move with the entry.
func amend(c *composer) {
	entries, entry, ok := c.target()
	if !ok {
		return
	}
	latest := entry.Latest()
	if entry.Current == nil {
		c.note("warn", i18n.M("entry.restoring"))
		c.extra = append(c.extra, Item{Label: i18n.M("entry.restore"), Value: i18n.M("entry.restoring")})
	}
	when, reason := latest.EventTime, "entry_error"
	day := c.input(form.Field{Name: "day", Kind: form.Date, Value: dayOf(latest), Required: true})
	moved, err := time.ParseInLocation(time.DateOnly, day, c.now.Location())
	switch {
	case err != nil || day == dayOf(latest): // package intake reports an invalid date
		c.shown["day"] = i18n.Message{}
	case day > c.today():
		c.errs["day"] = i18n.M("record.error.future")
	default:
		when = moved
		c.shown["day"] = change(i18n.Value(i18n.Day(dayOf(latest))), i18n.Value(i18n.Day(day)))
	}
	body := c.amended(latest)
	if c.values == nil || len(c.errs) > 0 {
		return
	}
	if !when.Equal(latest.EventTime) && string(body.Bytes()) == string(latest.Body.Bytes()) {
		reason = "wrong_date"
	}
	c.correct(entry, entry.Amendment(reason, body, when))
	for _, reading := range entries.Readings(entry) {
		if !when.Equal(latest.EventTime) && reading.CanCorrect && reading.Current != nil && dayOf(reading.Current) == dayOf(latest) {
			c.also("entry.also_moved", reading, reading.Amendment("wrong_date", reading.Current.Body, when))
		}
	}
}

// also adds the correction of a reading that an entry cites, and names it on the review page.
func (c *composer) also(label string, reading Entry, draft effective.Draft) {
	c.extra = append(c.extra, Item{Label: i18n.M(label), Value: vehicles.Version(reading.Latest())})
	c.correct(reading, draft)
}

// correct adds a withdrawal or amendment to the form's records.
func (c *composer) correct(entry Entry, draft effective.Draft) {
	outcome, err := entry.source.Try(c.service.Log.Name(), draft, c.now)
	if refusal, ok := errors.AsType[*fault.Error](err); ok {
		c.errs[""] = i18n.M("refusal.other", "code", refusal.Code, "reason", refusal.Error())
		if refusal.Code == "no_change" {
			c.errs[""] = i18n.M("entry.no_change")
		}
		return
	}
	if c.fail(err) {
		return
	}
	c.add(submit.Entry{Type: draft.Type, Subject: draft.Subject, Body: draft.Body})
	warn := func(id string) { c.warned[id+entry.Hash] = i18n.M(id, "entry", vehicles.Version(entry.Latest())) }
	switch {
	case !outcome.TakesEffect() && entry.Partial:
		warn("entry.warning.uncertain")
		return
	case !outcome.TakesEffect():
		warn("entry.warning.pending")
		return
	case rectype.IsReading(entry.Original.Type) && draft.Type == rectype.CorrectionWithdrawn:
		warn("entry.warning.withdrawn_reading")
	}
	c.effects = append(c.effects, func(tx *store.Tx, last submit.Record) error {
		return updateFollowUps(tx, entry.Hash, draft.Type == rectype.CorrectionWithdrawn, last)
	})
}
