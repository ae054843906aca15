// Package helpdesk provides help articles and support tickets for the portal's clients.
//
// Every portal user may read all articles. A ticket is visible only to staff and to the users of its client. A ticket
// that waits for staff always has a deadline, which further messages from the client never postpone. Submitting a
// form twice stores one message.
//
// Tickets and their files never reach the log, and are deleted when their customer is erased.
package helpdesk
