// Package notify informs portal users of changes, in the portal and by mail.
//
// A notification and its mails are stored in the transaction that makes the change. Each change of a topic's state
// yields one notification, however often it is reported. Notifications about a vehicle, and their unsent mails, are
// deleted when the vehicle leaves the client.
//
// Mail is delivered at least once: a crash just after the server has accepted a message repeats it with the same
// Message-ID. Without an SMTP server no mail is queued, and everything else works.
package notify
