// Package logclient connects the desk to the log through whichever node is available.
//
// A request goes to the node that responded last, initially the member's own, and then to each other node in turn.
// Requests must therefore be safe to repeat. Submitting the same signed bytes twice always is.
//
// Nodes are authenticated by their pinned TLS keys, but their responses are not proofs. Callers that need evidence
// fetch a proof file and verify it against Client.Policy.
package logclient
