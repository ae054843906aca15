package billing

import (
	"context"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// ConfigureBilling lets a user change the seller's details and spending limits.
var ConfigureBilling = authz.Permit("billing.configure", authz.Administrator, authz.Financier)

// Service manages customers' accounts. All fields are required.
type Service struct {
	DB     *store.DB
	Notify func(*store.Tx, notify.Event) error
}

// refusal is the error for a request that breaks a business rule.
func refusal(message i18n.Message) *i18n.Error { return i18n.NewError("field", message) }

// update checks that the user has the given staff permission, and then runs a write transaction.
func (s *Service) update(
	ctx context.Context, by authz.Principal, permission authz.Permission, write func(*store.Tx) error,
) error {
	if err := by.Require(permission); err != nil {
		return err
	}
	return s.DB.Update(ctx, write)
}

func mayView(by authz.Principal, customer int64) bool {
	return by.CanForClient(customer, authz.ManageBilling, authz.ViewInvoices)
}

func customerSubject(customer int64) string { return fmt.Sprintf("customer/%d", customer) }
