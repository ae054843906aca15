// Package certs implements signed notes, their signing and verification keys, and pinned TLS identities.
//
// Its parsers accept only canonical encodings, so each note or key has exactly one byte representation. The package
// is independent of records, trees and clusters. It does not read files or the system clock, and it compiles to
// WebAssembly. Key files are handled by certs/keyfile, which verifiers need not link.
//
// The formats are C2SP signed-note and tlog-cosignature. The algorithms are Ed25519 (RFC 8032) and ML-DSA-44 (FIPS
// 204, with an empty context).
package certs
