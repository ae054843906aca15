package visits

import (
	"context"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Service manages visits. The hooks OnProgress, Stock and StandardVAT are optional.
type Service struct {
	DB          *store.DB
	Log         *logclient.Client
	Model       *readmodel.Model
	Submit      *submit.Service
	Attachments *attachments.Service
	Customers   *customers.Service

	// ClientSigner returns the account that signs for portal users. It returns the zero principal if that account's
	// key is not registered on the log.
	ClientSigner func(context.Context) (authz.Principal, error)

	// OnProgress is called in the transaction that changes an order's stage or expected date.
	OnProgress []func(*store.Tx, *Visit) error
	Stock      Stock
	// StandardVAT returns the business's standard VAT rate in hundredths of a per cent, or 0 if it is not set.
	StandardVAT func(*store.Tx) (int64, error)

	jobs *jobs.Queue
}

var errFinished = i18n.NewError("desk_conflict", i18n.M("visit.finished"))

var errNoWorkshop = i18n.NewError("forbidden", i18n.M("repair.no_workshop"))

// Available reports whether the host may record workshop visits. If the host's member kind is not known yet, visits
// are allowed and the log checks them on submission.
func (s *Service) Available(ctx context.Context) bool {
	kinds := s.Log.Host(ctx).Kinds
	return len(kinds) == 0 || slices.Contains(kinds, "DLR")
}

// Begin returns a draft with a new ID. It is stored once the user enters something.
func (s *Service) Begin(ctx context.Context, vin string) *Visit {
	return &Visit{ID: s.NewEditor(), State: Draft, Base: EmptyBase, Input: Input{VIN: vin, Unit: s.defaultUnit(ctx)}}
}

func (s *Service) defaultUnit(ctx context.Context) string {
	if country := s.Log.Host(ctx).Country; country == "GB" || country == "US" {
		return "SMI"
	}
	return "KMT"
}

func (s *Service) currency(ctx context.Context) string {
	return i18n.CurrencyOf(s.Log.Host(ctx).Country)
}

// NewEditor returns a value for Edit.Editor.
func (s *Service) NewEditor() string { return drafts.NewID(s.DB.Now()) }

// Get returns a visit, or store.ErrNotFound.
func (s *Service) Get(ctx context.Context, by authz.Principal, id string) (*Visit, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) (*Visit, error) {
		v, err := load(tx, by, id)
		if err != nil {
			return nil, err
		}
		v.EnteredBy, err = store.Value[string](tx, `SELECT name FROM accounts WHERE id = ?`, v.Account)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		return v.redact(by), nil
	})
}

// redact removes the data that the user may not see.
func (v *Visit) redact(by authz.Principal) *Visit {
	if !by.Can(authz.ViewCustomers) {
		v.Contact, v.Driver = Contact{}, ""
	}
	if !by.Can(authz.ViewPrices) {
		if v.Redact(); v.Late != nil {
			v.Late.Redact()
		}
	}
	for i, conflict := range v.Conflicts {
		if !conflict.visibleTo(by) {
			v.Conflicts[i].Value, v.Conflicts[i].Hidden = "", true
		}
	}
	if v.Base = EmptyBase; v.Revision > 0 {
		v.Base = v.baseline(by).String()
	}
	return v
}

// Attach adds a photo or PDF to a visit whose work is not signed yet.
func (s *Service) Attach(
	ctx context.Context, by authz.Principal, id string, content []byte,
) (file attachments.Attachment, err error) {
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		v, err := loadOrBegin(tx, by, id)
		if err != nil {
			return err
		}
		if !v.Editable() {
			return errFinished
		}
		if file, err = attachments.Add(tx, attachments.Attachment{FormID: id, Account: by.Account}, content); err != nil {
			return err
		}
		if v.State == Closed && v.WorkID == 0 {
			v.State = Open
		}
		return Put(tx, v)
	})
	return file, err
}

// File returns one of a visit's files with its content. Any PDF may be an invoice, so opening a colleague's PDF
// requires the permission to view prices.
func (s *Service) File(
	ctx context.Context, by authz.Principal, id, fileID string,
) (attachments.Attachment, []byte, error) {
	file, err := store.Read(ctx, s.DB, func(tx *store.Tx) (attachments.Attachment, error) {
		if _, err := load(tx, by, id); err != nil {
			return attachments.Attachment{}, err
		}
		return attachments.Get(tx, id, fileID)
	})
	if err != nil {
		return file, nil, err
	}
	if !file.IsPhoto() && file.Account != by.Account && !by.Can(authz.ViewPrices) {
		return attachments.Attachment{}, nil, authz.ErrForbidden
	}
	content, err := s.Attachments.Content(ctx, file)
	return file, content, err
}
