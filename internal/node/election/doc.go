// Package election keeps a node out of Raft elections until it is known not to have been restored from stale data.
//
// After every start the Guard queries the other nodes' progress. Until enough have responded, the node follows a
// leader but neither votes nor campaigns. Afterwards it only votes for candidates that hold every acknowledged entry,
// and never in a term in which it may already have voted. Package setback defines the rules and their assumptions;
// this package gathers the responses, maintains the progress marker and filters Raft messages.
package election
