// Package receipts anchors the desk's audit events on the log, and issues receipts for them.
//
// Every audit event becomes a salted leaf. The new leaves are collected into a batch, which forms one Merkle tree.
// The log receives only an anchor, which is a record with a salted commitment to the tree's size and root. A batch
// is stored before its anchor is signed. It counts as anchored only once a verified proof file contains the anchor.
// Crashes and outages can therefore delay a receipt, but cannot lose it. Anchors bypass package submit, because
// their sequence number depends on the state of the log.
//
// Erasing a customer deletes the content and salt of that customer's leaves. The hashes remain, so other receipts
// still verify. The package assumes that each member runs one desk. If the log has an anchor that the database
// lacks, the package concludes that the database was restored from a backup.
package receipts
