// Package importplan decides what an import will do before any record is submitted.
//
// Build checks the rows of a file against each other and against the log, and returns a Plan with a status and a
// reason for each row. A dry run, a web preview and a real import all call Build. A Signer then signs exactly the
// new and suspicious entries of that plan, without reading the file again.
//
// Build writes no file and prints nothing. Its running time is linear in the number of rows, apart from sorting, and
// a plan takes roughly 100 bytes per row. A finished Plan is immutable and safe for concurrent use. A web
// application can hold the plan between preview and confirmation, or build it again and compare Plan.Digest.
//
// The package assumes that the node reports the member's records truthfully, and that the log does not change before
// the plan is submitted. Even if the log does change, stable record IDs prevent a row from being recorded twice.
package importplan
