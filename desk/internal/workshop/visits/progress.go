package visits

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Stage is the progress of a repair order, as customers see it. It uses the same values as service.progress/1
// records. A draft has no stage.
type Stage string

// The stages.
const (
	Booked           Stage = "booked"
	Diagnosing       Stage = "diagnosing"
	AwaitingApproval Stage = "awaiting_approval"
	AwaitingParts    Stage = "awaiting_parts"
	InProgress       Stage = "in_progress"
	Ready            Stage = "ready"
	Collected        Stage = "collected"
	Cancelled        Stage = "cancelled" // the vehicle did not come
)

// Label returns the stage's name for display.
func (s Stage) Label() i18n.Message { return i18n.M("repair.stage." + string(s)) }

func (s Stage) final() bool { return s == Collected || s == Cancelled }

// Stages lists the stages that staff can select for the order.
func (v *Visit) Stages() []Stage {
	switch {
	case v.Stage == Booked:
		return []Stage{Booked, Cancelled}
	case v.Reading() == nil:
		return nil
	case v.State == Closed:
		return []Stage{Ready, Collected}
	}
	return []Stage{Diagnosing, AwaitingApproval, AwaitingParts, InProgress, Ready, Collected}
}

// Progress is the stage and expected date of a repair order.
type Progress struct {
	Stage Stage
	// Expected is an optional date in the form YYYY-MM-DD. It is the appointment date of a booked order, and the
	// expected completion date in later stages.
	Expected string
	Time     string // optional time of day on that date, as HH:MM
}

// SetProgress changes an order's progress. It fails if someone else has changed the progress since the user loaded
// the page. Invalid input is reported as form.Errors. So is a booking that the diary has no room for, unless
// overbook is set.
func (s *Service) SetProgress(ctx context.Context, by authz.Principal, id string, seen, next Progress, overbook bool) error {
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		v, err := load(tx.Tx, by, id)
		switch {
		case err != nil, v.Progress == next:
			return err
		case v.Stage != seen.Stage, v.Expected != seen.Expected, !slices.Contains(v.Stages(), next.Stage):
			return errChanged
		case !checkDay(next.Expected).IsZero(), next.Stage == Booked && next.Expected == "":
			return form.Errors{"expected": i18n.M("repair.error.day")}
		case !checkTime(next.Time).IsZero():
			return form.Errors{"time": checkTime(next.Time)}
		}
		switch {
		case next.Stage == Cancelled:
			v.State = Closed
		case next.Stage == Booked:
			err = checkMove(tx.Tx, v, next, overbook)
		case next.Stage == AwaitingApproval && v.Stage != AwaitingApproval:
			err = v.prepareEstimate(tx.Tx, by)
		}
		if err != nil {
			return err
		}
		if err := v.audit(tx.Tx, by, "visit.progress_changed"); err != nil {
			return err
		}
		return s.advance(tx, by, v, next)
	})
}

// setProgress changes the progress and the diary, and reports whether the progress differs.
func (v *Visit) setProgress(tx *store.Tx, account int64, next Progress) (changed bool, err error) {
	if next.Expected == "" {
		next.Time = ""
	}
	previous := v.Progress
	if v.Progress = next; next.Stage == Booked {
		v.Appointment = strings.TrimSpace(next.Expected + " " + next.Time)
	}
	if previous == next {
		return false, nil
	}
	event := Event{Account: account, Kind: string(next.Stage), Work: strings.TrimSpace(next.Expected + " " + next.Time)}
	switch {
	case previous.Stage == next.Stage:
		event.Kind = "moved"
	case next.Stage == Diagnosing && (previous.Stage == "" || previous.Stage == Booked):
		event.Kind = "checked_in"
	case next.Stage == AwaitingApproval:
		event.Amount = v.Estimate().Gross
	}
	// A new order must be stored before its first event.
	return true, errors.Join(Put(tx, v), v.note(tx, event))
}

// advance stores a visit with the given progress, and reports any change to the log and to OnProgress.
// The hooks may change the stored visit again, so the caller must not store v afterwards.
func (s *Service) advance(tx *submit.Tx, by authz.Principal, v *Visit, next Progress) error {
	changed, err := v.setProgress(tx.Tx, by.Account, next)
	if err != nil {
		return err
	}
	if err := publishProgress(tx, by, v); err != nil {
		return err
	}
	if err := s.put(tx.Tx, v); err != nil || !changed {
		return err
	}
	return s.notify(tx.Tx, v)
}

func (s *Service) notify(tx *store.Tx, v *Visit) error {
	for _, hook := range s.OnProgress {
		current, err := Find(tx, v.ID)
		if err != nil || current.Progress != v.Progress {
			return err // an earlier hook changed the progress again, and all hooks have already seen that change
		}
		if err := hook(tx, current); err != nil {
			return err
		}
	}
	return nil
}

// These settings cache whether the log's rules allow progress records and corrections.
const (
	progressSetting    = "visits.progress_enabled"
	correctionsSetting = "visits.corrections_enabled"
)

// commit runs a transaction that may sign records for a visit, then waits briefly for the log.
func (s *Service) commit(ctx context.Context, id string, write func(*submit.Tx) error) error {
	var rules *client.GovernanceAnswer
	if !s.Log.Offline() {
		// If the request fails, use the stored setting.
		rules, _ = logclient.Call(ctx, s.Log,
			func(ctx context.Context, node *client.Client) (*client.GovernanceAnswer, error) {
				return node.Governance(ctx, false)
			})
	}
	err := s.Submit.Transact(ctx, func(tx *submit.Tx) error {
		if rules != nil && len(rules.Types) > 0 {
			enabled := slices.Contains(rules.Types, rectype.ServiceProgress)
			correctable := slices.Contains(rules.Types, rectype.CorrectionAmended) &&
				slices.Contains(rules.Types, rectype.CorrectionWithdrawn)
			err := errors.Join(tx.SetSetting(progressSetting, strconv.FormatBool(enabled)),
				tx.SetSetting(correctionsSetting, strconv.FormatBool(correctable)))
			if err != nil {
				return err
			}
		}
		return write(tx)
	})
	if err != nil {
		return err
	}
	_, err = s.Submit.Await(ctx, id)
	return err
}

// publishProgress signs a record of the visit's progress. It does nothing if that progress is already published, or
// if the log does not accept progress records.
func publishProgress(tx *submit.Tx, by authz.Principal, v *Visit) error {
	if enabled, err := tx.Setting(progressSetting); enabled != "true" || v.Stage == "" {
		return err
	}
	known, err := knownDetails(tx.Tx, v)
	if err != nil {
		return err
	}
	body := v.progressBody(known)
	var latest []byte
	for _, r := range v.Outcome.Records {
		if r.Type == rectype.ServiceProgress && r.State != submit.Refused {
			latest = r.Note
		}
	}
	if latest == nil && v.Stage.final() || v.published(latest, body) {
		return nil
	}
	entry := submit.Entry{Type: rectype.ServiceProgress, Vehicle: v.Vehicle, Body: body}
	_, err = v.signStep(tx, by, "/progress-"+drafts.NewID(tx.Now()), "visit.progress_published", entry)
	return err
}

// published reports whether a signed progress record has the given body. A lorry's record cites a stand-in instead of
// the reading itself.
func (v *Visit) published(note []byte, body jcs.Value) bool {
	if r, err := record.Open(note); err == nil && v.Odometer > record.MaxOdometer && r.Body.Has("reading_in") {
		body = body.With("reading_in", r.Body.Get("reading_in"))
	}
	return bytes.Contains(note, body.Bytes())
}

// progressBody builds the body of a progress record. It omits the work descriptions, because they are not reviewed
// until the order is closed.
func (v *Visit) progressBody(known []string) jcs.Value {
	body := jcs.Make(text("order", v.ID), text("state", string(v.Stage)))
	body = withText(body, "reading_in", v.ReadingLeaf())
	if !v.Stage.final() {
		body = withText(body, "expected", v.Expected)
	}
	if work.CheckPermanent(v.Order, work.MaxNumberBytes, known).IsZero() {
		body = withText(body, "order_no", v.Order)
	}
	var codes []string
	for _, t := range workTypes {
		if v.mentions(t.code) {
			codes = append(codes, t.code)
		}
	}
	if len(codes) > 0 {
		body = body.With("work_types", jcs.Texts(codes))
	}
	return body
}
