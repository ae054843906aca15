package visits

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// Intent selects what Service.Save does with an edit. An unknown value acts like CheckIn.
type Intent string

// The intents.
const (
	Book    Intent = "book" // make an appointment; needs no mileage
	CheckIn Intent = "save" // sign the reading, and leave the order open

	// Complete is like CheckIn but also signs any work, without a review. It is meant for programs that post
	// finished visits, and the web pages do not use it.
	Complete Intent = ""
)

// Edit is one submission of the order's form.
type Edit struct {
	Input
	Intent   Intent
	ID       string
	Revision int64 // revision of the visit when the page was loaded

	// Editor identifies one load of the page, so that successive autosaves from that page do not conflict. An edit
	// without an Editor has no Revision either; all such edits by one user are treated as coming from the same page.
	Editor string
	// Base is Visit.Base when the page was loaded. It reveals which values the user has changed. The forms of
	// earlier releases do not have it.
	Base string

	Add            work.Job // a job to append; optional
	Package        string   // ID of a service package to append; optional
	OfferAgain     string   // work.Job.From of a declined job to append; optional
	Accept, Reject string   // Conflict.Key of a conflict to resolve; optional
	RemoveFile     string   // ID of an unsent file to delete; optional

	Acknowledged []string // Warning.Token of each warning that the user has seen
	Expired      bool     // the session has timed out, so the edit may only change the user's own draft
	Expand       bool     // complete the parts from the catalogue; Tidy implies it
	Tidy         bool     // the user has finished typing, unlike in an autosave

	posted map[string]bool // names of the posted fields; nil means all
	remove string          // key of a job or line to delete; optional
	final  bool            // the edit came through Save with the intent Complete
}

// ConflictError reports that an edit was not applied to its order. Nothing is lost: Draft is either a separate draft
// with the input, or the closed order, which holds the input as Late.
type ConflictError struct{ Draft *Visit }

func (e *ConflictError) Error() string { return store.ErrConflict.Error() }

// Unwrap returns store.ErrConflict.
func (e *ConflictError) Unwrap() error { return store.ErrConflict }

// SaveDraft stores an edit without signing anything, and returns the resulting visit or a *ConflictError.
func (s *Service) SaveDraft(ctx context.Context, by authz.Principal, edit Edit) (v *Visit, err error) {
	if !s.Available(ctx) {
		return nil, errNoWorkshop
	}
	edit.Currency = s.currency(ctx)
	var applied bool
	err = s.DB.Update(ctx, func(tx *store.Tx) (err error) {
		v, applied, err = s.applyEdit(tx, by, edit)
		return err
	})
	if err != nil {
		return nil, err
	}
	if v.redact(by); !applied {
		return nil, &ConflictError{Draft: v}
	}
	return v, nil
}

// applyEdit merges an edit into its visit. If that is impossible, it returns the visit that holds the input instead.
func (s *Service) applyEdit(tx *store.Tx, by authz.Principal, edit Edit) (_ *Visit, applied bool, err error) {
	v, err := loadOrBegin(tx, by, edit.ID)
	if err != nil {
		return nil, false, err
	}
	if edit.complete(v); edit.isAnotherVisit(by, v) {
		draft, err := s.split(tx, by, edit, v)
		return draft, false, err
	}
	m, err := newMerger(tx, by, &edit, v)
	if err != nil {
		return nil, false, err
	}
	if v.Work() != nil {
		return s.applyLate(tx, m, v)
	}
	if err := retractRefused(tx, v); err != nil {
		return nil, false, err
	}
	if edit.RemoveFile != "" && !edit.Expired {
		if err := attachments.Remove(tx, v.ID, edit.RemoveFile); err != nil {
			return nil, false, err
		}
	}
	before := v.Input.clone()
	m.merge(v, &v.Input)
	if err := errors.Join(m.err, m.resolve(v), s.refine(tx, by, edit, v)); err != nil {
		return nil, false, err
	}
	if err := v.noteEdit(by, edit, before); err != nil || v.Revision == 0 {
		return v, true, err
	}
	if err := errors.Join(s.put(tx, v), m.save(tx, v), v.noteChanges(tx, by.Account, before.Sheet)); err != nil {
		return nil, false, err
	}
	stored, err := load(tx, by, v.ID)
	if err == nil {
		stored.Behind = m.behind(stored)
	}
	return stored, true, err
}

// complete normalises the edit, and identifies its jobs.
func (e *Edit) complete(v *Visit) {
	if v.Stage != "" && e.VIN+e.Mileage == "" {
		e.VIN, e.Mileage, e.Unit = v.VIN, v.Mileage, v.Unit
	}
	if e.Unit != "SMI" {
		e.Unit = "KMT"
	}
	e.Input = e.Input.clone()
	for row := range e.Jobs {
		job := &e.Jobs[row]
		switch {
		case job.ID != "":
		case e.Base != "":
			job.ID = NewJobID(e.Editor, row)
		case v.Job(work.PositionID(row)) == nil && row < len(v.Jobs) && !strings.HasPrefix(v.Jobs[row].ID, "n"):
			job.ID = v.Jobs[row].ID // an earlier release's form identifies jobs by their position
		default:
			job.ID = work.PositionID(row)
		}
		if !slices.Contains(work.Payers, job.Pay) {
			job.Pay = work.Customer
		}
	}
}

// NewJobID returns the ID of the job that is typed into an empty row of a page. See Edit.Editor.
func NewJobID(editor string, row int) string { return "j" + digest(editor+"/"+strconv.Itoa(row)) }

func (e *Edit) editorID(by authz.Principal) string { return by.Actor() + "/" + e.Editor }

func (e *Edit) has(field string) bool { return e.posted == nil || e.posted[field] }

// isAnotherVisit reports whether the edit cannot belong to the visit that it names.
func (e *Edit) isAnotherVisit(by authz.Principal, v *Visit) bool {
	vehicle, _ := authz.VehicleID(e.VIN)
	switch {
	case v.Stage == Cancelled, (v.Stage == Booked || v.Reading() != nil) && vehicle != v.Vehicle:
		return true
	case v.Reading() != nil && e.Base == "" && !v.arrivedWith(e.Input):
		return true // this form cannot show a conflict
	}
	return e.Expired && (v.Outcome.Has(submit.Refused) || v.Account != by.Account && v.editor != e.editorID(by))
}

// arrivedWith reports whether an input has the signed or the corrected mileage, however it was typed.
func (v *Visit) arrivedWith(in Input) bool {
	value, unit, ok := form.ParseReading(in.Mileage, in.Unit)
	return ok && unit == v.Unit && (value == v.Odometer || value == v.CurrentMileage())
}

// noteEdit starts a new revision if an edit has changed the visit. A draft stays at revision 0 while it is empty.
func (v *Visit) noteEdit(by authz.Principal, edit Edit, before Input) error {
	changed := !maps.Equal(before.baseline(everything), v.baseline(everything))
	if v.Revision == 0 {
		changed = !v.empty() || len(v.Attachments) > 0
	}
	if changed {
		v.Revision, v.editor = v.Revision+1, edit.editorID(by)
	}
	if v.ReadingID != 0 {
		if changed {
			v.State = Open
		}
		return nil
	}
	vehicle, _ := authz.VehicleID(v.VIN) // a draft may have an incomplete VIN
	if vehicle != v.Vehicle {
		v.Vehicle, v.VehicleName, v.Customer, v.Assigned = vehicle, "", 0, false
	}
	v.Account = by.Account
	return by.RequireVehicle(authz.EnterVisits, v.Vehicle)
}

// applyLate handles an edit from a page that was opened before the order was closed. Notes apply immediately. Changes
// to the work wait as Late until staff amend the order or dismiss them.
func (s *Service) applyLate(tx *store.Tx, m *merger, v *Visit) (_ *Visit, applied bool, err error) {
	late := cmp.Or(v.Late, &v.Input).clone()
	late.Notes, late.Late, m.preferMine = v.Notes, nil, true
	before := late.baseline(everything)
	m.merge(v, &late)
	if err := m.err; err != nil || maps.Equal(before, late.baseline(everything)) && len(m.conflicts) == 0 {
		return v, true, err
	}
	if v.Customer == 0 && !v.Assigned || late.Contact.Name == "" {
		v.Contact = late.Contact // otherwise the customer changes only by an amendment
	}
	v.Notes, late.Notes, late.Contact, late.Driver = late.Notes, "", Contact{}, ""
	for _, job := range v.Jobs {
		if revived := late.Job(job.ID); job.PriceErased && revived != nil {
			*revived = job
		}
	}
	if applied = late.sameWork(v.Input); applied {
		v.Late = nil
	} else {
		v.Late, v.Revision = &late, v.Revision+1
		err = v.note(tx, Event{Account: m.by.Account, Kind: "late"})
	}
	m.conflicts = slices.DeleteFunc(m.conflicts, func(c Conflict) bool { return c.Key != mileageKey })
	return v, applied, errors.Join(err, Put(tx, v), m.saveConflicts(tx, v))
}

// sameWork reports whether two inputs differ at most in their notes and contact details.
func (in Input) sameWork(other Input) bool {
	other.Notes, other.Contact = in.Notes, in.Contact
	return maps.Equal(in.baseline(everything), other.baseline(everything))
}

// split stores an edit as a separate draft, without the original visit's number and work. It uses the page's editor ID
// as its own ID, so that further edits from that page update the same draft.
func (s *Service) split(tx *store.Tx, by authz.Principal, edit Edit, original *Visit) (*Visit, error) {
	draft, err := loadOrBegin(tx, by, cmp.Or(edit.Editor, drafts.NewID(tx.Now())))
	if err != nil {
		return nil, err
	}
	reusable := draft.Stage == "" && draft.SplitFrom == original.ID && draft.editor == edit.editorID(by)
	if draft.ID == original.ID || draft.Revision > 0 && !reusable {
		draft = &Visit{ID: drafts.NewID(tx.Now()), State: Draft, CreatedAt: tx.Now()}
	}
	draft.SplitFrom, draft.Input = original.ID, Input{}
	m := &merger{by: by, edit: &edit, base: baseline{}, sent: baseline{}}
	if m.merge(draft, &draft.Input); draft.Order == original.Order {
		draft.Order = ""
	}
	if vehicle, _ := authz.VehicleID(draft.VIN); vehicle == original.Vehicle && original.Work() != nil {
		draft.Jobs = slices.DeleteFunc(draft.Jobs, func(job work.Job) bool {
			return slices.ContainsFunc(original.Done(), func(done work.Job) bool { return done.Work == job.Work })
		})
	}
	if err := errors.Join(s.refine(tx, by, edit, draft), draft.noteEdit(by, edit, Input{})); err != nil {
		return nil, err
	}
	draft.Revision = max(draft.Revision, 1)
	return draft, Put(tx, draft)
}

// retractRefused deletes the visit's refused records, so that their content can be edited and signed again.
func retractRefused(tx *store.Tx, v *Visit) error {
	if v.Work() == nil && v.WorkID != 0 {
		v.State, v.WorkID, v.BillVersion = Open, 0, 0
		for i, job := range v.Jobs {
			if v.Jobs[i].Commitment = ""; job.Decision.Verdict == work.Waived {
				v.Jobs[i].Decision = work.Decision{}
			}
		}
	}
	v.Outcome.Records = slices.DeleteFunc(v.Outcome.Records, func(r submit.Record) bool {
		return r.State == submit.Refused
	})
	if v.Reading() == nil && v.ReadingID != 0 {
		v.State, v.ReadingID, v.Progress = Draft, 0, Progress{}
		if len(v.Outcome.Records) > 0 { // the log still has the booking
			v.Progress = Progress{Stage: Booked, Expected: v.Day, Time: v.Clock}
		}
	}
	return submit.Retract(tx, v.ID)
}
