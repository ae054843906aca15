package helpdesk

import (
	"context"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/verify/cases"
)

// Priority determines how soon staff must reply. Its values are stored.
type Priority string

// The priorities.
const (
	Normal Priority = "normal"
	High   Priority = "high"
	Urgent Priority = "urgent"
)

// Priorities lists every priority.
var Priorities = []Priority{Normal, High, Urgent}

// Label returns the priority's name with its response time.
func (p Priority) Label() i18n.Message { return i18n.M("ticket.priority." + string(p)) }

func (p Priority) deadline(from time.Time, calendar *cases.Calendar) time.Time {
	switch p {
	case Urgent:
		return from.Add(4 * time.Hour)
	case High:
		return time.UnixMilli(calendar.Due(from.UnixMilli(), 1, true))
	}
	return time.UnixMilli(calendar.Due(from.UnixMilli(), 3, true))
}

// State is the stage of a ticket. Its values are stored.
type State string

// The states.
const (
	Open     State = "open" // waiting for staff
	Answered State = "answered"
	Closed   State = "closed"
)

// Ticket is a client's request for help.
type Ticket struct {
	ID           int64
	Customer     int64
	CustomerName string
	Subject      string
	Priority     Priority
	State        State
	Due          time.Time // deadline for the staff's reply; zero unless the ticket is open
	Entry        Entry
}

// Entry identifies the entry of a vehicle's history that a ticket concerns. It is zero for other tickets.
type Entry struct{ VIN, Leaf string }

// Path returns the URL path of the ticket's page, on the staff site and the portal.
func (t Ticket) Path() string { return fmt.Sprintf("/tickets/%d", t.ID) }

// Overdue reports whether staff have missed the deadline.
func (t Ticket) Overdue(now time.Time) bool { return t.State == Open && now.After(t.Due) }

const ticketColumns = `id, customer, (SELECT name FROM customers WHERE customers.id = tickets.customer),
	subject, priority, state, due_at, vin, leaf`

func scanTicket(row store.Row) (t Ticket, err error) {
	err = row.Scan(&t.ID, &t.Customer, &t.CustomerName, &t.Subject, &t.Priority, &t.State, &t.Due,
		&t.Entry.VIN, &t.Entry.Leaf)
	return t, err
}

func loadTicket(tx *store.Tx, by authz.Principal, id int64) (Ticket, error) {
	ticket, err := store.One(tx, scanTicket, `SELECT `+ticketColumns+` FROM tickets WHERE id = ?`, id)
	if err == nil && !mayAccess(by, ticket.Customer) {
		return Ticket{}, store.ErrNotFound
	}
	return ticket, err
}

// Tickets returns a page of the user's tickets, newest first. If onlyOpen is set, it returns only open tickets,
// sorted by deadline.
func (s *Service) Tickets(
	ctx context.Context, by authz.Principal, onlyOpen bool, sort store.Sort, after string,
) (store.Page[Ticket], error) {
	if !mayAccess(by, by.Client) {
		return store.Page[Ticket]{}, authz.ErrForbidden
	}
	query := store.Query{
		Select: ticketColumns, From: "tickets", Where: "true", Key: []string{"id"}, Descending: true, After: after,
	}
	if onlyOpen {
		query.Where, query.Key, query.Descending = "state = 'open'", []string{"due_at", "id"}, false
	}
	if by.Client != 0 {
		query.Where, query.Args = query.Where+" AND customer = ?", []any{by.Client}
	}
	query = query.Sorted(sort, sortOrders)
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Ticket], error) {
		return store.List(tx, scanTicket, query)
	})
}

// sortOrders has the SQL expression of each sortable column. Each expression has an index.
var sortOrders = map[string]string{
	"subject":  "subject COLLATE NOCASE",
	"priority": fmt.Sprintf("instr('%v', priority)", Priorities),
	"state":    "format('%s %020d', state, due_at)",
}

// Message is one contribution to a ticket.
type Message struct {
	At      time.Time
	Author  string // empty if the account is closed
	ByStaff bool
	Body    string
	Files   []attachments.Attachment

	formID string
}

// Thread is a ticket with a page of its messages, newest first.
type Thread struct {
	Ticket
	Messages store.Page[Message]
}

func scanMessage(row store.Row) (m Message, err error) {
	err = row.Scan(&m.formID, &m.At, &m.Author, &m.ByStaff, &m.Body)
	return m, err
}

// filePrefix is prepended to the form ID of ticket attachments, to separate them from attachments of signed records.
const filePrefix = "ticket/"

// Thread returns a ticket, or store.ErrNotFound if the user may not see it.
func (s *Service) Thread(ctx context.Context, by authz.Principal, id int64, after string) (Thread, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) (thread Thread, err error) {
		if thread.Ticket, err = loadTicket(tx, by, id); err != nil {
			return thread, err
		}
		thread.Messages, err = store.List(tx, scanMessage, store.Query{
			Select: "m.form_id, m.created_at, coalesce(a.name, ''), by_staff, body",
			From:   "ticket_messages m LEFT JOIN accounts a ON a.id = m.account",
			Where:  "ticket = ?", Args: []any{id}, Key: []string{"m.id"}, Descending: true, After: after,
		})
		for i, message := range thread.Messages.Items {
			if thread.Messages.Items[i].Files, err = attachments.List(tx, filePrefix+message.formID); err != nil {
				break
			}
		}
		return thread, err
	})
}

// File returns one of a ticket's files.
func (s *Service) File(
	ctx context.Context, by authz.Principal, ticket int64, id string,
) (mediaType string, content []byte, err error) {
	file, err := store.Read(ctx, s.DB, func(tx *store.Tx) (attachments.Attachment, error) {
		if _, err := loadTicket(tx, by, ticket); err != nil {
			return attachments.Attachment{}, err
		}
		formID, err := store.Value[string](tx, `SELECT a.form_id FROM attachments a, ticket_messages m
			WHERE a.id = ? AND m.ticket = ? AND a.form_id = ? || m.form_id`, id, ticket, filePrefix)
		if err != nil {
			return attachments.Attachment{}, err
		}
		return attachments.Get(tx, formID, id)
	})
	if err != nil {
		return "", nil, err
	}
	content, err = s.Attachments.Content(ctx, file)
	return file.MediaType, content, err
}
