// Package imports previews and imports files of readings and work orders, using the same planner as `milepost
// import`.
//
// An uploaded file may contain customers' details, so it is never stored. Each user's latest import plan is held in
// memory for half an hour. When the user confirms the plan, the desk signs exactly the rows that the preview marked
// as new or suspicious. It signs them all in one transaction. Rows have the same record IDs as on the command line,
// so the log accepts each row only once.
package imports
