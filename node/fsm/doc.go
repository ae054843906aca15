// Package fsm is the replicated state machine, which applies ledger entries to the tree.
//
// It is deterministic: the same entries produce the same tree on every node. It assumes that entries are committed
// and arrive in order, but not that the leader validated them. Any change to which records it accepts needs a new
// feature level.
package fsm
