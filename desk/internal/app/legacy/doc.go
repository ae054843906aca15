// Package legacy migrates the data directory of release d7973f3 to the SQLite database. That release stored its data
// in a bbolt file named desk.db, a "papers" directory and an outbox.
//
// The new database is built in a temporary file and then renamed to desk.db. The rename is the commit point. A crash
// or error before the rename leaves the old files untouched, and the migration is repeated at the next start. After
// the rename, the old directories are deleted, because data that is erased later would otherwise survive in them.
// The previous version cannot open the new database.
package legacy
