// Package imports previews and imports files of readings and work orders, using the same planner as `milepost
// import`.
//
// An uploaded file may contain customers' details, so it is never stored. Each user's latest plan is held in memory
// for half an hour. Confirming a plan signs, in one transaction, exactly the rows previewed as new or suspicious.
// Rows have the same record IDs as on the command line, so the log accepts each row only once.
package imports
