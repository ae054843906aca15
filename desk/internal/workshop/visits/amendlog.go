package visits

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// correctLog signs the withdrawals, amendments and new records that make the vehicle's history agree with an amended
// order. It changes only what the amendment has changed, so it preserves corrections that were made in the history.
func (s *Service) correctLog(tx *submit.Tx, by authz.Principal, before, v *Visit) error {
	history, err := ownHistory(tx.Tx, v.Vehicle)
	if err != nil {
		return err
	}
	signed := history.Entry(v.Work().Leaf)
	if signed.Current == nil && before.HasWork() {
		return nil // the entry was withdrawn in the history, and an amendment would restore it
	}
	amended := new(*v)
	amended.Input = v.Input.clone()
	amended.forgetChangedCosts(before)
	draft, prices := amended.correctionOf(signed, before, tx.Zone)
	if enabled, err := tx.Setting(correctionsSetting); err != nil || enabled == "false" {
		if err == nil && draft.Type != "" {
			err = v.note(tx.Tx, Event{Account: by.Account, Kind: "not_logged"})
		}
		return err
	}
	steps := 0
	correct := func(d effective.Draft, prices []submit.Amount) error {
		steps++
		entry := submit.Entry{Type: d.Type, Vehicle: v.Vehicle, Subject: d.Subject, Body: d.Body, Amounts: prices}
		_, err := v.signStep(tx, by, fmt.Sprintf("/amendment-%d-%d", v.Revision, steps), "visit.work_corrected", entry)
		return err
	}
	if draft.Type != "" {
		if err := correct(draft, prices); err != nil {
			return err
		}
		if err := v.noteCommitments(v.Outcome.Records[len(v.Outcome.Records)-1]); err != nil {
			return err
		}
	}
	for _, c := range componentsOnlyIn(before, v) {
		if r := v.stepRecord(c.step); r != nil && history.Entry(r.Leaf) != nil && history.Entry(r.Leaf).Current != nil {
			err = errors.Join(err, correct(history.Entry(r.Leaf).Withdrawal("entry_error"), nil))
		}
	}
	for _, c := range componentsOnlyIn(v, before) {
		if r := v.stepRecord(c.step); r == nil {
			c.Day = signed.Latest().EventTime.Format(time.DateOnly)
			if c.Day == tx.Now().In(tx.Zone).Format(time.DateOnly) {
				c.Day = ""
			}
			_, errSign := v.signStep(tx, by, c.step, "visit.component_recorded", c.Entry)
			err = errors.Join(err, errSign)
		} else if e := history.Entry(r.Leaf); e != nil && e.Current == nil {
			err = errors.Join(err, correct(e.Amendment("entry_error", e.Latest().Body, e.Latest().EventTime), nil))
		}
	}
	if slices.ContainsFunc(v.Done(), func(job work.Job) bool { return job.Campaign != "" && !before.HasRecall(job.Campaign) }) {
		err = errors.Join(err, s.jobs.Enqueue(tx.Tx, remedyJob, v.ID))
	}
	return err
}

// forgetChangedCosts unlinks the jobs whose cost on the log is no longer right.
func (v *Visit) forgetChangedCosts(before *Visit) {
	earlier := before.PricedDone()
	for _, job := range v.Priced() {
		if !slices.ContainsFunc(earlier, func(old work.PricedJob) bool { return old.ID == job.ID && old.Net == job.Net }) {
			v.Job(job.ID).Commitment = ""
		}
	}
}

// correctionOf drafts the correction of the signed work, with its new prices. The draft is zero if none is needed.
func (v *Visit) correctionOf(signed *effective.Entry, before *Visit, zone *time.Location) (effective.Draft, []submit.Amount) {
	if !v.HasWork() {
		if signed.Current == nil {
			return effective.Draft{}, nil
		}
		return signed.Withdrawal("work_not_done"), nil
	}
	var old submit.Entry
	if before.HasWork() {
		old = before.workEntry(zone, "")
	}
	now, latest := v.workEntry(zone, ""), signed.Latest()
	body, changed := latest.Body, signed.Current == nil
	for _, name := range []string{"lines", "next_service", "order_no", "service_type"} {
		was, is := old.Body.Get(name), now.Body.Get(name)
		repriced := name == "lines" && !slices.Equal(old.Amounts, now.Amounts)
		if !repriced && was.Kind == is.Kind && (is.Kind == 0 || bytes.Equal(was.Bytes(), is.Bytes())) {
			continue
		}
		others := slices.DeleteFunc(slices.Clone(body.Obj), func(f jcs.Field) bool { return f.Name == name })
		if body, changed = jcs.Make(others...), true; is.Kind != 0 {
			body = body.With(name, is)
		}
	}
	if !changed {
		return effective.Draft{}, nil
	}
	if !bytes.Equal(body.Get("lines").Bytes(), now.Body.Get("lines").Bytes()) {
		now.Amounts = nil
	}
	return signed.Amendment("entry_error", body, latest.EventTime), now.Amounts
}

func componentsOnlyIn(v, other *Visit) []component {
	others := other.components()
	return slices.DeleteFunc(v.components(), func(c component) bool {
		return slices.ContainsFunc(others, func(o component) bool { return o.step == c.step })
	})
}

// ownHistory returns the effective history of the records that this desk has signed about a vehicle, including those
// that are still pending. Only their author can correct them, so it needs no connection to the log.
func ownHistory(tx *store.Tx, vehicle string) (*effective.History, error) {
	records, err := submit.SignedFor(tx, vehicle)
	if err != nil {
		return nil, err
	}
	var in effective.Input
	for i, signed := range records {
		r, err := record.Open(signed.Note)
		if err != nil {
			return nil, err
		}
		if slices.Contains(r.Subjects, record.VehicleSubject(vehicle)) {
			in.Vehicle = append(in.Vehicle, judge.Entry{
				Index: uint64(i), Time: signed.SignedAt.UnixMilli(), Hash: signed.Leaf, Record: r,
			})
		}
	}
	return effective.Of(in), nil
}
