package intake

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
)

// FilePrefix begins the name of every file field. The rest of the name is the kind of attachment.
const FilePrefix = "file:"

// Page identifies a form by its user and its URL.
type Page struct {
	By         authz.Principal
	Path       string // escaped URL path, without a query
	Vehicle    string // vehicle ID; may be empty
	SingleFile bool   // an upload replaces the draft's earlier file
}

// Form is a user's input to a page.
type Form struct {
	Page
	ID       string // empty for a form that has not been started
	Values   url.Values
	Files    []attachments.Attachment
	Errors   form.Errors
	Repeated bool // true if an identical request has already been processed

	editor      drafts.Editor
	revision    int64
	fingerprint url.Values // distinguishes a repeated request from an edited one
}

// Read returns the posted text without the characters that records forbid.
func (p Page) Read(posted url.Values) Form {
	f := Form{
		Page: p, ID: posted.Get("id"), editor: drafts.Editor(posted.Get("draft")),
		Values: url.Values{}, Errors: form.Errors{},
	}
	for name, values := range posted {
		for _, value := range values {
			f.Values.Add(name, Printable(value))
		}
	}
	f.Values.Del("id")
	f.Values.Del("draft")
	return f
}

// Printable removes control characters, except line breaks and tabs. It also removes characters that reverse the
// text direction.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if jcs.Forbidden(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, text)
}

// Resume returns the user's draft for this page, and the submission status of the records signed from that draft.
// Either result may be empty.
func (p Page) Resume(tx *store.Tx, formID string) (Form, submit.Outcome, error) {
	f := Form{Page: p}
	outcome, err := p.outcome(tx, formID)
	if err != nil {
		return f, outcome, err
	}
	draft, err := drafts.Get(tx, p.By.Account, formID)
	if errors.Is(err, store.ErrNotFound) || err == nil && draft.Path != p.Path {
		return f, outcome, nil
	}
	if err != nil {
		return f, outcome, err
	}
	f.ID, f.Values, f.revision = formID, draft.Values, draft.Revision
	f.Files, err = attachments.List(tx, formID)
	return f, outcome, err
}

// outcome returns the submission progress of a form. The result is empty unless this user submitted the form for
// this vehicle or page.
func (p Page) outcome(tx *store.Tx, formID string) (submit.Outcome, error) {
	if !drafts.ValidID(formID) {
		return submit.Outcome{}, nil
	}
	outcome, err := submit.OutcomeOf(tx, formID)
	for _, signed := range outcome.Records {
		if signed.Account != p.By.Account || signed.Vehicle != p.Vehicle && signed.Path != p.Link(formID) {
			return submit.Outcome{}, err
		}
	}
	return outcome, err
}

// Link returns the URL at which the user resumes a form.
func (p Page) Link(formID string) string { return drafts.Draft{FormID: formID, Path: p.Path}.Link() }

// Change describes the form for submit.Service.Commit. The caller adds the audit fields.
func (f *Form) Change() submit.Change {
	return submit.Change{FormID: f.ID, By: f.By, Path: f.Link(f.ID), Input: f.fingerprint}
}

// View returns the form as it is rendered, with its input and errors.
func (f *Form) View(spec form.Spec, now time.Time) form.View {
	return form.View{
		Spec: spec, ID: cmp.Or(f.ID, drafts.NewID(now)), Editor: string(drafts.NewEditor(f.revision)), Autosave: true,
		Values: f.Values, Errors: f.Errors, Uploaded: f.UploadedFields(),
	}
}

// UploadedFields names the file fields for which the desk holds a file.
func (f *Form) UploadedFields() (fields []string) {
	for _, file := range f.Files {
		fields = append(fields, FilePrefix+file.Kind)
	}
	return fields
}

// Validate checks required fields, lengths, choices and dates, and rewrites valid dates as YYYY-MM-DD. It also checks
// that every file belongs to a field of the form.
func (f *Form) Validate(spec form.Spec) form.Errors {
	errs := spec.Validate(f.Values, f.UploadedFields())
	for _, field := range spec.Fields {
		if !validChoices(field, f.Values[field.Name]) {
			errs[field.Name] = i18n.M("case.invalid_choice")
		}
		if typed := strings.TrimSpace(f.Values.Get(field.Name)); field.Kind == form.Date && typed != "" {
			if day, err := scalar.ParseDay(typed, scalar.UnknownOrder); err != nil {
				errs[field.Name] = i18n.M("case.invalid_date")
			} else {
				f.Values.Set(field.Name, day)
			}
		}
	}
	for _, uploaded := range f.UploadedFields() {
		if !slices.ContainsFunc(spec.Fields, func(field form.Field) bool { return field.Name == uploaded }) {
			errs[""] = i18n.M("error.malformed")
		}
	}
	return errs
}

func validChoices(field form.Field, values []string) bool {
	if field.Kind != form.Radio && field.Kind != form.Select && field.Kind != form.Checkboxes {
		return true
	}
	for _, value := range values {
		if value != "" && !slices.ContainsFunc(field.Options, func(o form.Option) bool { return o.Value == value }) {
			return false
		}
	}
	return true
}
