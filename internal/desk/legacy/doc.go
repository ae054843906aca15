// Package legacy migrates the data directory of release d7973f3, which consisted of a bbolt desk.db, a papers
// directory and an outbox, to the SQLite database.
//
// The new database is built in a temporary file and renamed over desk.db, which is the commit point. A crash or error
// before the rename leaves the old files untouched, and the next start begins again. After the rename the old
// directories are deleted, because erasures could not reach their contents. The previous version cannot open the
// result.
package legacy
