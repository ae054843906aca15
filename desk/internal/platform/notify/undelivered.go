package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// ManageMail lets a user see undelivered mail, send it again and test the mail server.
var ManageMail = authz.Permit("mail.manage", authz.Administrator, authz.Reception)

// State is the state of a mail that has not been delivered. Its values are stored.
type State string

// The states.
const (
	Waiting  State = "waiting"  // the desk will try again
	Rejected State = "rejected" // the server blamed the recipient
	Expired  State = "expired"  // the desk has stopped trying
)

var (
	errNoServer = i18n.NewError("field", i18n.M("mail.off"))
	errTooLate  = i18n.NewError("field", i18n.M("mail.too_late"))

	errInvitationRejected = i18n.NewError("field", i18n.M("mail.invitation.rejected"))
)

// Undelivered describes a mail for staff. It omits the body, which may contain a link to the recipient's account.
type Undelivered struct {
	ID          string
	Client      int64  // 0 if the recipient is not a client
	To          string // empty if the address is no longer stored
	Subject     string
	Queued      time.Time
	State       State
	NextAttempt time.Time // zero unless the mail is waiting for a later attempt
	Reply       string    // status codes of the latest refusal, if any
	TooLate     bool      // the mail can no longer be sent
	Invitation  bool      // the mail holds an invitation's secret, so its address never changes
}

// NeedsNewInvitation reports whether the mail is an invitation whose address was rejected.
func (m Undelivered) NeedsNewInvitation() bool { return m.Invitation && m.State == Rejected }

// Outbox is a page of undelivered mail, newest first.
type Outbox struct {
	store.Page[Undelivered]
	Outage outside.Outage
}

// Outbox returns the mail that has not been delivered.
func (s *Service) Outbox(ctx context.Context, by authz.Principal, after string) (Outbox, error) {
	if err := by.Require(ManageMail); err != nil {
		return Outbox{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (outbox Outbox, err error) {
		if outbox.Outage, err = outside.OutageOf(tx, outside.Mail); err != nil {
			return outbox, err
		}
		scan := func(row store.Row) (m Undelivered, err error) {
			var content storedMail
			var uselessAt time.Time
			err = row.Scan(&m.ID, &m.Client, store.JSON(&content), &m.Queued, &m.State, &m.NextAttempt, &m.Reply, &uselessAt,
				&m.Invitation)
			m.To, m.Subject, m.TooLate = content.To, content.Subject, !uselessAt.IsZero() && !uselessAt.After(tx.Now())
			if m.NextAttempt.Before(outbox.Outage.RetryAt) {
				m.NextAttempt = outbox.Outage.RetryAt
			}
			if m.State != Waiting || !m.NextAttempt.After(tx.Now()) {
				m.NextAttempt = time.Time{}
			}
			return m, err
		}
		outbox.Page, err = store.List(tx, scan, store.Query{
			Select: "id, coalesce(customer, 0), content, created_at, state, run_at, reply, useless_at, invitation IS NOT NULL",
			From:   "mails", Where: "true", Key: []string{"created_at", "id"}, Descending: true, After: after,
		})
		return outbox, err
	})
}

// Counts holds the number of undelivered mails in each state.
type Counts struct{ Waiting, Rejected, Expired int }

// Abandoned returns the number of mails that will not be sent unless a user intervenes.
func (c Counts) Abandoned() int { return c.Rejected + c.Expired }

// Count counts the undelivered mail.
func Count(tx *store.Tx) (c Counts, err error) {
	err = tx.Get(`SELECT count(*) FILTER (WHERE state = 'waiting'), count(*) FILTER (WHERE state = 'rejected'),
		count(*) FILTER (WHERE state = 'expired') FROM mails`).Scan(&c.Waiting, &c.Rejected, &c.Expired)
	return c, err
}

// Summary returns the amount of undelivered mail, and the server's outage if there is one.
func (s *Service) Summary(ctx context.Context, by authz.Principal) (counts Counts, outage outside.Outage, err error) {
	if err := by.Require(ManageMail); err != nil {
		return counts, outage, err
	}
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		if counts, err = Count(tx); err == nil {
			outage, err = outside.OutageOf(tx, outside.Mail)
		}
		return err
	})
	return counts, outage, err
}

// Resend makes a mail due immediately, and renews its three days. An empty ID selects every mail that its recipient
// has not rejected. A user's mail goes to the account's current address, but an invitation only to the address
// that was chosen for it.
func (s *Service) Resend(ctx context.Context, by authz.Principal, id string) error {
	return s.manage(ctx, by, "mail.resent", func(tx *store.Tx) error {
		if !s.CanMail() {
			return errNoServer
		}
		rejectedInvitation, err := store.Value[bool](tx,
			`SELECT EXISTS (SELECT 1 FROM mails WHERE id = ? AND state = 'rejected' AND invitation IS NOT NULL)`, id)
		if err != nil || rejectedInvitation {
			return cmp.Or(err, error(errInvitationRejected))
		}
		changed, err := tx.ExecCount(`UPDATE mails SET state = 'waiting', attempts = 0, run_at = 0,
				give_up_at = min(?3, coalesce(useless_at, ?3)),
				content = json_set(content, '$.to', coalesce((SELECT email FROM accounts WHERE id = account), content ->> 'to'))
			WHERE (id = ?1 OR ?1 = '' AND state <> 'rejected') AND (useless_at IS NULL OR useless_at > ?2)`,
			id, tx.Now(), tx.Now().Add(mailLifetime))
		if err == nil && changed == 0 && id != "" {
			return errTooLate
		}
		tx.AfterCommit(s.wake)
		return errors.Join(err, outside.Resume(tx, outside.Mail))
	})
}

// Discard deletes an undelivered mail.
func (s *Service) Discard(ctx context.Context, by authz.Principal, id string) error {
	return s.manage(ctx, by, "mail.discarded", func(tx *store.Tx) error {
		found, err := deleteMail(tx, id)
		if err == nil && !found {
			return errTooLate
		}
		return err
	})
}

func (s *Service) manage(ctx context.Context, by authz.Principal, action string, change func(*store.Tx) error) error {
	if err := by.Require(ManageMail); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if err := change(tx); err != nil {
			return err
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: action})
	})
}

// SendTest sends a message to the user's own address, bypassing the queue. A success ends an outage.
func (s *Service) SendTest(ctx context.Context, by authz.Principal, language i18n.Language) error {
	if err := by.Require(ManageMail); err != nil {
		return err
	}
	if !s.CanMail() {
		return errNoServer
	}
	to, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (string, error) {
		return store.Value[string](tx, `SELECT email FROM accounts WHERE id = ?`, by.Account)
	})
	if err != nil {
		return err
	}
	printer := i18n.NewPrinter(language, time.UTC)
	s.mu.Lock()
	defer s.mu.Unlock()
	failure := s.cfg.SMTP.send(ctx, rand.Text(), storedMail{
		To: to, Subject: printer.Text(i18n.M("mail.test.subject")), Body: printer.Text(i18n.M("mail.test.body")),
	})
	if failure == nil || refusalOf(failure).blame == sender {
		err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return s.reportServer(tx, failure) })
	}
	if err == nil && failure != nil {
		return i18n.NewError("field", i18n.M("mail.test.failed", "detail", failure.Error()))
	}
	return err
}
