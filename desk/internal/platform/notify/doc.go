// Package notify informs portal users of changes, in the portal and by mail.
//
// A notification and its mails are stored in the same transaction as the change. Each notification has a topic, such
// as one repair order. A change in the topic's state produces exactly one notification, even if the change is
// reported several times. When a client loses access to a vehicle, the notifications and unsent mails about that
// vehicle are deleted.
//
// Mail is delivered at least once. If the desk crashes just after the server has accepted a message, it sends the
// message again with the same Message-ID. If no SMTP server is configured, notifications appear only in the portal.
package notify
