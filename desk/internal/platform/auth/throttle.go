package auth

import (
	"errors"
	"math"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Failed sign-ins are counted per e-mail address. Counting them per IP address would not work, because a whole
// company often shares one IP address.
const (
	freeAttempts     = 10 // consecutive failures before attempts are throttled
	attemptInterval  = 30 * time.Second
	maxFailures      = 100            // consecutive failures that disable the password (NIST SP 800-63B)
	unknownRetention = 24 * time.Hour // how long failures are stored for an address without an account
)

var errLocked = i18n.NewError("forbidden", i18n.M("auth.locked"))

// countAttempt refuses a throttled sign-in attempt. It records any other attempt as a failure before the password is
// checked, so that concurrent requests and crashes cannot yield extra guesses. A successful sign-in clears the
// count.
func countAttempt(tx *store.Tx, key string) error {
	err := tx.Exec(`DELETE FROM sign_in_failures WHERE has_account = 0 AND failed_at < ?`, tx.Now().Add(-unknownRetention))
	if err != nil {
		return err
	}
	failures, last, err := loadFailures(tx, key)
	if err != nil {
		return err
	}
	if failures >= maxFailures {
		return errLocked
	}
	if wait := last.Add(attemptInterval).Sub(tx.Now()); failures >= freeAttempts && wait > 0 {
		return i18n.NewError("forbidden", i18n.M("auth.throttled", "count", int(math.Ceil(wait.Seconds()))))
	}
	return tx.Exec(`INSERT INTO sign_in_failures (email_hash, has_account, failures, failed_at)
		VALUES (?, EXISTS (SELECT 1 FROM accounts WHERE email = ?), 1, ?)
		ON CONFLICT (email_hash) DO UPDATE SET failures = failures + 1, failed_at = excluded.failed_at`,
		digest(key), strings.TrimPrefix(key, portalThrottlePrefix), tx.Now())
}

func loadFailures(tx *store.Tx, key string) (failures int, last time.Time, err error) {
	err = tx.Get(`SELECT failures, failed_at FROM sign_in_failures WHERE email_hash = ?`, digest(key)).
		Scan(&failures, &last)
	if errors.Is(err, store.ErrNotFound) {
		err = nil
	}
	return failures, last, err
}

func clearFailures(tx *store.Tx, key string) error {
	return tx.Exec(`DELETE FROM sign_in_failures WHERE email_hash = ?`, digest(key))
}
