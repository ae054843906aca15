// Package stamp defines how RFC 3161 timestamps appear in trust policies and proof files; see docs/reference/format.md,
// section 14.
//
// Both forms are ignored by verifiers that do not know them: an authority is a comment in the policy, and a timestamp
// is a signature line of an unknown key. The package only encodes and parses. It verifies nothing and does no I/O.
package stamp
