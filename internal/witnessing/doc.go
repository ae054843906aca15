// Package witnessing defines the comments with which a trust policy tells nodes and monitors how to use its outside
// witnesses; see docs/reference/format.md, section 14.1.
//
// Verifiers ignore these lines. In particular, a signature by the submission key never makes a checkpoint valid. The
// package only encodes and parses.
package witnessing
