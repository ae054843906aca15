// Package members implements the commands for governors and administrators: `member`, `key`, `policy` and `outside`.
//
// A decision travels as a proposal file, so that each governor can sign on a separate machine. Drafts are checked
// against the current state of the log, but the nodes decide whether to accept them.
package members
