package casework

import (
	"cmp"
	"context"
	"errors"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func (r Request) page() intake.Page { return intake.Page{By: r.By, Path: r.path(), Vehicle: r.VIN} }

// Show returns a page. If formID names one of the user's drafts, it resumes the draft or reports its progress.
func (s *Service) Show(ctx context.Context, r Request, formID string) (Result, error) {
	if err := r.authorise(authz.ViewCases); err != nil {
		return Result{}, err
	}
	var in input
	var outcome submit.Outcome
	err := s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		in.Form, outcome, err = r.page().Resume(tx, formID)
		return err
	})
	switch {
	case err != nil:
		return Result{}, err
	case outcome.Has(submit.Pending):
		return Result{Status: Queued, URL: in.Link(formID)}, nil
	case outcome.Has(submit.Accepted) && !outcome.Has(submit.Refused):
		return acceptedResult(outcome.Records[0])
	}
	w, err := s.loadWorkspace(ctx, r, in.Values)
	if err != nil {
		return Result{}, err
	}
	return s.present(r, w, in, formError(outcome.Err())), nil
}

// acceptedResult returns a Result that links to the case which the record opened or continued.
func acceptedResult(signed submit.Record) (Result, error) {
	r, err := record.Open(signed.Note)
	if err != nil {
		return Result{}, err
	}
	return Result{Status: Accepted, URL: CasePath(signed.Vehicle, cmp.Or(r.Body.Get("case").Str, signed.Leaf))}, nil
}

// SaveDraft stores the text of an unfinished form, and returns the form as stored.
func (s *Service) SaveDraft(ctx context.Context, r Request, values url.Values) (*intake.Form, error) {
	if err := r.authorise(HandleCases); err != nil {
		return nil, err
	}
	in := newInput(r, values)
	return &in.Form, s.cfg.DB.Update(ctx, in.SaveText)
}

// Submit stores a form as a draft, validates it, signs its records and waits briefly for the log.
// Repeating a request has no further effect.
func (s *Service) Submit(ctx context.Context, r Request, posted form.Submission) (Result, error) {
	if err := r.authorise(HandleCases); err != nil {
		return Result{}, err
	}
	sub := &submission{Request: r, in: newInput(r, posted.Values)}
	if err := s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return sub.in.Receive(tx, posted) }); err != nil {
		return Result{}, err
	}
	if sub.in.Repeated {
		return s.await(ctx, sub)
	}
	result, err := s.process(ctx, sub)
	if logclient.IsUnavailable(err) {
		return Result{Status: Unsent, URL: sub.in.Link(sub.in.ID)}, nil
	}
	return result, err
}

// submission holds the state of a posted form while it is validated, signed and submitted.
type submission struct {
	Request
	in input
}

func (sub *submission) change() submit.Change {
	change := sub.in.Change()
	change.Action, change.Subject = "case.continued", record.VehicleSubject(sub.VIN)
	if sub.Case == "" {
		change.Action = "case.opened"
	}
	return change
}

func (s *Service) process(ctx context.Context, sub *submission) (Result, error) {
	w, err := s.loadWorkspace(ctx, sub.Request, sub.in.Values)
	if err != nil {
		return Result{}, err
	}
	act := w.action(sub.in.text("do"))
	if act == nil {
		return s.withoutAction(ctx, sub, w)
	}
	if err := s.copyVisitPhotos(ctx, sub, act.visitPhotos); err != nil {
		return Result{}, err
	}
	if len(sub.in.Errors) > 0 || sub.in.Values.Has("more") {
		return s.present(sub.Request, w, sub.in, sub.in.Errors), nil
	}
	if act.local != nil {
		change := sub.change()
		change.Detail = act.Name
		err := s.cfg.Submit.Commit(ctx, change, func(writer *submit.Writer) error { return act.local(writer.Tx) })
		return Result{Status: Accepted, URL: sub.path()}, err
	}
	entries, errs := act.entries(sub.in)
	if len(errs) > 0 {
		return s.present(sub.Request, w, sub.in, errs), nil
	}
	change := sub.change()
	change.Detail = entries[len(entries)-1].Type
	err = s.cfg.Submit.Commit(ctx, change, func(writer *submit.Writer) error {
		return sub.sign(writer, w.subject, entries)
	})
	if err != nil {
		return Result{}, err
	}
	return s.await(ctx, sub)
}

// withoutAction handles a form for a step that the case does not offer. This can happen after a double click, when
// the first request has just taken the step.
func (s *Service) withoutAction(ctx context.Context, sub *submission, w *workspace) (Result, error) {
	repeated, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (bool, error) {
		return submit.Repeated(tx, sub.change())
	})
	switch {
	case err != nil:
		return Result{}, err
	case repeated:
		return s.await(ctx, sub)
	}
	return s.present(sub.Request, w, sub.in, form.Errors{"do": i18n.M("case.moved_on")}), nil
}

// sign signs the entries in order, linking each to the previous entry. The files are attached to the last entry.
func (sub *submission) sign(writer *submit.Writer, subject string, entries []submit.Entry) error {
	entries[len(entries)-1].Attachments = sub.in.Files
	previous := ""
	for _, entry := range entries {
		if !sub.By.CanSubmit(entry.Type) {
			return authz.ErrForbidden
		}
		entry.Vehicle, entry.Subject = sub.VIN, subject
		if previous != "" {
			entry.Body = entry.Body.With("prev", jcs.Text(previous))
		}
		signed, err := writer.Sign(entry)
		if err != nil {
			return err
		}
		previous = signed.Leaf
	}
	return nil
}

// await waits for the log to accept the records. If the log rejects a record while the user is waiting, the form
// becomes a draft again.
func (s *Service) await(ctx context.Context, sub *submission) (Result, error) {
	outcome, err := s.cfg.Submit.Await(ctx, sub.in.ID)
	if err != nil {
		return Result{}, err
	}
	if len(outcome.Records) == 0 { // a local action was repeated
		return Result{Status: Accepted, URL: sub.path()}, nil
	}
	if outcome.Has(submit.Refused) {
		if err := s.cfg.DB.Update(ctx, sub.in.Reopen); err != nil {
			return Result{}, err
		}
		w, err := s.loadWorkspace(ctx, sub.Request, sub.in.Values)
		if err != nil {
			return Result{}, err
		}
		return s.present(sub.Request, w, sub.in, formError(outcome.Err())), nil
	}
	return s.Show(ctx, sub.Request, sub.in.ID)
}

// formError converts an *i18n.Error into an error for the whole form. It returns nil if err is nil.
func formError(err error) form.Errors {
	if err == nil {
		return nil
	}
	if translated, ok := errors.AsType[*i18n.Error](err); ok {
		return form.Errors{"": translated.Message}
	}
	return form.Errors{"": i18n.Raw(err.Error())}
}
