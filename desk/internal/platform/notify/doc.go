// Package notify informs portal users of changes, in the portal and by mail.
//
// A notification and its mails are stored in the same transaction as the change. Each notification has a topic, such
// as one repair order. A change in the topic's state produces exactly one notification, even if the change is
// reported several times. When a client loses access to a vehicle, the notifications and unsent mails about that
// vehicle are deleted.
//
// Mail is delivered at least once. If the desk crashes just after the server has accepted a message, it sends the
// message again with the same Message-ID. Only a status that blames the recipient ends the attempts early. A mail that
// was not delivered stays in a list for staff. A failure of the server or of the desk's account pauses all mail, and
// is reported to package outside. If no SMTP server is configured, notifications appear only in the portal.
package notify
