package vehicles

import (
	"context"
	"net/url"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
)

// Config holds the dependencies of a Service.
type Config struct {
	DB          *store.DB
	Log         *logclient.Client
	Model       *readmodel.Model
	Submit      *submit.Service
	Attachments *attachments.Service
	Website     string // address of the buyer's page; empty if the log has none
}

// Service serves vehicles to the desk's users.
type Service struct{ cfg Config }

// New returns a service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

var (
	// ErrUnknown reports a vehicle that is not on the log, or that the member may not read.
	ErrUnknown = i18n.NewError("no_access", i18n.M("vehicle.unknown")).WithHint(i18n.M("vehicle.unknown.hint"))

	// ErrSold reports that a customer's access ended with a change of owner.
	ErrSold = i18n.NewError("forbidden", i18n.M("vehicle.sold")).WithHint(i18n.M("vehicle.sold.hint"))
)

// Path returns the escaped URL path of a vehicle's card.
func Path(vin string) string { return "/cars/" + url.PathEscape(vin) }

type historyLoader func(ctx context.Context, vin string) (*readmodel.History, error)

// open returns a vehicle's history if the user may view it.
func (s *Service) open(
	ctx context.Context, by authz.Principal, vin string, load historyLoader,
) (*readmodel.History, error) {
	if err := by.RequireVehicle(authz.ViewVehicles, vin); err != nil {
		return nil, err
	}
	if !by.Role.IsStaff() {
		s.cfg.Model.Invalidate(vin) // a cached history might predate a sale
	}
	history, err := load(ctx, vin)
	switch {
	case logclient.IsForbidden(err), err == nil && len(history.Results) == 0:
		return nil, ErrUnknown
	case err != nil:
		return nil, err
	case !by.Role.IsStaff() && history.Ownership().LoggedAt.After(by.Vehicles[vin]):
		return nil, ErrSold
	}
	return history, nil
}

// CodeLabel translates a code from the log, using the desk's message with the given prefix or else the word that
// descriptions of records use. Members can define their own codes, which are shown as they are.
func CodeLabel(prefix, code string) i18n.Message {
	if id := prefix + "." + code; i18n.Has(id) {
		return i18n.M(id)
	}
	if id := "code." + code; locale.Has(id) {
		return i18n.Shared(id)
	}
	return i18n.Raw(strings.ReplaceAll(code, "_", " "))
}

// Title returns the title of a record, as it appears in the vehicle's history.
func Title(r *record.Record) i18n.Message { return i18n.Value(title{r}) }

type title struct{ record *record.Record }

func (t title) Format(l locale.Language) string {
	return locale.Capitalise(t.record.Describe(string(l)).Title)
}

// Capitalised returns a message that begins with a capital letter, for a code's label that stands alone.
func Capitalised(message i18n.Message) i18n.Message { return i18n.Value(capitalised{message}) }

type capitalised struct{ message i18n.Message }

func (c capitalised) Format(l locale.Language) string {
	return locale.Capitalise(i18n.NewPrinter(l, nil).Text(c.message))
}

// CodeLabels applies CodeLabel to each code.
func CodeLabels(prefix string, codes []string) (labels []i18n.Message) {
	for _, code := range codes {
		labels = append(labels, CodeLabel(prefix, code))
	}
	return labels
}
