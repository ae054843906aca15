package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	// mailLifetime is how long delivery is attempted automatically.
	mailLifetime = 3 * 24 * time.Hour

	// listedFor is how long staff see a mail that is hopeless: its recipient rejected it, or it can no longer be sent.
	listedFor = 30 * 24 * time.Hour
)

// Mail is a plain-text message to one recipient.
type Mail struct {
	Client     int64 // erasing this client cancels the mail; optional
	Account    int64 // closing or resetting this account cancels the mail; optional
	Invitation int64 // revoking, replacing or using this invitation cancels the mail; optional
	To         string
	Language   i18n.Language
	Subject    i18n.Message
	Paragraphs []i18n.Message
	ValidFor   time.Duration // lifetime of a link in the mail, after which the mail is not sent; optional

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
	if m.Client == 0 {
		m.ValidFor = cmp.Or(m.ValidFor, mailLifetime) // no erasure would remove the address, so it must not be retained
	}
	giveUpAt, uselessAt := tx.Now().Add(min(mailLifetime, cmp.Or(m.ValidFor, mailLifetime))), int64(0)
	if m.ValidFor > 0 {
		uselessAt = tx.Now().Add(m.ValidFor).UnixMilli()
	}
	tx.AfterCommit(s.wake)
	return tx.Exec(`INSERT INTO mails (id, customer, account, notification, invitation, created_at, content, give_up_at, useless_at)
		VALUES (?, nullif(?, 0), ?, nullif(?, 0), nullif(?, 0), ?, ?, ?, nullif(?, 0))`,
		rand.Text(), m.Client, m.Account, m.notification, m.Invitation, tx.Now(), store.JSON(&content), giveUpAt, uselessAt)
}

// Delivering reports whether a mail that is queued now is likely to be sent promptly.
func (s *Service) Delivering(tx *store.Tx) (bool, error) {
	outage, err := outside.OutageOf(tx, outside.Mail)
	return s.CanMail() && outage.Failures == 0, err
}

// deleteMail deletes a mail, and reports whether it existed.
func deleteMail(tx *store.Tx, id string) (bool, error) {
	anonymous, err := store.All(tx, store.Column[bool], `DELETE FROM mails WHERE id = ? RETURNING customer IS NULL`, id)
	if slices.Contains(anonymous, true) {
		tx.Purge() // the recipient may have been erased
	}
	return len(anonymous) > 0, err
}

// Expire ends the automatic attempts for old mail, and removes the data that is no longer needed.
func (s *Service) Expire(ctx context.Context) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		// Without a client, only the subject remains, which names nobody.
		blanked, err := tx.ExecCount(`UPDATE mails SET content = json_object('subject', content ->> 'subject')
			WHERE customer IS NULL AND useless_at <= ? AND content ->> 'to' IS NOT NULL`, tx.Now())
		if blanked > 0 {
			tx.Purge()
		}
		return errors.Join(err,
			tx.Exec(`UPDATE mails SET state = 'expired' WHERE state = 'waiting' AND give_up_at <= ?`, tx.Now()),
			tx.Exec(`DELETE FROM mails WHERE give_up_at <= ? AND (state = 'rejected' OR useless_at IS NOT NULL)`,
				tx.Now().Add(-listedFor)))
	})
}
