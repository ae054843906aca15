// Package reminders watches the histories of clients' vehicles. It uses package notify to report due services and
// inspections, recalls, worn parts, warnings and new readers. It also maintains the calendar feed, and ends a
// client's access after a sale.
//
// A history is evaluated whenever the read model sees it change, and on each day when a reminder changes state. It
// is also evaluated periodically, because reads and service plans do not appear in the change feed. Evaluation is
// idempotent. If a node returns an older history than the previous one, that response is ignored, but the next
// response is accepted. Only records that the desk's member may read can cause a reminder.
package reminders
