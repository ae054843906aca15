// Package notify informs portal users of changes, in the portal and by mail.
//
// A notification and its mails are stored in the same transaction as the change. Each change of a topic's state
// yields one notification, however often the change is reported. When a client loses access to a vehicle, the
// notifications and unsent mails about that vehicle are deleted.
//
// Mail is delivered at least once. If the desk crashes just after the server has accepted a message, it sends the
// message again with the same Message-ID. Without an SMTP server no mail is queued, and everything else works.
package notify
