package helpdesk

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
)

// Export adds an owner's tickets to the download of personal data, and the messages that any user wrote.
func Export(e *privacy.Export) error {
	const messages = `SELECT ticket, subject, created_at, iif(by_staff, 'staff', 'client') AS author, body
		FROM ticket_messages m JOIN tickets t ON t.id = ticket`
	if !e.OwnsCustomer() {
		return e.AccountRows("ticket_messages", messages+` WHERE account = ? ORDER BY m.id`)
	}
	return errors.Join(
		e.CustomerRows("tickets", `SELECT id AS ticket, subject, priority, state FROM tickets WHERE customer = ? ORDER BY id`),
		e.CustomerRows("ticket_messages", messages+` WHERE m.customer = ? ORDER BY m.id`),
	)
}
