// Package auth manages the desk's accounts, their record keys, invitations, credentials and sessions.
//
// There are three ways to sign in: a passkey with user verification, a password with a one-time code, or an OpenID
// Connect provider. Passwords follow NIST SP 800-63B: they are normalised, checked against a blocklist and hashed
// with Argon2id, and consecutive failures are throttled and capped. Session tokens and invitation codes are stored
// only as hashes; record keys and one-time code secrets are encrypted.
//
// Resetting or closing an account atomically deletes its sessions, its credentials and all invitations issued to it
// or by it. The desk's database may have been restored from an old backup, so the log is authoritative on two
// points. An account cannot sign in if the log has revoked its record key, and an account number that appears on the
// log is never assigned again.
//
// The package assumes that the clock is accurate to about 30 seconds and that an OpenID Connect provider enforces
// its own second factor. While no node is reachable, the last known state of each key applies.
package auth
