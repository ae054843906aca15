// Package reminders watches the histories of clients' vehicles. It reports services, inspections, recalls, wear,
// warnings and new readers through package notify, maintains the calendar feed, and ends access after a sale.
//
// A history is evaluated whenever the read model sees it change, and on each day when a reminder changes state. It
// is also evaluated periodically, because reads and service plans do not appear in the change feed. Evaluation is
// idempotent. If a node returns an older history than last time, that response is skipped and the next is accepted.
// Only records that the host may read can cause a reminder.
package reminders
