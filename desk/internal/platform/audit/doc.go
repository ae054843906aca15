// Package audit records the actions of the desk's users.
//
// An event is written in the transaction of the change that it describes, so no change is missing from the trail.
// Events refer to accounts, customers and vehicles by ID. They contain no personal data and survive its erasure.
// The trail is not tamper-evident: anyone with the database and the desk key can rewrite it.
package audit
