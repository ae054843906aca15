// Package backup copies a desk's database while the desk runs, and restores such a copy.
//
// A backup is a consistent snapshot, checked before it is reported as written. It stays encrypted and does not include
// the desk key, which the operator must store separately. A restore ends all sessions and invitations. Changes made
// after the snapshot are lost, including erasures and closures, unless the log reflects them.
package backup
