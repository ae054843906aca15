// Package imports previews and imports files of readings and work orders, with the planner of `milepost import`.
//
// An export may contain customers' details, so the file is never stored. Each user's latest plan is held in memory
// for half an hour. Confirming it signs exactly the rows that it showed as new or suspicious, in one transaction.
// Rows have the same record IDs as on the command line, so the log accepts each row only once.
package imports
