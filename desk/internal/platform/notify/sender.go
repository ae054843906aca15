package notify

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/backoff"
)

const (
	pollInterval = time.Second

	// suspiciousRefusals is the number of consecutive refused mails that indicates a fault of the desk's account.
	suspiciousRefusals = 3
)

var (
	// serverPauses allows about 45 failed sign-ins a day, which is below the lock-out limits of mail providers.
	serverPauses = backoff.Policy{First: time.Minute, Max: 30 * time.Minute}
	mailPauses   = backoff.Policy{First: 2 * time.Minute, Max: 4 * time.Hour}
)

type queuedMail struct {
	id       string
	attempts int
	content  storedMail
}

func (s *Service) wake() {
	select {
	case s.wakeup <- struct{}{}:
	default:
	}
}

// Run tries the mail server, and then sends mail until ctx is cancelled.
func (s *Service) Run(ctx context.Context) {
	if !s.CanMail() {
		return
	}
	// The operator may have corrected the settings, so an earlier outage does not delay the trial.
	idle, err := false, s.Probe(ctx)
	for ; ctx.Err() == nil; idle, err = s.SendDue(ctx) {
		poll := time.After(pollInterval)
		if err != nil {
			s.cfg.Log.Warn("desk jobs are paused", "kind", "mail", "err", err)
			poll = time.After(time.Minute)
		} else if idle {
			poll = nil
		}
		select {
		case <-ctx.Done():
		case <-s.wakeup:
		case <-poll:
		}
	}
}

// SendDue sends the mail that is due, unless the server is to be left alone. It reports whether there is nothing to
// retry, and returns only database errors.
func (s *Service) SendDue(ctx context.Context) (idle bool, err error) {
	for {
		var outage outside.Outage
		var due []queuedMail
		var waiting bool
		err := s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
			if outage, err = outside.OutageOf(tx, outside.Mail); err != nil {
				return err
			}
			if waiting, err = store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM mails WHERE state = 'waiting')`); err != nil {
				return err
			}
			due, err = store.All(tx, scanQueuedMail, `SELECT id, attempts, content FROM mails
				WHERE state = 'waiting' AND run_at <= ?1 AND give_up_at > ?1 ORDER BY run_at, created_at LIMIT 1`, tx.Now())
			return err
		})
		switch {
		case err != nil || s.cfg.DB.Now().Before(outage.RetryAt):
			return false, err
		case len(due) > 0:
			err = s.deliver(ctx, due[0])
		case outage.Failures > 0 && !waiting:
			return false, s.Probe(ctx) // no mail will show whether the outage has ended
		default:
			return !waiting, nil
		}
		if err != nil {
			return false, err
		}
	}
}

func scanQueuedMail(row store.Row) (m queuedMail, err error) {
	err = row.Scan(&m.id, &m.attempts, store.JSON(&m.content))
	return m, err
}

// Probe signs in to the server without sending anything, and stores the outcome.
func (s *Service) Probe(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	failure := s.cfg.SMTP.probe(ctx)
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return s.reportServer(tx, failure) })
}

func (s *Service) reportServer(tx *store.Tx, failure error) error {
	if failure != nil {
		tx.AfterCommit(func() { s.cfg.Log.Warn("outside party is failing", "kind", "mail", "err", failure) })
	}
	tx.AfterCommit(s.wake) // a user's test message may begin or end an outage
	return outside.Report(tx, outside.Mail, serverPauses, failure)
}

// deliver makes one attempt to send a mail, and stores the outcome.
func (s *Service) deliver(ctx context.Context, m queuedMail) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	failure := s.cfg.SMTP.send(ctx, m.id, m.content)
	if failure != nil {
		return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return s.postpone(tx, m, failure) })
	}
	s.refusedInARow = 0
	// Delete the mail even if the desk is shutting down, so that it is not sent again.
	return s.cfg.DB.Update(context.WithoutCancel(ctx), func(tx *store.Tx) error {
		_, err := deleteMail(tx, m.id)
		return errors.Join(err, s.reportServer(tx, nil))
	})
}

// postpone stores a failed attempt. The caller holds mu.
func (s *Service) postpone(tx *store.Tx, m queuedMail, failure error) error {
	outage, err := outside.OutageOf(tx, outside.Mail)
	if err != nil {
		return err
	}
	refused := refusalOf(failure)
	state, pause := Waiting, mailPauses.Pause(m.attempts+1, failure)
	switch refused.blame {
	case recipientPermanently:
		state = Rejected
	case recipientTemporarily:
	case unclear:
		if m.attempts == 0 {
			s.refusedInARow++
		}
		if s.refusedInARow >= suspiciousRefusals || outage.Failures > 0 {
			err = s.reportServer(tx, failure)
		}
	case sender:
		// The mail only moves to the back of the queue, in case it caused the failure.
		pause, err = 0, s.reportServer(tx, failure)
	}
	return errors.Join(err, tx.Exec(`UPDATE mails SET state = ?, attempts = attempts + 1, run_at = ?, reply = ? WHERE id = ?`,
		state, tx.Now().Add(pause), refused.reply, m.id))
}
