// Package verify verifies proof files offline: checkpoints against a trust policy, seals, history proofs, and the
// authority of each record's signer.
//
// Verify accepts a file only if it contains every record of its subject up to a cosigned checkpoint, unchanged and
// in order. It gives each record a verdict. It assumes that the caller's policy is authentic and that any two
// quorums share an honest cosigner. It does not prove that a reading was true.
//
// The package uses no files, network, clock or database, and compiles to WebAssembly. Nodes and audits use the same
// Authority as verifiers, so they cannot disagree. docs/reference/format.md is the specification.
package verify
