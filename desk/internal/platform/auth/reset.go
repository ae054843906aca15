package auth

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	// ResetLifetime is how long a password reset link is valid.
	ResetLifetime = time.Hour
	resetInterval = 10 * time.Minute // minimum time between two reset e-mails to one account
)

var errResetLink = i18n.NewError("not_found", i18n.M("reset.invalid"))

// ResetSender queues the mail that carries a password reset link.
type ResetSender func(tx *store.Tx, user User, link string) error

// RequestReset sends a password reset link to the given address, if it belongs to an account with a password. The
// result does not reveal whether such an account exists.
func (s *Service) RequestReset(ctx context.Context, email string, send ResetSender) error {
	return s.db.Update(ctx, func(tx *store.Tx) error {
		account, _, err := s.loadPassword(tx, normaliseEmail(email))
		if err != nil || account == 0 {
			return err
		}
		code := newToken()
		stored, err := tx.ExecCount(`INSERT INTO password_resets (account, code_hash, requested_at) VALUES (?, ?, ?)
			ON CONFLICT (account) DO UPDATE SET code_hash = excluded.code_hash, requested_at = excluded.requested_at
			WHERE requested_at < ?`, account, digest(code), tx.Now(), tx.Now().Add(-resetInterval))
		if err != nil || stored == 0 {
			return err
		}
		user, err := loadUser(tx, account)
		if err != nil {
			return err
		}
		if err := cancelResetMail(tx, account); err != nil {
			return err
		}
		return send(tx, user, s.cfg.URL.String()+"/reset?code="+code)
	})
}

func resetUser(tx *store.Tx, code string) (User, error) {
	user, err := store.One(tx, scanUser,
		selectUser+`id = (SELECT account FROM password_resets WHERE code_hash = ? AND requested_at > ?)`,
		digest(code), tx.Now().Add(-ResetLifetime))
	if errors.Is(err, store.ErrNotFound) {
		err = errResetLink
	}
	return user, err
}

// CheckReset returns an error unless the code of a reset link is valid.
func (s *Service) CheckReset(ctx context.Context, code string) error {
	_, err := store.Read(ctx, s.db, func(tx *store.Tx) (User, error) { return resetUser(tx, code) })
	return err
}

// ResetPassword replaces a password, ends the account's sessions and returns the token of a new session. It needs
// both the code from the reset e-mail and a one-time code from the user's authenticator app. Invalid input is
// reported as form.Errors.
func (s *Service) ResetPassword(ctx context.Context, code, password, oneTimeCode string) (string, error) {
	var user User
	var stored Password
	err := s.db.Update(ctx, func(tx *store.Tx) (err error) {
		if user, err = resetUser(tx, code); err != nil {
			return err
		}
		if _, stored, err = s.loadPassword(tx, user.Email); err != nil {
			return err
		}
		return countAttempt(tx, user.throttleKey())
	})
	if err != nil {
		return "", err
	}
	if errs := s.validatePassword(ctx, password, Identity{Name: user.Name, Email: user.Email}); len(errs) > 0 {
		return "", errs
	}
	wrongCode := form.Errors{"once": i18n.M("auth.code.wrong")}
	step, ok := matchTOTP(stored.TOTPSecret, oneTimeCode, stored.TOTPStep, s.db.Now())
	if !ok {
		return "", wrongCode
	}

	hash := s.hash(password)
	return s.signIn(ctx, func(tx *store.Tx) (int64, error) {
		if _, err := resetUser(tx, code); err != nil {
			return 0, err
		}
		changed, err := tx.ExecCount(`UPDATE passwords SET hash = ?, totp_step = ? WHERE account = ? AND totp_step < ?`,
			hash, step, user.Account, step)
		if err == nil && changed == 0 {
			return 0, wrongCode // Another request has used the code.
		}
		return user.Account, errors.Join(
			err,
			endReset(tx, user.Account),
			endSessions(tx, user.Account),
			recordEvent(tx, user.Account, "account.password_changed", 0, ""),
		)
	})
}

// endReset invalidates an account's reset link.
func endReset(tx *store.Tx, account int64) error {
	return errors.Join(tx.Exec(`DELETE FROM password_resets WHERE account = ?`, account), cancelResetMail(tx, account))
}

// cancelResetMail deletes the undelivered mail with an account's reset link, which is its only mail without a notification.
func cancelResetMail(tx *store.Tx, account int64) error {
	return tx.Exec(`DELETE FROM mails WHERE account = ? AND notification IS NULL`, account)
}
