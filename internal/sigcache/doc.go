// Package sigcache verifies Ed25519 signatures with precomputed keys, because verification limits both a cluster's
// throughput and the speed of checking a proof file. Expanding a key on first use halves the cost. Frequently used keys
// also get a table of precomputed multiples, which halves the cost again.
//
// Both methods must accept exactly the same signatures as certs.VerifyEd25519 (cofactorless, S < L, canonical keys).
// FuzzSignatures compares both with that function, and must pass before a release. Never use the library's batch
// verifier, which applies different rules.
package sigcache
