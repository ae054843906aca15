package clientaccounts

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Applications are limited in size and number, because anyone can submit one without signing in.
const (
	MaxApplicationBytes = 20 << 20 // maximum size of one request

	maxApplications     = 200
	maxStoredBytes      = 512 << 20
	applicationLifetime = 30 * 24 * time.Hour
)

var errTooManyApplications = i18n.NewError("overloaded", i18n.M("apply.full"))

// Application is an undecided request for access to the portal.
type Application struct {
	applicationDetails
	ID        int64
	At        time.Time
	Documents []i18n.Message // labels of the uploaded files, in order; empty in lists

	formID string
}

type applicationDetails struct {
	Kind     Kind          `json:"kind"`
	Language i18n.Language `json:"language"`
	Values   url.Values    `json:"values"` // the text fields of ApplicationForm
}

// Contact returns the applicant's contact details.
func (d applicationDetails) Contact() customers.Contact {
	contact, _ := readContact(d.Values)
	return contact
}

func readContact(values url.Values) (customers.Contact, form.Errors) {
	return customers.Contact{Name: values.Get("customer"), Phone: values.Get("phone"), Email: values.Get("email")}.Clean()
}

// attachmentForm returns the key under which an application's documents are stored in package attachments. The key
// is deliberately not a valid form ID, so that no other form can access the documents.
func attachmentForm(formID string) string { return "application/" + formID }

const applicationColumns = "id, form_id, created_at, details"

func scanApplication(row store.Row) (a Application, err error) {
	err = row.Scan(&a.ID, &a.formID, &a.At, store.JSON(&a.applicationDetails))
	return a, err
}

func loadApplication(tx *store.Tx, id int64) (Application, error) {
	return store.One(tx, scanApplication, `SELECT `+applicationColumns+` FROM applications WHERE id = ?`, id)
}

// readApplication validates a posted ApplicationForm and returns its text fields.
func readApplication(kind Kind, posted form.Submission) (url.Values, error) {
	var uploaded []string
	for _, file := range posted.Files {
		uploaded = append(uploaded, file.Field)
	}
	spec, values := ApplicationForm(kind), url.Values{}
	for _, field := range spec.Fields {
		values.Set(field.Name, intake.Printable(posted.Values.Get(field.Name)))
	}
	_, errs := readContact(values)
	readVehicles(values, kind == Owner, errs)
	if kind == Company {
		readCompany(values, errs)
	}
	maps.Copy(errs, spec.Validate(values, uploaded))
	maps.Copy(errs, posted.Errors)
	return values, errs.Err()
}

// Apply stores a visitor's ApplicationForm. It sends no mail, and does not reveal whether the desk knows the
// vehicles or addresses in the form. Invalid input is reported as form.Errors.
func (s *Service) Apply(ctx context.Context, kind Kind, posted form.Submission, language i18n.Language) error {
	formID := posted.Values.Get("id")
	if !kind.Valid() || !drafts.ValidID(formID) {
		return drafts.ErrInvalidForm
	}
	values, err := readApplication(kind, posted)
	if err != nil {
		return err
	}
	details := applicationDetails{Kind: kind, Language: language, Values: values}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		// Resubmitting the form replaces the application. The replacement gets a new ID, so that staff cannot
		// approve a version that they have not seen.
		if err := deleteApplication(tx, formID); err != nil {
			return err
		}
		size, err := storeDocuments(tx, formID, kind, posted.Files)
		if err != nil {
			return err
		}
		stored, err := tx.ExecCount(`INSERT INTO applications (form_id, created_at, bytes, details) SELECT ?1, ?2, ?3, ?4
			WHERE (SELECT count(*) < ?5 AND total(bytes) + ?3 <= ?6 FROM applications)`,
			formID, tx.Now(), size, store.JSON(&details), maxApplications, maxStoredBytes)
		if err == nil && stored == 0 {
			return errTooManyApplications
		}
		return err
	})
}

func storeDocuments(tx *store.Tx, formID string, kind Kind, files []form.Upload) (size int, err error) {
	for _, file := range files {
		code := strings.TrimPrefix(file.Field, intake.FilePrefix)
		if !slices.Contains(documents[kind], code) {
			return 0, form.Errors{"": i18n.M("error.malformed")}
		}
		_, err := attachments.Add(tx, attachments.Attachment{FormID: attachmentForm(formID), Kind: code}, file.Data)
		if rejected, ok := errors.AsType[*i18n.Error](err); ok {
			return 0, form.Errors{file.Field: rejected.Message}
		}
		if err != nil {
			return 0, err
		}
		size += len(file.Data)
	}
	return size, nil
}

func deleteApplication(tx *store.Tx, formID string) error {
	deleted, err := tx.ExecCount(`DELETE FROM applications WHERE form_id = ?`, formID)
	if err != nil || deleted == 0 {
		return err
	}
	tx.Purge()
	return attachments.RemoveUnsigned(tx, attachmentForm(formID))
}

// ExpireApplications deletes the applications that staff have not approved or declined in time.
func (s *Service) ExpireApplications(ctx context.Context) error {
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		expired, err := store.All(tx, store.Column[string],
			`SELECT form_id FROM applications WHERE created_at < ?`, tx.Now().Add(-applicationLifetime))
		for _, formID := range expired {
			err = errors.Join(err, deleteApplication(tx, formID))
		}
		return err
	})
}
