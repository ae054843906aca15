// Package reminders watches the histories of clients' vehicles. It reports services, inspections, recalls, wear,
// warnings and new readers through package notify, maintains the calendar feed, and ends access after a sale.
//
// A history is evaluated whenever the read model sees it change, on the day on which a reminder changes state, and
// periodically, because reads and service plans do not appear in the change feed. Evaluating it again changes nothing.
// A history older than the last one is skipped once. Only records that the host may read can cause a reminder.
package reminders
