// Package rfc3161 encodes timestamp requests and verifies timestamp tokens (RFC 3161 and RFC 5816).
//
// It does no I/O and reads no clock, so offline verifiers can link it. A token is accepted only if it covers the given
// message and its signer's certificate leads to the given trust anchor, at the time that the token states. Revocation
// is not checked. Tokens must be DER, must include the signer's certificate, and must be signed with RSA or ECDSA over
// SHA-256, SHA-384 or SHA-512.
package rfc3161
