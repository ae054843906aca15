package notify

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
)

// Export adds a user's subscriptions and an owner's notifications to the download of personal data.
func Export(e *privacy.Export) error {
	stored, err := loadSettings(e.Tx, e.By.Account)
	return errors.Join(err,
		privacy.Add(e, "mail_subscriptions", append([]Kind{}, allExcept(stored.muted)...)),
		e.CustomerRows("notifications",
			`SELECT vin, texts AS text_json, created_at FROM notifications WHERE customer = ? ORDER BY id`),
	)
}
