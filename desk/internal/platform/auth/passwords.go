package auth

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// errBadCredentials does not reveal whether the e-mail address, the password or the one-time code was wrong.
var errBadCredentials = i18n.NewError("forbidden", i18n.M("auth.bad_credentials"))

// Password is a stored password together with its second factor.
type Password struct {
	Hash       string
	TOTPSecret string // base32
	TOTPStep   int64  // time step of the last code used
}

func totpLabel(account int64) string { return fmt.Sprintf("passwords.totp_secret/%d", account) }

func (p Password) store(tx *store.Tx, account int64) error {
	return tx.Exec(`INSERT INTO passwords (account, hash, totp_secret, totp_step) VALUES (?, ?, ?, ?)`,
		account, p.Hash, tx.Seal(totpLabel(account), []byte(p.TOTPSecret)), p.TOTPStep)
}

// loadPassword returns the account and stored password for an e-mail address. It returns zero values if no account
// with a password has that address.
func (s *Service) loadPassword(tx *store.Tx, email string) (account int64, p Password, err error) {
	var sealed []byte
	err = tx.Get(`SELECT id, hash, totp_secret, totp_step FROM accounts JOIN passwords ON account = id
		WHERE email = ? AND (client <> 0) = ?`, email, s.cfg.Portal).Scan(&account, &p.Hash, &sealed, &p.TOTPStep)
	if errors.Is(err, store.ErrNotFound) {
		return 0, Password{}, nil
	}
	if err != nil {
		return 0, Password{}, err
	}
	secret, err := tx.Unseal(totpLabel(account), sealed)
	p.TOTPSecret = string(secret)
	return account, p, err
}

// SignIn checks a password and a one-time code, and returns a session token. If the sign-in is refused, the error is
// an *i18n.Error.
func (s *Service) SignIn(ctx context.Context, email, password, code string) (token string, err error) {
	account, stored, err := s.verifyPassword(ctx, normaliseEmail(email), password)
	if err != nil {
		return "", err
	}
	step, ok := matchTOTP(stored.TOTPSecret, code, stored.TOTPStep, s.db.Now())
	if !ok {
		return "", errBadCredentials
	}
	hash := stored.Hash
	if isBcrypt(hash) {
		hash = s.hash(password)
	}
	return s.signIn(ctx, func(tx *store.Tx) (int64, error) {
		changed, err := tx.ExecCount(`UPDATE passwords SET hash = ?, totp_step = ?
			WHERE account = ? AND hash = ? AND totp_step < ?`, hash, step, account, stored.Hash, step)
		if err == nil && changed == 0 {
			err = errBadCredentials // Another request has used the code or replaced the password.
		}
		return account, err
	})
}

// verifyPassword counts an attempt and checks the password.
func (s *Service) verifyPassword(ctx context.Context, email, password string) (account int64, p Password, err error) {
	s.hashSlots <- struct{}{}
	defer func() { <-s.hashSlots }()
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		if err := countAttempt(tx, throttleKey(s.cfg.Portal, email)); err != nil {
			return err
		}
		account, p, err = s.loadPassword(tx, email)
		return err
	})
	if err == nil && !passwordMatches(p.Hash, password) {
		err = errBadCredentials
	}
	return account, p, err
}

func (s *Service) hash(password string) string {
	s.hashSlots <- struct{}{}
	defer func() { <-s.hashSlots }()
	return hashPassword(password)
}

// validatePassword checks a new password. The result is never nil, so the caller can add further errors to it.
func (s *Service) validatePassword(ctx context.Context, password string, id Identity) form.Errors {
	mailbox, _, _ := strings.Cut(id.Email, "@")
	problem := checkPassword(password, id.Name, id.Email, mailbox, s.cfg.Member, s.cfg.Directory.Host(ctx).LegalName)
	if problem.IsZero() {
		return form.Errors{}
	}
	return form.Errors{"password": problem}
}

// ChangePassword replaces the password of a session's user and ends their other sessions.
func (s *Service) ChangePassword(ctx context.Context, token, current, replacement string) error {
	user, err := store.Read(ctx, s.db, func(tx *store.Tx) (User, error) { return sessionUser(tx, token) })
	if err != nil {
		return err
	}
	if errs := s.validatePassword(ctx, replacement, Identity{Name: user.Name, Email: user.Email}); len(errs) > 0 {
		return errs
	}
	if _, _, err := s.verifyPassword(ctx, user.Email, current); errors.Is(err, errBadCredentials) {
		return form.Errors{"current": i18n.M("auth.password.wrong")}
	} else if err != nil {
		return err
	}
	hash := s.hash(replacement)
	return s.db.Update(ctx, func(tx *store.Tx) error {
		if _, err := sessionUser(tx, token); err != nil {
			return err
		}
		return errors.Join(
			tx.Exec(`UPDATE passwords SET hash = ? WHERE account = ?`, hash, user.Account),
			clearFailures(tx, user.throttleKey()),
			endReset(tx, user.Account),
			endOtherSessions(tx, user.Account, token),
			recordEvent(tx, user.Account, "account.password_changed", 0, ""),
		)
	})
}
