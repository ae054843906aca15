// Package work is the content of a repair order: its jobs with their labour and parts, what they cost, and what the
// customer has decided about each.
//
// Values are stored as they were typed, so that a draft can be incomplete. Sheet.Priced is the only place that turns
// them into amounts. A price or rate that is missing is never treated as zero: the job is marked as incomplete, and
// Sheet.Missing names the field. The package does no I/O and checks no permissions.
package work
