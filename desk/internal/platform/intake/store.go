package intake

import (
	"crypto/sha256"
	"errors"
	"maps"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/verify"
)

// SaveText stores the text as a draft. If another tab has changed the draft, the form gets a new ID and an error
// that explains the conflict.
func (f *Form) SaveText(tx *store.Tx) error {
	stored, err := drafts.Revise(tx, drafts.Draft{
		FormID: f.ID, Account: f.By.Account, Path: f.Path, Vehicle: f.Vehicle, Values: f.Values, Editor: f.editor,
	})
	if err != nil {
		return err
	}
	if stored.FormID != f.ID {
		f.Errors[""] = i18n.M("draft.conflict")
	}
	f.ID, f.revision = stored.FormID, stored.Revision
	return nil
}

// Receive stores the text and the posted files of a submitted form, unless the request is a repetition.
func (f *Form) Receive(tx *store.Tx, posted form.Submission) error {
	maps.Copy(f.Errors, posted.Errors)
	f.fingerprint = maps.Clone(f.Values)
	for _, file := range posted.Files {
		f.fingerprint.Add("sha256:"+file.Field, verify.Hex(sha256.Sum256(file.Data)))
	}
	err := f.Reopen(tx)
	if err != nil {
		return err
	}
	f.Repeated, err = submit.Repeated(tx, f.Change())
	if errors.Is(err, drafts.ErrSubmitted) {
		// The user has edited a submitted form, in a second tab or after using the browser's Back button.
		f.ID, f.Errors[""] = drafts.NewID(tx.Now()), i18n.M("case.already_sent")
	} else if f.Repeated || err != nil {
		return err
	}
	if err := f.SaveText(tx); err != nil {
		return err
	}
	for _, upload := range posted.Files {
		file := attachments.Attachment{Kind: strings.TrimPrefix(upload.Field, FilePrefix)}
		if err := f.Attach(tx, upload.Field, file, upload.Data); err != nil {
			return err
		}
	}
	f.Files, err = attachments.Unsigned(tx, f.ID)
	return err
}

// Reopen makes the form editable again if the log has refused any of its records.
func (f *Form) Reopen(tx *store.Tx) error {
	outcome, err := f.outcome(tx, f.ID)
	if err == nil && outcome.Has(submit.Refused) {
		f.ID, err = submit.Reopen(tx, f.ID)
	}
	return err
}

// Attach adds a file to the draft. If the file is rejected, the reason is stored as a validation error for the given
// field.
func (f *Form) Attach(tx *store.Tx, field string, file attachments.Attachment, content []byte) error {
	if f.SingleFile {
		if err := attachments.RemoveUnsigned(tx, f.ID); err != nil {
			return err
		}
	}
	file.FormID, file.Account = f.ID, f.By.Account
	added, err := attachments.Add(tx, file, content)
	if rejected, ok := errors.AsType[*i18n.Error](err); ok {
		f.Errors[field] = rejected.Message
		return nil
	}
	if added.MayHaveLocation && file.SourceID == "" {
		// This warning is shown only once. The photo is stored, and is sent if the user submits the form again.
		f.Errors[field] = i18n.M("case.photo_location")
	}
	return err
}
