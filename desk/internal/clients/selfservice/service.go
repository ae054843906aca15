package selfservice

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/verify"
)

// Service acts for portal users.
type Service struct {
	DB       *store.DB
	Log      *logclient.Client
	Submit   *submit.Service
	Notify   *notify.Service
	Vehicles *vehicles.Service
	Help     *helpdesk.Service
	Visits   *visits.Service
}

// history returns a vehicle's history, after checking that the user has the permission and still owns the vehicle.
// The history is empty if the desk's member may not read it yet, for example before the vehicle's first visit.
func (s *Service) history(
	ctx context.Context, by authz.Principal, permission authz.Permission, vin string,
) (*readmodel.History, error) {
	if err := by.RequireVehicle(permission, vin); err != nil {
		return nil, err
	}
	history, err := s.Vehicles.OwnedHistory(ctx, by, vin)
	if errors.Is(err, vehicles.ErrUnknown) {
		return &readmodel.History{VIN: vin, Meaning: &verify.Meaning{}}, nil
	}
	return history, err
}

// isReadable reports whether the desk can read a history. Otherwise the vehicle may have been sold unnoticed.
func isReadable(history *readmodel.History) bool { return len(history.Results) > 0 }

// today returns the current date in the host member's time zone, in the form 2026-01-02.
func (s *Service) today(ctx context.Context) string {
	return s.DB.Now().In(s.Log.Zone(ctx)).Format(time.DateOnly)
}

// Request is a form about one vehicle, which the user is allowed to send.
type Request struct {
	form.Spec

	// Send processes the posted form. Invalid input is reported as form.Errors, and nothing is stored.
	// The field "language" selects the language of any text that is generated.
	Send func(context.Context, form.Submission) (Result, error)

	// Questions returns the fields to add to the form after Send has rejected it. It may be nil.
	Questions func() []form.Field
}

// Result is the outcome of an accepted Request.
type Result struct {
	Path    string // URL path of the page that shows the outcome
	Pending bool   // a record is stored, but the log has not acknowledged it yet
}
