// Package receipts anchors the desk's audit events on the log, and issues receipts for them.
//
// Every audit event becomes a salted leaf. The leaves since the previous anchor form one Merkle tree, and the log
// receives only a salted commitment to its size and root. A batch is stored before its anchor is signed, and counts
// as anchored only once a verified proof file shows it. Crashes and outages therefore delay a receipt but never lose
// it. Anchors bypass package submit, because their sequence number depends on the state of the log.
//
// Erasing a customer deletes the content and salt of that customer's leaves. The hashes remain, so other receipts
// still verify. The package assumes one desk per member: an unknown anchor means that the database was restored.
package receipts
