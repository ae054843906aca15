package notify

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// settings holds one account's notification settings.
type settings struct {
	seen             int64  // ID of the latest notification that is marked as read
	muted            []Kind // kinds of notification that are not sent by mail
	unsubscribeToken string // empty until the settings are stored
}

func loadSettings(tx *store.Tx, account int64) (s settings, err error) {
	err = tx.Get(`SELECT seen, muted, unsubscribe_token FROM notification_settings WHERE account = ?`, account).
		Scan(&s.seen, store.JSON(&s.muted), &s.unsubscribeToken)
	if errors.Is(err, store.ErrNotFound) {
		err = nil
	}
	return s, err
}

func ensureSettings(tx *store.Tx, account int64) (settings, error) {
	err := tx.Exec(`INSERT INTO notification_settings (account, unsubscribe_token) VALUES (?, ?)
		ON CONFLICT (account) DO NOTHING`, account, rand.Text())
	if err != nil {
		return settings{}, err
	}
	return loadSettings(tx, account)
}

func (s *Service) updateSettings(ctx context.Context, by authz.Principal, change func(*store.Tx) error) error {
	if err := by.Require(authz.UsePortal); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if _, err := ensureSettings(tx, by.Account); err != nil {
			return err
		}
		return change(tx)
	})
}

// MarkRead marks the user's notifications as read, up to the given ID.
func (s *Service) MarkRead(ctx context.Context, by authz.Principal, upTo int64) error {
	return s.updateSettings(ctx, by, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE notification_settings
			SET seen = max(seen, (SELECT coalesce(max(id), 0) FROM notifications WHERE id <= ?)) WHERE account = ?`,
			upTo, by.Account)
	})
}

func allExcept(kinds []Kind) []Kind {
	return slices.DeleteFunc(slices.Clone(Kinds), func(kind Kind) bool { return slices.Contains(kinds, kind) })
}

// Subscriptions returns the kinds of notification that the user receives by mail.
func (s *Service) Subscriptions(ctx context.Context, by authz.Principal) ([]Kind, error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return nil, err
	}
	stored, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (settings, error) { return loadSettings(tx, by.Account) })
	return allExcept(stored.muted), err
}

// Subscribe sets the kinds of notification that the user receives by mail.
func (s *Service) Subscribe(ctx context.Context, by authz.Principal, kinds []Kind) error {
	return s.updateSettings(ctx, by, func(tx *store.Tx) error { return mute(tx, by.Account, allExcept(kinds)) })
}

// Unsubscribe stops all notifications by mail, including queued ones, for the account with the given token.
func (s *Service) Unsubscribe(ctx context.Context, token string) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		account, err := store.Value[int64](tx, `SELECT account FROM notification_settings WHERE unsubscribe_token = ?`, token)
		if err != nil {
			return err
		}
		return mute(tx, account, Kinds)
	})
}

func mute(tx *store.Tx, account int64, kinds []Kind) error {
	err := tx.Exec(`UPDATE notification_settings SET muted = ? WHERE account = ?`, store.JSON(&kinds), account)
	if err != nil || len(kinds) < len(Kinds) {
		return err
	}
	return tx.Exec(`DELETE FROM mails WHERE account = ? AND notification IS NOT NULL`, account)
}
