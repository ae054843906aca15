package auth

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// User describes an account that has not been closed. It contains no secrets.
type User struct {
	authz.Principal
	Email       string
	Language    i18n.Language
	Revision    int64 // increases whenever the role or scope changes
	KeyRevoked  bool
	HasPassword bool
	HasSSO      bool
	Passkeys    int

	publicKey string
	handle    []byte // WebAuthn user handle
}

// HasCredentials reports whether the user has a way to sign in. After an account is reset, it returns false until
// the user accepts the new invitation.
func (u User) HasCredentials() bool { return u.HasPassword || u.HasSSO || u.Passkeys > 0 }

const userColumns = `id, name, coalesce(email, ''), role, approval_limit, vehicles, language, revision, key_revoked,
	coalesce(public_key, ''), user_handle, client,
	EXISTS (SELECT 1 FROM passwords WHERE account = accounts.id),
	EXISTS (SELECT 1 FROM sso_identities WHERE account = accounts.id),
	(SELECT count(*) FROM passkeys WHERE account = accounts.id)`

func scanUser(row store.Row) (u User, err error) {
	err = row.Scan(&u.Account, &u.Name, &u.Email, &u.Role, store.JSON(&u.Limit), store.JSON(&u.Vehicles), &u.Language,
		&u.Revision, &u.KeyRevoked, &u.publicKey, &u.handle, &u.Client, &u.HasPassword, &u.HasSSO, &u.Passkeys)
	return u, err
}

const selectUser = `SELECT ` + userColumns + ` FROM accounts WHERE closed = 0 AND `

// loadUser returns an open account, or store.ErrNotFound.
func loadUser(tx *store.Tx, account int64) (User, error) {
	return store.One(tx, scanUser, selectUser+`id = ?`, account)
}

// Lookup returns an open account, or store.ErrNotFound. It checks no permission, so HTTP handlers must use
// Admin.User or Profile instead.
func (s *Service) Lookup(ctx context.Context, account int64) (User, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (User, error) { return loadUser(tx, account) })
}

// Name returns the name of an account's user, or "" if the account is closed or unknown.
func (s *Service) Name(ctx context.Context, account int64) (string, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (string, error) { return nameOf(tx, account) })
}

func nameOf(tx *store.Tx, account int64) (string, error) {
	return store.Value[string](tx, `SELECT coalesce((SELECT name FROM accounts WHERE id = ?), '')`, account)
}

// Empty reports whether the staff site has no open account.
func (s *Service) Empty(ctx context.Context) (bool, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (bool, error) {
		return store.Value[bool](tx, `SELECT NOT EXISTS (SELECT 1 FROM accounts
			WHERE closed = 0 AND client = 0 AND role <> ?)`, authz.PortalKey)
	})
}

// Profile returns the signed-in user's own account.
func (s *Service) Profile(ctx context.Context, p authz.Principal) (User, error) {
	if err := p.Require(authz.OwnAccount); err != nil {
		return User{}, err
	}
	return s.Lookup(ctx, p.Account)
}

// SetLanguage stores the user's language for all their browsers.
func (s *Service) SetLanguage(ctx context.Context, p authz.Principal, language i18n.Language) error {
	if err := p.Require(authz.OwnAccount); err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE accounts SET language = ? WHERE id = ?`, language, p.Account)
	})
}

// Identity is a user's name and e-mail address.
type Identity struct {
	Name, Email string
}

const (
	maxNameLength = 60 // characters
	maxEmailBytes = 254
)

func (id Identity) normalised() Identity {
	return Identity{Name: strings.TrimSpace(id.Name), Email: normaliseEmail(id.Email)}
}

func normaliseEmail(email string) string {
	return norm.NFC.String(strings.ToLower(strings.TrimSpace(email)))
}

func isPlainText(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl)
}

func validName(name string) bool {
	return name != "" && utf8.RuneCountInString(name) <= maxNameLength && isPlainText(name)
}

func validEmail(email string) bool {
	local, host, _ := strings.Cut(email, "@")
	return local != "" && host != "" && len(email) <= maxEmailBytes &&
		isPlainText(email) && !strings.ContainsAny(email, " <>,;")
}

// validateIdentity checks a normalised name and e-mail address, and reports problems as form.Errors. Pass 0 as the
// account number for a new account.
func (s *Service) validateIdentity(tx *store.Tx, id Identity, account int64) error {
	errs := form.Errors{}
	if !validName(id.Name) {
		errs["name"] = i18n.M("auth.name.invalid", "limit", maxNameLength)
	}
	if !validEmail(id.Email) {
		errs["email"] = i18n.M("auth.email.invalid")
	}
	_, err := store.Value[int64](tx, `SELECT id FROM accounts WHERE email = ? AND id <> ? AND (client <> 0) = ?`,
		id.Email, account, s.cfg.Portal)
	if err == nil {
		errs["email"] = i18n.M("auth.email.taken")
	} else if !errors.Is(err, store.ErrNotFound) {
		return err
	}
	return errs.Err()
}

// deleteCredentials removes everything that could give access to an account: credentials, sessions, secret links and
// unsent mail.
func deleteCredentials(tx *store.Tx, user User) error {
	tx.Purge()
	for _, table := range []string{
		"passwords", "passkeys", "sso_identities", "invitations", "password_resets", "calendar_feeds", "mails",
		"api_tokens",
	} {
		if err := tx.Exec(`DELETE FROM `+table+` WHERE account = ?`, user.Account); err != nil {
			return err
		}
	}
	return errors.Join(clearFailures(tx, user.throttleKey()), endSessions(tx, user.Account))
}

// recordEvent adds an event to the audit trail. The actor is the account that acted, and the subject is the account
// that was affected. Either may be 0.
func recordEvent(tx *store.Tx, actor int64, action string, subject int64, role authz.Role) error {
	event := audit.Event{Account: actor, Action: action, Detail: string(role)}
	if subject != 0 {
		event.Subject = fmt.Sprintf("account/%d", subject)
	}
	return audit.Record(tx, event)
}
