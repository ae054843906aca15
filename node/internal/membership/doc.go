// Package membership updates the Raft configuration to match the nodes that the governors have registered. It also
// promotes and demotes voters, and transfers leadership.
//
// Governance determines which nodes exist. The choice of voters affects only availability, because a checkpoint
// always needs a quorum of cosignatures. The operator of any node may therefore request a promotion or demotion. The
// leader makes one change at a time, and rejects a change unless a majority of voters would still be running. That
// check assumes that the voters which have just responded stay up until the change is committed.
package membership
