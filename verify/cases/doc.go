// Package cases implements corrections, disputes, warranty claims, part orders, returns and recalls as table-driven
// state machines. Nodes call Apply before appending a record; audits and verifiers replay the same calls.
//
// The result depends only on the case, the record and the Facts at its position in the log. A rejected record
// changes nothing, and a decision never alters the original record. The package does no I/O and does not judge
// mileage.
package cases
