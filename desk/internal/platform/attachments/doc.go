// Package attachments stores the off-log content of the desk's records: files, letters and amounts.
//
// A record contains only a salted digest of each item. The content is stored in the desk's database, in the same
// transaction as the record. Once the log has accepted the record, the content is uploaded to the nodes and the desk
// deletes its copy of each file. Amounts remain in the database until the log reports that they have been erased.
//
// Content fetched from a node is verified against the record's digest. This package checks no permissions: the
// calling service decides which user may see which item.
package attachments
