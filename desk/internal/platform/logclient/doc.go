// Package logclient connects the desk to the log through whichever node is available.
//
// A request goes first to the node that responded most recently, and then to each other node in turn. The member's
// own node is preferred initially. Because of this failover, requests must be safe to repeat. It is always safe to
// submit the same signed bytes twice.
//
// Nodes are authenticated by their pinned TLS keys, but their responses are not proofs. Callers that need evidence
// fetch a proof file and verify it against Client.Policy.
package logclient
