// Package backupdir writes and restores the backup directories of the desk and the website.
//
// A directory is built under a temporary name, synced and renamed, so it appears complete or not at all. Existing data
// is never overwritten. A manifest of SHA-256 hashes detects accidental damage; it is not signed, so it does not detect
// deliberate changes by someone who can write to the backup.
package backupdir
