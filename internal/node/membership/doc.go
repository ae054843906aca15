// Package membership keeps the Raft configuration in line with governance, and moves votes and leadership.
//
// Governance determines which nodes exist. Which of them vote affects only availability, because a checkpoint needs
// its quorum of cosignatures in any case. The operator of any node may therefore request a change of votes. The
// leader makes one change at a time and rejects any that would leave no running majority. That check assumes that the
// voters which have just responded stay up until the change is committed.
package membership
