// Package keyring loads a node's private keys, and reloads them when they are rotated.
//
// A load succeeds only if the key files match the keys registered on the log; a failed load changes nothing.
// Previous signing keys stay available, because the checkpoint that covers a rotation needs both the old and the new
// signature. The operator is assumed to put the new key in a .next.key file before the governors register it.
package keyring
