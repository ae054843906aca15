// Package rejoin brings back a node that has lost its data but still has its keys.
//
// Such a node has forgotten its votes, its ledger and its cosignatures. A marker in its data directory therefore keeps
// it out of Raft and stops it from cosigning. Meanwhile a Rejoiner copies the applied ledger entries from the peers,
// which needs no leader, until enough peers confirm the resulting tree. Survey.Confirmed defines "enough".
//
// The peers and the quorum are those of the newest trust policy that a governance proof shows, however old the entries
// are that the node is copying. Removed nodes are not needed, and are not believed if the operator's trust policy or
// any reachable node shows their removal.
//
// The node then holds every checkpoint that an honest peer cosigned together with it, provided that no more peers are
// dishonest than the policy tolerates and that at least one peer is honest. Peers are authenticated by their TLS keys.
// docs/design/consensus.md gives the argument and its limits, and node/setback/model checks it.
package rejoin
