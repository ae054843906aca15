package api

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	lifetime      = 365 * 24 * time.Hour
	maxPerAccount = 20
	maxNameLength = 120
	prefix        = "milepost_" // lets secret scanners recognise a token
)

// Scope names a group of endpoints.
type Scope struct {
	Name       string           // stored
	Permission authz.Permission // needed to create and to use a token with this scope
}

var errInvalidToken error = fault.New("forbidden", "Authorization", "the bearer token is missing, unknown or expired")

// UserFunc returns an account that may sign in to a site, or store.ErrNotFound.
type UserFunc func(ctx context.Context, account int64) (authz.Principal, error)

// Tokens manages the tokens of both sites.
type Tokens struct {
	DB     *store.DB
	Scopes []Scope // of all endpoints; not modified once the desk is open
}

// ScopesOf returns the names of the scopes that a user may give to a token.
func (s *Tokens) ScopesOf(by authz.Principal) (names []string) {
	for _, scope := range s.Scopes {
		if by.Can(scope.Permission) {
			names = append(names, scope.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Token describes a token without its secret.
type Token struct {
	ID      int64
	Name    string
	Scopes  []string
	Expires time.Time
}

func hash(secret string) []byte {
	digest := sha256.Sum256([]byte(secret))
	return digest[:]
}

// Create creates a token and returns its secret. The secret cannot be retrieved later.
func (s *Tokens) Create(ctx context.Context, by authz.Principal, name string, scopes []string) (string, error) {
	switch {
	case slices.ContainsFunc(scopes, func(scope string) bool { return !slices.Contains(s.ScopesOf(by), scope) }):
		return "", authz.ErrForbidden
	case len(scopes) == 0:
		return "", form.Errors{"scopes": i18n.M("form.required")}
	case name == "" || !form.IsText(name, maxNameLength):
		return "", form.Errors{"name": i18n.M("parts.error.text", "limit", maxNameLength)}
	}
	secret, scopes := prefix+rand.Text(), slices.Compact(slices.Sorted(slices.Values(scopes)))
	return secret, s.DB.Update(ctx, func(tx *store.Tx) error {
		added, err := tx.ExecCount(`INSERT INTO api_tokens (account, name, hash, scopes, expires_at)
			SELECT ?1, ?2, ?3, ?4, ?5 WHERE (SELECT count(*) FROM api_tokens WHERE account = ?1) < ?6`,
			by.Account, name, hash(secret), store.JSON(&scopes), tx.Now().Add(lifetime), maxPerAccount)
		if err != nil {
			return err
		}
		if added == 0 {
			return form.Errors{"": i18n.M("parts.error.tokens", "limit", maxPerAccount)}
		}
		return recordEvent(tx, by, "token.created")
	})
}

// List returns the user's tokens, oldest first.
func (s *Tokens) List(ctx context.Context, by authz.Principal) ([]Token, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]Token, error) {
		return store.All(tx, func(row store.Row) (t Token, err error) {
			err = row.Scan(&t.ID, &t.Name, store.JSON(&t.Scopes), &t.Expires)
			return t, err
		}, `SELECT id, name, scopes, expires_at FROM api_tokens WHERE account = ? ORDER BY id`, by.Account)
	})
}

// Revoke deletes one of the user's tokens, if it exists.
func (s *Tokens) Revoke(ctx context.Context, by authz.Principal, id int64) error {
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		deleted, err := tx.ExecCount(`DELETE FROM api_tokens WHERE id = ? AND account = ?`, id, by.Account)
		if err != nil || deleted == 0 {
			return err
		}
		return recordEvent(tx, by, "token.revoked")
	})
}

func recordEvent(tx *store.Tx, by authz.Principal, action string) error {
	return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: fmt.Sprint("account/", by.Account)})
}

// Authenticate checks that a token is valid and has the given scope, and returns its owner. Error code: forbidden.
func (s *Tokens) Authenticate(
	ctx context.Context, secret string, scope Scope, lookUp UserFunc,
) (user authz.Principal, err error) {
	var account int64
	var scopes []string
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT account, scopes FROM api_tokens WHERE hash = ? AND expires_at > ?`, hash(secret), tx.Now()).
			Scan(&account, store.JSON(&scopes))
	})
	if err == nil {
		user, err = lookUp(ctx, account)
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return authz.Principal{}, errInvalidToken
	case err != nil:
		return authz.Principal{}, err
	case !slices.Contains(scopes, scope.Name) || !user.Can(scope.Permission):
		return authz.Principal{}, fault.New("forbidden", "Authorization", "the token lacks the scope "+scope.Name)
	}
	return user, nil
}
