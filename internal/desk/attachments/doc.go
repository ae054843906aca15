// Package attachments stores the off-log content of the desk's records: files, letters and amounts.
//
// A record carries only a salted digest of each item. The content is stored in the desk's database, in the same
// transaction as the record, and uploaded to the nodes once the log has accepted the record. The desk then deletes its
// copy of a file. It retains amounts, in one table, until the log reports their erasure.
//
// Content fetched from a node is verified against the record's digest. This package does not authorise: the calling
// service decides which user may see which item.
package attachments
