package auth

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
)

// Export adds a portal user's account to the download of personal data.
func Export(e *privacy.Export) error {
	user, err := loadUser(e.Tx, e.By.Account)
	if err != nil {
		return err
	}
	if user.Language != "" {
		err = privacy.Add(e, "language", user.Language)
	}
	return errors.Join(err,
		privacy.Add(e, "account", map[string]string{"name": user.Name, "email": user.Email}),
		privacy.Add(e, "role", user.Role),
		e.AccountRows("passkeys", `SELECT label, created_at, used_at FROM passkeys WHERE account = ?`),
	)
}
