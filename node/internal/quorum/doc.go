// Package quorum evaluates trust policies from the point of view of the log's own nodes.
//
// The leader requests cosignatures only from nodes, so a policy that needs any other signature would stop the log.
// Check rejects such a policy when it is proposed or submitted. The state machine does not apply this check, so that
// existing ledgers replay unchanged. Check assumes that every registered node will be running; CheckChange finds out
// whether enough of them are.
package quorum
