// Package backup copies a desk's database while the desk runs, and restores such a copy.
//
// A backup is a consistent snapshot, and is verified before success is reported. It stays encrypted and does not
// include the desk key, which the operator must store separately. A restore ends all sessions and invitations.
// Changes made after the snapshot are lost unless they are also recorded on the log. This includes erasures of
// customers and closures of accounts.
package backup
