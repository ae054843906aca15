package clientaccounts

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Applications returns a page of the undecided applications, oldest first.
func (s *Service) Applications(ctx context.Context, by authz.Principal, after string) (store.Page[Application], error) {
	return readAsStaff(ctx, s, by, func(tx *store.Tx) (store.Page[Application], error) {
		return store.List(tx, scanApplication, store.Query{
			Select: applicationColumns, From: "applications", Where: "true", Key: []string{"id"}, After: after,
		})
	})
}

// Application returns one application, or store.ErrNotFound.
func (s *Service) Application(ctx context.Context, by authz.Principal, id int64) (Application, error) {
	return readAsStaff(ctx, s, by, func(tx *store.Tx) (Application, error) {
		application, err := loadApplication(tx, id)
		if err != nil {
			return application, err
		}
		files, err := attachments.Unsigned(tx, attachmentForm(application.formID))
		for _, file := range files {
			application.Documents = append(application.Documents, documentLabel(file.Kind))
		}
		return application, err
	})
}

// Document returns one of an application's files. Read it with attachments.Service.Content.
func (s *Service) Document(ctx context.Context, by authz.Principal, id int64, index int) (attachments.Attachment, error) {
	return readAsStaff(ctx, s, by, func(tx *store.Tx) (attachments.Attachment, error) {
		application, err := loadApplication(tx, id)
		if err != nil {
			return attachments.Attachment{}, err
		}
		files, err := attachments.Unsigned(tx, attachmentForm(application.formID))
		if index < 0 || index >= len(files) {
			return attachments.Attachment{}, cmp.Or(err, store.ErrNotFound)
		}
		return files[index], err
	})
}

// Approve admits an applicant, using the values that staff entered in the AdmissionForm. It then deletes the
// application.
func (s *Service) Approve(
	ctx context.Context, by authz.Principal, id int64, values url.Values,
) (customer int64, invitations []Invitation, err error) {
	inviter := s.inviter(ctx, by, "")
	err = s.updateAsStaff(ctx, by, func(tx *store.Tx) error {
		application, err := loadApplication(tx, id)
		if err != nil {
			return err
		}
		if customer, err = customerFor(tx, by, application.Contact(), readVehicles(values, false, form.Errors{})); err != nil {
			return err
		}
		inviter.language = application.Language
		if invitations, err = inviter.admit(tx, customer, application.Kind, values); err != nil {
			return err
		}
		return deleteApplication(tx, application.formID)
	})
	return customer, invitations, err
}

// customerFor finds a customer who has the applicant's name and is registered for one of the vehicles, or creates a
// new customer. It never returns a customer who is already a client.
func customerFor(tx *store.Tx, by authz.Principal, applicant customers.Contact, vins []string) (int64, error) {
	known, err := store.All(tx, scanClient, `SELECT `+clientColumns+` FROM customers LEFT JOIN clients ON customer = id
		WHERE kind IS NULL AND id IN (
			SELECT r.customer FROM vehicles AS v JOIN registrations AS r ON r.vehicle = v.id
			WHERE v.has_customer AND v.vin IN (SELECT value FROM json_each(?)))`, store.JSON(&vins))
	if err != nil {
		return 0, err
	}
	for _, customer := range known {
		if search.Normalise(customer.Name) == search.Normalise(applicant.Name) {
			return customer.ID, nil
		}
	}
	return customers.Create(tx, by, applicant)
}

// Decline deletes an application. If a reason is given, it is mailed to the applicant.
func (s *Service) Decline(ctx context.Context, by authz.Principal, id int64, reason string) error {
	declined := i18n.M("application.declined", "host", s.Host.Host(ctx).LegalName)
	return s.updateAsStaff(ctx, by, func(tx *store.Tx) error {
		application, err := loadApplication(tx, id)
		if err != nil {
			return err
		}
		if reason = strings.TrimSpace(intake.Printable(reason)); reason != "" {
			err = s.Notify.Send(tx, notify.Mail{
				To: application.Contact().Email, Language: application.Language,
				Subject: declined, Paragraphs: []i18n.Message{i18n.Raw(reason)},
			})
		}
		return errors.Join(
			err,
			deleteApplication(tx, application.formID),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "client.declined"}),
		)
	})
}
