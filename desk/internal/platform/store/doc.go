// Package store is the desk's database: one SQLite file, encrypted with a key derived from the member's desk key.
//
// When Update returns nil, the transaction has been synced to disk. Write transactions run one at a time, so they
// must not wait for the network. Read transactions run concurrently and see a snapshot. Transactions do not nest.
//
// The file and its write-ahead log are encrypted with AES-256 in XTS mode. XTS hides content but does not detect
// tampering, so secrets are also sealed with AES-GCM (Tx.Seal). Deleted rows are overwritten, and Tx.Purge removes
// their earlier versions from the write-ahead log. Purging does not affect backups or file system snapshots.
//
// Open applies the numbered files in the migrations directory and refuses a database written by a newer version. A
// released migration is never edited. Times are stored as Unix milliseconds, with 0 for the zero time.
package store
