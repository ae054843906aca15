package helpdesk

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// These limits apply to the messages that one client sends in 24 hours. They are needed because the portal may be
// exposed to the internet.
const (
	dailyMessages  = 200
	dailyFileBytes = 128 << 20
)

// Post is a message to be added to a ticket.
type Post struct {
	FormID   string
	Ticket   int64  // ticket ID, or 0 to open a new ticket (clients only)
	Subject  string // used only for a new ticket
	Entry    Entry  // likewise
	Priority Priority
	Body     string
	Files    []form.Upload
	Close    bool
}

func (p Post) validate() error {
	if !drafts.ValidID(p.FormID) {
		return drafts.ErrInvalidForm
	}
	errs := form.Errors{}
	if p.Ticket == 0 {
		checkText(errs, "subject", p.Subject, maxTitle)
	}
	checkText(errs, "body", p.Body, form.MaxTextArea)
	if !slices.Contains(Priorities, p.Priority) {
		errs["priority"] = i18n.M("form.required")
	}
	return errs.Err()
}

func (p Post) fingerprint(by authz.Principal) string {
	hash := sha256.New()
	fmt.Fprintf(hash, "%d %d %q %q %q %t", by.Account, p.Ticket, p.Subject, p.Priority, p.Body, p.Close)
	for _, file := range p.Files {
		hash.Write(file.Data)
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// Post adds a message and returns its ticket. Reusing a form ID for another message fails with store.ErrConflict.
func (s *Service) Post(ctx context.Context, by authz.Principal, post Post) (ticket Ticket, err error) {
	if !mayAccess(by, by.Client) || post.Ticket == 0 && by.Client == 0 {
		return Ticket{}, authz.ErrForbidden
	}
	if post.Ticket != 0 {
		_, err := store.Read(ctx, s.DB, func(tx *store.Tx) (Ticket, error) { return loadTicket(tx, by, post.Ticket) })
		if err != nil {
			return Ticket{}, err
		}
	}
	if err := post.validate(); err != nil {
		return Ticket{}, err
	}
	due, fingerprint := post.Priority.deadline(s.DB.Now(), s.WorkingDays(ctx)), post.fingerprint(by)
	err = s.DB.Update(ctx, func(tx *store.Tx) error {
		id, repeated := post.Ticket, false
		err := tx.Get(`SELECT ticket, fingerprint = ? FROM ticket_messages WHERE form_id = ?`, fingerprint, post.FormID).
			Scan(&id, &repeated)
		switch {
		case err == nil && !repeated:
			return store.ErrConflict
		case err != nil && !errors.Is(err, store.ErrNotFound):
			return err
		case id == 0:
			id, err = store.Value[int64](tx, `INSERT INTO tickets (customer, subject, priority, state, due_at, vin, leaf)
				VALUES (?, ?, ?, ?, ?, ?, ?) RETURNING id`,
				by.Client, post.Subject, post.Priority, Open, due, post.Entry.VIN, post.Entry.Leaf)
			if err != nil {
				return err
			}
		}
		if ticket, err = loadTicket(tx, by, id); err != nil || repeated {
			return err
		}
		if err := addMessage(tx, by, ticket, post, fingerprint); err != nil {
			return err
		}
		return s.advance(tx, by, &ticket, post, due)
	})
	return ticket, err
}

func addMessage(tx *store.Tx, by authz.Principal, ticket Ticket, post Post, fingerprint string) error {
	size := 0
	for _, file := range post.Files {
		size += len(file.Data)
		owner := attachments.Attachment{FormID: filePrefix + post.FormID, Account: by.Account}
		_, err := attachments.Add(tx, owner, file.Data)
		if refused, ok := errors.AsType[*i18n.Error](err); ok {
			return form.Errors{file.Field: refused.Message}
		}
		if err != nil {
			return err
		}
	}
	exceeded, err := store.Value[bool](tx, `SELECT count(*) >= ? OR total(file_bytes) > ? FROM ticket_messages
		WHERE customer = ? AND created_at > ? AND NOT by_staff`,
		dailyMessages, dailyFileBytes-size, by.Client, tx.Now().Add(-24*time.Hour))
	if err != nil {
		return err
	}
	if exceeded {
		return form.Errors{"": i18n.M("ticket.daily_limit")}
	}
	return tx.Exec(`INSERT INTO ticket_messages
		(form_id, fingerprint, ticket, customer, account, by_staff, created_at, file_bytes, body)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		post.FormID, fingerprint, ticket.ID, ticket.Customer, by.Account, by.Client == 0, tx.Now(), size, post.Body)
}

// advance updates a ticket's state and deadline after a message.
func (s *Service) advance(tx *store.Tx, by authz.Principal, ticket *Ticket, post Post, due time.Time) error {
	ticket.Priority = post.Priority
	switch {
	case post.Close:
		ticket.State, ticket.Due = Closed, time.Time{}
	case by.Client == 0:
		ticket.State, ticket.Due = Answered, time.Time{}
	case ticket.State != Open || due.Before(ticket.Due):
		ticket.State, ticket.Due = Open, due
	}
	subject := fmt.Sprintf("ticket/%d", ticket.ID)
	err := errors.Join(
		tx.Exec(`UPDATE tickets SET priority = ?, state = ?, due_at = ? WHERE id = ?`,
			ticket.Priority, ticket.State, ticket.Due, ticket.ID),
		audit.Record(tx, audit.Event{Account: by.Account, Action: "ticket.posted", Subject: subject}),
	)
	if err != nil || by.Client != 0 {
		return err
	}
	return s.Notify(tx, notify.Event{
		Client: ticket.Customer, Kind: notify.Business, Topic: subject, State: post.FormID,
		Message: i18n.M("ticket.replied", "subject", ticket.Subject), Path: ticket.Path(),
	})
}
