package casework

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/drafts"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/logclient"
	"github.com/milepost-log/milepost/internal/desk/store"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func (r Request) draft(in input) drafts.Draft {
	return drafts.Draft{FormID: in.formID, Account: r.By.Account, Path: r.path(), Vehicle: r.VIN, Values: in.values}
}

// Show returns a page. If formID names one of the user's drafts, it resumes the draft or reports its progress.
func (s *Service) Show(ctx context.Context, r Request, formID string) (Result, error) {
	if err := r.authorise(authz.ViewCases); err != nil {
		return Result{}, err
	}
	var in input
	var outcome submit.Outcome
	err := s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		if outcome, err = r.outcome(tx, formID); err != nil {
			return err
		}
		in, err = r.loadInput(tx, formID)
		return err
	})
	switch {
	case err != nil:
		return Result{}, err
	case outcome.Has(submit.Pending):
		return Result{Status: Queued, URL: r.draft(input{formID: formID}).Link()}, nil
	case outcome.Has(submit.Accepted) && !outcome.Has(submit.Refused):
		return acceptedResult(outcome.Records[0])
	}
	w, err := s.loadWorkspace(ctx, r, in.values)
	if err != nil {
		return Result{}, err
	}
	return s.present(r, w, in, formError(outcome.Err())), nil
}

// outcome returns the progress of a form. It is empty unless the user submitted the form, for this vehicle.
func (r Request) outcome(tx *store.Tx, formID string) (submit.Outcome, error) {
	if !drafts.ValidID(formID) {
		return submit.Outcome{}, nil
	}
	outcome, err := submit.OutcomeOf(tx, formID)
	foreign := func(signed submit.Record) bool { return signed.Account != r.By.Account || signed.Vehicle != r.VIN }
	if slices.ContainsFunc(outcome.Records, foreign) {
		return submit.Outcome{}, err
	}
	return outcome, err
}

// loadInput returns the user's draft for this page, or empty input if there is none.
func (r Request) loadInput(tx *store.Tx, formID string) (input, error) {
	draft, err := drafts.Get(tx, r.By.Account, formID)
	if errors.Is(err, store.ErrNotFound) || err == nil && draft.Path != r.path() {
		return input{}, nil
	}
	if err != nil {
		return input{}, err
	}
	files, err := attachments.List(tx, formID)
	return input{formID: formID, values: draft.Values, files: files}, err
}

// acceptedResult leads to the case that a record opened or continued.
func acceptedResult(signed submit.Record) (Result, error) {
	r, err := record.Open(signed.Note)
	if err != nil {
		return Result{}, err
	}
	return Result{Status: Accepted, URL: CasePath(signed.Vehicle, cmp.Or(r.Body.Get("case").Str, signed.Leaf))}, nil
}

// SaveDraft stores the text of an unfinished form, and returns the address at which the user resumes it.
func (s *Service) SaveDraft(ctx context.Context, r Request, values url.Values) (string, error) {
	if err := r.authorise(authz.HandleCases); err != nil {
		return "", err
	}
	draft := r.draft(newInput(r, values))
	return draft.Link(), s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return drafts.Save(tx, draft) })
}

// Submit stores a form as a draft, validates it, signs its records and waits briefly for the log.
// Repeating a request has no further effect.
func (s *Service) Submit(ctx context.Context, r Request, posted form.Submission) (Result, error) {
	if err := r.authorise(authz.HandleCases); err != nil {
		return Result{}, err
	}
	sub := &submission{Request: r, in: newInput(r, posted.Values), errs: form.Errors{}}
	sub.fingerprint = fingerprint(sub.in.values, posted.Files)
	maps.Copy(sub.errs, posted.Errors)
	if err := s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return sub.store(tx, posted.Files) }); err != nil {
		return Result{}, err
	}
	if sub.repeated {
		return s.await(ctx, sub)
	}
	result, err := s.process(ctx, sub)
	if logclient.IsUnavailable(err) {
		return Result{Status: Unsent, URL: r.draft(sub.in).Link()}, nil
	}
	return result, err
}

// submission is a posted form on its way to the log.
type submission struct {
	Request
	in          input
	errs        form.Errors
	fingerprint url.Values // distinguishes a repeated request from an edited one
	repeated    bool       // the same request has already been committed
}

func fingerprint(values url.Values, files []form.Upload) url.Values {
	combined := maps.Clone(values)
	for _, file := range files {
		combined.Add("sha256:"+file.Field, verify.Hex(sha256.Sum256(file.Data)))
	}
	return combined
}

func (sub *submission) change() submit.Change {
	change := submit.Change{
		FormID: sub.in.formID, By: sub.By, Path: sub.draft(sub.in).Link(), Input: sub.fingerprint,
		Action: "case.continued", Subject: record.VehicleSubject(sub.VIN),
	}
	if sub.Case == "" {
		change.Action = "case.opened"
	}
	return change
}

// store saves the text and files as a draft.
func (sub *submission) store(tx *store.Tx, uploads []form.Upload) error {
	outcome, err := sub.outcome(tx, sub.in.formID)
	if err == nil && outcome.Has(submit.Refused) {
		sub.in.formID, err = submit.Reopen(tx, sub.in.formID)
	}
	if err != nil {
		return err
	}
	sub.repeated, err = submit.Repeated(tx, sub.change())
	if errors.Is(err, drafts.ErrSubmitted) { // edited in a second tab, or after going back
		sub.in.formID, sub.errs[""] = drafts.NewID(tx.Now()), i18n.M("case.already_sent")
	} else if sub.repeated || err != nil {
		return err
	}
	if err := drafts.Save(tx, sub.draft(sub.in)); err != nil {
		return err
	}
	for _, upload := range uploads {
		kind := strings.TrimPrefix(upload.Field, filePrefix)
		if err := sub.attach(tx, upload.Field, attachments.Attachment{Kind: kind}, upload.Data); err != nil {
			return err
		}
	}
	sub.in.files, err = attachments.Unsigned(tx, sub.in.formID)
	return err
}

// attach adds a file to the draft. A rejected file becomes an error of the given field.
func (sub *submission) attach(tx *store.Tx, field string, file attachments.Attachment, content []byte) error {
	file.FormID, file.Account = sub.in.formID, sub.By.Account
	added, err := attachments.Add(tx, file, content)
	if rejected, ok := errors.AsType[*i18n.Error](err); ok {
		sub.errs[field] = rejected.Message
		return nil
	}
	if added.MayHaveLocation && file.SourceID == "" {
		sub.errs[field] = i18n.M("case.photo_location") // shown once; the stored photo is sent with the next attempt
	}
	return err
}

func (s *Service) process(ctx context.Context, sub *submission) (Result, error) {
	w, err := s.loadWorkspace(ctx, sub.Request, sub.in.values)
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
	if len(sub.errs) > 0 || sub.in.values.Has("more") {
		return s.present(sub.Request, w, sub.in, sub.errs), nil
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

// withoutAction handles a form for a step that the case does not offer. After a double click the reason is that the
// other request has just taken the step.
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

// sign signs the entries in order, each as the successor of the one before. The files go with the last.
func (sub *submission) sign(writer *submit.Writer, subject string, entries []submit.Entry) error {
	entries[len(entries)-1].Attachments = sub.in.files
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

// await waits for the log. If the log refuses a record while the user is waiting, the form becomes a draft again.
func (s *Service) await(ctx context.Context, sub *submission) (Result, error) {
	outcome, err := s.cfg.Submit.Await(ctx, sub.in.formID)
	if err != nil {
		return Result{}, err
	}
	if outcome.Has(submit.Refused) {
		err := s.cfg.DB.Update(ctx, func(tx *store.Tx) (err error) {
			sub.in.formID, err = submit.Reopen(tx, sub.in.formID)
			return err
		})
		if err != nil {
			return Result{}, err
		}
		w, err := s.loadWorkspace(ctx, sub.Request, sub.in.values)
		if err != nil {
			return Result{}, err
		}
		return s.present(sub.Request, w, sub.in, formError(outcome.Err())), nil
	}
	return s.Show(ctx, sub.Request, sub.in.formID)
}

// formError presents an *i18n.Error as the error of a whole form. It returns nil for nil.
func formError(err error) form.Errors {
	if err == nil {
		return nil
	}
	if translated, ok := errors.AsType[*i18n.Error](err); ok {
		return form.Errors{"": translated.Message}
	}
	return form.Errors{"": i18n.Raw(err.Error())}
}
