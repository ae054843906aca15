package auth

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Session lifetimes.
const (
	IdleTimeout = 15 * time.Minute
	MaxSession  = 12 * time.Hour

	// draftGrace is the period, counted from the last activity, during which an expired session may still save a
	// draft.
	draftGrace       = 12 * time.Hour
	activityInterval = 30 * time.Second // activity is written to disk at most this often
)

var (
	errKeyRevoked = i18n.NewError("forbidden", i18n.M("auth.key_revoked"))
	errSignedOut  = i18n.NewError("forbidden", i18n.M("auth.signed_out"))
)

// signIn calls identify to check the credentials, and starts a session for the account that it returns. Both steps
// run in one transaction. A concurrent account reset therefore either makes the check fail or ends the new session.
func (s *Service) signIn(ctx context.Context, identify func(*store.Tx) (int64, error)) (token string, err error) {
	if err := s.applyRevocations(ctx, s.currentHost(ctx)); err != nil {
		return "", err
	}
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		account, err := identify(tx)
		if err != nil {
			return err
		}
		token, err = s.startSession(tx, account)
		return err
	})
	return token, err
}

func (s *Service) startSession(tx *store.Tx, account int64) (token string, err error) {
	user, err := loadUser(tx, account)
	if err != nil {
		return "", err
	}
	if !s.serves(user.Principal) {
		return "", errBadCredentials
	}
	if user.KeyRevoked {
		return "", errKeyRevoked
	}
	token = newToken()
	return token, errors.Join(
		tx.Exec(`DELETE FROM sessions WHERE active_at < ?`, tx.Now().Add(-draftGrace)),
		deleteExpiredInvitations(tx),
		ImportSession(tx, digest(token), account, tx.Now(), tx.Now()),
		clearFailures(tx, user.throttleKey()),
		recordEvent(tx, account, "account.signed_in", 0, ""),
	)
}

// Authenticate returns the session for a token, or nil if there is none. If active is true, it postpones the idle
// timeout of a session that has not expired.
func (s *Service) Authenticate(ctx context.Context, token string, active bool) (*authz.Session, error) {
	if err := s.applyRevocations(ctx, s.cfg.Directory.Host(ctx)); err != nil {
		return nil, err
	}
	session, err := store.Read(ctx, s.db, func(tx *store.Tx) (*authz.Session, error) { return loadSession(tx, token) })
	if err != nil || session == nil || !s.serves(session.Principal) {
		return nil, err
	}
	now := s.db.Now()
	if idleAt := now.Add(IdleTimeout); active && !session.Expired && idleAt.Sub(session.IdleAt) >= activityInterval {
		err := s.db.Update(ctx, func(tx *store.Tx) error {
			return tx.Exec(`UPDATE sessions SET active_at = ? WHERE token_hash = ?`, now, digest(token))
		})
		if err == nil {
			// A failed write is ignored, so that on a full disk the user can still read pages until the session
			// times out.
			session.IdleAt = idleAt
		}
	}
	return session, nil
}

func loadSession(tx *store.Tx, token string) (*authz.Session, error) {
	var account int64
	var started, active time.Time
	err := tx.Get(`SELECT account, started_at, active_at FROM sessions WHERE token_hash = ? AND active_at >= ?`,
		digest(token), tx.Now().Add(-draftGrace)).Scan(&account, &started, &active)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	user, err := loadUser(tx, account)
	if err == nil && user.Client != 0 {
		user, err = PortalUser(tx, account)
	}
	if err != nil {
		return nil, err
	}
	session := &authz.Session{
		Principal: user.Principal, Language: user.Language,
		IdleAt: active.Add(IdleTimeout), EndsAt: started.Add(MaxSession),
	}
	session.Expired = !tx.Now().Before(session.IdleAt) || !tx.Now().Before(session.EndsAt)
	return session, nil
}

// sessionUser returns the user of a live session. Every function that changes credentials calls it inside the
// transaction that makes the change. A request that began before an account was reset therefore cannot complete
// afterwards.
func sessionUser(tx *store.Tx, token string) (User, error) {
	session, err := loadSession(tx, token)
	if err != nil {
		return User{}, err
	}
	if session == nil || session.Expired {
		return User{}, errSignedOut
	}
	if err := session.Principal.Require(authz.OwnAccount); err != nil {
		return User{}, err
	}
	return loadUser(tx, session.Principal.Account)
}

// SignOut ends a session. An unknown token is not an error.
func (s *Service) SignOut(ctx context.Context, token string) error {
	return s.db.Update(ctx, func(tx *store.Tx) error {
		account, err := store.Value[int64](tx, `DELETE FROM sessions WHERE token_hash = ? RETURNING account`, digest(token))
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		return recordEvent(tx, account, "account.signed_out", 0, "")
	})
}

func endSessions(tx *store.Tx, account int64) error {
	return tx.Exec(`DELETE FROM sessions WHERE account = ?`, account)
}

func endOtherSessions(tx *store.Tx, account int64, token string) error {
	return tx.Exec(`DELETE FROM sessions WHERE account = ? AND token_hash <> ?`, account, digest(token))
}

// RevokeTokens ends all sessions, API tokens and secret links, and cancels unsent mail. This is needed after a
// restore, because the backup may contain tokens that have since been revoked and mail that has since been sent.
func RevokeTokens(tx *store.Tx) error {
	return tx.Exec(`DELETE FROM sessions; DELETE FROM invitations; DELETE FROM password_resets;
		DELETE FROM api_tokens; DELETE FROM calendar_feeds; DELETE FROM mails`)
}
