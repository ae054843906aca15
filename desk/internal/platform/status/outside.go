package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

// Outside is the health of the desk's outside services.
type Outside struct {
	Outages        []outside.Outage
	Working        []outside.Service // configured services without an outage
	Mail           notify.Counts
	FailedWebhooks int // messages that will not be sent unless an administrator intervenes
}

// ReadOutside returns the stored failures. It leaves Working empty, because it does not know the desk's settings.
func ReadOutside(tx *store.Tx) (o Outside, err error) {
	if o.Outages, err = outside.Outages(tx); err != nil {
		return o, err
	}
	if o.Mail, err = notify.Count(tx); err != nil {
		return o, err
	}
	o.FailedWebhooks, err = store.Value[int](tx, `SELECT count(*) FROM webhook_messages WHERE attempts > 0 AND failed = 1`)
	return o, err
}

// Problems describes each failure for the operator.
func (o Outside) Problems() (problems []error) {
	for _, outage := range o.Outages {
		what := fmt.Sprintf("failing since %s: %s", outage.Since.UTC().Format(time.RFC3339), outage.Detail)
		problems = append(problems, fault.New(outage.Code, string(outage.Service), what).
			WithHint("see docs/guides/operator/desk-operations.md, Outside services"))
	}
	if abandoned := o.Mail.Abandoned(); abandoned > 0 {
		what := fmt.Sprintf("undelivered messages: %d (%d waiting, %d rejected, %d expired)",
			abandoned+o.Mail.Waiting, o.Mail.Waiting, o.Mail.Rejected, o.Mail.Expired)
		problems = append(problems, fault.New("undelivered", "mail", what).
			WithHint("send them again or discard them on the desk's page /mail"))
	}
	if o.FailedWebhooks > 0 {
		problems = append(problems,
			fault.New("undelivered", "webhooks", fmt.Sprintf("undelivered messages: %d", o.FailedWebhooks)).
				WithHint("retry them on the desk's page /webhooks"))
	}
	return problems
}

func (s *Service) configured(tx *store.Tx) ([]outside.Service, error) {
	destinations, err := webhooks.Services(tx)
	return slices.Concat(s.cfg.Services, destinations), err
}

func (s *Service) outside(tx *store.Tx) (Outside, error) {
	o, err := ReadOutside(tx)
	if err != nil {
		return o, err
	}
	o.Working, err = s.configured(tx)
	o.Working = slices.DeleteFunc(o.Working, func(service outside.Service) bool {
		return slices.ContainsFunc(o.Outages, func(outage outside.Outage) bool { return outage.Service == service })
	})
	return o, err
}

// Outside returns the health of the outside services, without contacting them.
func (s *Service) Outside(ctx context.Context, by authz.Principal) (Outside, error) {
	if err := by.Require(ViewStatus); err != nil {
		return Outside{}, err
	}
	return store.Read(ctx, s.cfg.DB, s.outside)
}

// ForgetRemoved deletes the outages of services that the operator has switched off.
func (s *Service) ForgetRemoved(ctx context.Context) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		services, err := s.configured(tx)
		if err != nil {
			return err
		}
		return outside.Retain(tx, append([]outside.Service{}, services...))
	})
}
