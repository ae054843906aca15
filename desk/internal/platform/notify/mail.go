package notify

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	mailJob = "mail"

	// mailLifetime is how long delivery is attempted. After this time, any link in the mail has expired.
	mailLifetime = auth.InvitationLifetime
)

// Mail is a plain-text message to one recipient.
type Mail struct {
	Client     int64 // erasing this client cancels the mail; optional
	Account    int64 // closing or resetting this account cancels the mail; optional
	To         string
	Language   i18n.Language
	Subject    i18n.Message
	Paragraphs []i18n.Message

	notification int64  // deleting this notification cancels the mail
	unsubscribe  string // URL for one-click unsubscription
}

// storedMail is a translated Mail in the queue.
type storedMail struct {
	To          string `json:"to"`
	Subject     string `json:"subject"`
	Body        string `json:"body"`
	Unsubscribe string `json:"unsubscribe,omitempty"`
}

// CanMail reports whether an SMTP server is configured.
func (s *Service) CanMail() bool { return s.cfg.SMTP != nil }

// Send queues a mail for delivery after tx commits. It does nothing without an SMTP server or a recipient.
func (s *Service) Send(tx *store.Tx, m Mail) error {
	if !s.CanMail() || m.To == "" {
		return nil
	}
	printer := i18n.NewPrinter(m.Language, tx.Now().Location())
	content := storedMail{To: m.To, Subject: printer.Text(m.Subject), Unsubscribe: m.unsubscribe}
	for _, paragraph := range m.Paragraphs {
		content.Body += printer.Text(paragraph) + "\n\n"
	}
	id := rand.Text()
	err := tx.Exec(`INSERT INTO mails (id, customer, account, notification, created_at, content)
		VALUES (?, nullif(?, 0), ?, nullif(?, 0), ?, ?)`,
		id, m.Client, m.Account, m.notification, tx.Now(), store.JSON(&content))
	if err != nil {
		return err
	}
	return s.cfg.Jobs.Enqueue(tx, mailJob, id)
}

// deliver sends a queued mail and deletes it.
func (s *Service) deliver(ctx context.Context, id string) error {
	var content storedMail
	var queued time.Time
	var hasCustomer bool
	err := s.cfg.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT created_at, content, customer IS NOT NULL FROM mails WHERE id = ?`, id).
			Scan(&queued, store.JSON(&content), &hasCustomer)
	})
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil // the mail was cancelled after it was queued
	case err != nil:
		return err
	case !s.CanMail() || s.cfg.DB.Now().Sub(queued) > mailLifetime:
		s.cfg.Log.Warn("discarding a mail that could not be sent in time", "id", id)
	default:
		if err := s.cfg.SMTP.send(ctx, id, content); errors.Is(err, errUndeliverable) {
			s.cfg.Log.Warn("discarding a mail that cannot be delivered", "id", id, "err", err)
		} else if err != nil {
			return jobs.Unavailable(err)
		}
	}
	// Delete the mail even if the desk is shutting down, so that it is not sent again.
	return s.cfg.DB.Update(context.WithoutCancel(ctx), func(tx *store.Tx) error {
		if !hasCustomer {
			tx.Purge() // the recipient may have been erased
		}
		return tx.Exec(`DELETE FROM mails WHERE id = ?`, id)
	})
}
