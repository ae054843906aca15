// Package witnesstest runs a witness on loopback that is as strict as a public one: it knows only the keys that it was
// given, verifies consistency proofs, limits the rate of requests and publishes its latest checkpoint.
package witnesstest
