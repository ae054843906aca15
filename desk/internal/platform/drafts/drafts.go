package drafts

import (
	"crypto/rand"
	"errors"
	"net/url"
	"regexp"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

var (
	// ErrInvalidForm reports a form ID that is malformed, or belongs to another account or page.
	ErrInvalidForm error = i18n.NewError("request_form", i18n.M("draft.invalid")).WithHint(i18n.M("draft.invalid.hint"))

	// ErrSubmitted reports an attempt to change a form whose records are already signed.
	ErrSubmitted error = i18n.NewError("desk_conflict", i18n.M("draft.submitted"))
)

var formIDPattern = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$`)

// NewID returns a form ID, which is a UUIDv7.
func NewID(now time.Time) string {
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		panic(err) // crypto/rand does not fail
	}
	return id
}

// ValidID reports whether id has the format of a form ID.
func ValidID(id string) bool { return formIDPattern.MatchString(id) }

// Draft is the input of one form.
type Draft struct {
	FormID    string
	Account   int64
	Path      string // escaped path of the form's page, without a query
	Vehicle   string // ID of the vehicle concerned; may be empty
	Values    url.Values
	UpdatedAt time.Time // set by Save
	Revision  int64     // incremented by Save
	Editor    Editor    // the page that wrote this revision
}

// Link returns the URL at which the owner resumes the draft.
func (d Draft) Link() string { return d.Path + "?typed=" + d.FormID }

const columns = "form_id, account, path, vehicle, fields, updated_at, revision, editor"

func scan(row store.Row) (d Draft, err error) {
	err = row.Scan(&d.FormID, &d.Account, &d.Path, &d.Vehicle, store.JSON(&d.Values), &d.UpdatedAt, &d.Revision, &d.Editor)
	return d, err
}

// Save creates or replaces a draft. It returns ErrInvalidForm or ErrSubmitted without changing anything.
// Input from a page goes through Revise, which detects concurrent edits.
func Save(tx *store.Tx, d Draft) error {
	if !ValidID(d.FormID) {
		return ErrInvalidForm
	}
	own, err := store.Value[bool](tx, `SELECT account = ? FROM submissions WHERE form_id = ?`, d.Account, d.FormID)
	switch {
	case err == nil && own:
		return ErrSubmitted
	case err == nil:
		return ErrInvalidForm
	case !errors.Is(err, store.ErrNotFound):
		return err
	}
	// Reject a form ID that belongs to a visit. Attachments are stored under the form ID, so a draft with that ID
	// would gain access to the visit's files.
	taken, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM visits WHERE id = ?)`, d.FormID)
	if err != nil {
		return err
	}
	if taken {
		return ErrInvalidForm
	}
	saved, err := tx.ExecCount(`INSERT INTO drafts (`+columns+`) VALUES (?, ?, ?, ?, ?, ?, 1, ?)
		ON CONFLICT (form_id) DO UPDATE SET fields = excluded.fields, updated_at = excluded.updated_at,
			revision = revision + 1, editor = excluded.editor
		WHERE drafts.account = excluded.account AND drafts.path = excluded.path`,
		d.FormID, d.Account, d.Path, d.Vehicle, store.JSON(&d.Values), tx.Now(), d.Editor)
	if err == nil && saved == 0 {
		return ErrInvalidForm
	}
	return err
}

// Get returns one of an account's drafts, or store.ErrNotFound.
func Get(tx *store.Tx, account int64, formID string) (Draft, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM drafts WHERE form_id = ? AND account = ?`, formID, account)
}

// InCareOf returns an SQL condition on the "account" column that selects a user's own drafts. For an administrator
// it also selects the drafts of closed accounts; otherwise nobody could find and discard the personal data in them.
func InCareOf(user authz.Principal) (condition string, args []any) {
	if user.Can(authz.ManageAccounts) {
		return "account IN (SELECT ? UNION ALL SELECT id FROM accounts WHERE closed = 1)", []any{user.Account}
	}
	return "account = ?", []any{user.Account}
}

// List returns a page of the unsubmitted drafts that InCareOf selects for a user, newest first.
func List(tx *store.Tx, user authz.Principal, after string) (store.Page[Draft], error) {
	inCare, args := InCareOf(user)
	return store.List(tx, scan, store.Query{
		Select: columns, From: "drafts", Args: args,
		Where: inCare + " AND NOT EXISTS (SELECT 1 FROM submissions s WHERE s.form_id = drafts.form_id)",
		Key:   []string{"form_id"}, Descending: true, After: after,
	})
}

// Delete removes a draft, if it exists. The caller checks ownership.
func Delete(tx *store.Tx, formID string) error {
	return tx.Exec(`DELETE FROM drafts WHERE form_id = ?`, formID)
}
