// Package api implements a node's HTTP API: authentication, rate limits, read checks, submissions, documents, the
// change feed and the OpenAPI description. It reaches the rest of the node through the Node interface.
//
// Records are served from the latest checkpoint that a quorum has cosigned. Reads are recorded before the response is
// sent: on the log if the read used a grant, and otherwise on the node's disk. A submission is acknowledged only once a
// cosigned checkpoint covers it.
//
// The state machine has the final say on records. Read checks and the rules in admission.go are enforced only here,
// so they assume that the node is honest.
package api
