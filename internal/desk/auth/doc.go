// Package auth manages the desk's accounts, their record keys, invitations, credentials and sessions.
//
// A user signs in with a passkey that verifies the user, with a password and a one-time code, or through an OpenID
// Connect provider. Passwords follow NIST SP 800-63B: they are normalised, checked against a blocklist and hashed with
// Argon2id, and consecutive failures are throttled and capped. Session tokens and invitation codes are stored only as
// hashes; record keys and one-time code secrets are sealed.
//
// Resetting or closing an account deletes its sessions, its credentials and the invitations for and from it in one
// transaction. The log outlives any backup of the desk, so it has the last word on two points: an account whose record
// key is revoked cannot sign in, and an account number that the log has seen is not assigned again.
//
// The package assumes a clock that is accurate to about 30 seconds, and that an OpenID Connect provider enforces its
// own second factor. While no node is reachable, the last known state of each key applies.
package auth
