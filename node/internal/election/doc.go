// Package election prevents a node that may have been restored from stale data from taking part in Raft elections.
//
// After every start, the Guard queries the other nodes' progress. This is called a survey. Until enough nodes have
// responded, this node follows a leader but neither votes nor campaigns. Afterwards it votes only for candidates
// that hold every acknowledged entry, and never in a term in which it may already have voted. Package setback
// defines the rules and their assumptions. This package gathers the responses, maintains the progress marker and
// filters Raft messages.
package election
