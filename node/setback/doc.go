// Package setback keeps a node whose files were set back from harming the log.
//
// Somebody copies last night's files over a node's data, or restores a snapshot
// of its machine. The node has then forgotten entries that it acknowledged, and
// how it voted. With one other voter it could elect a leader without these
// entries, and what was acknowledged would be gone. So:
//
//  1. Beside its keys a node marks how far it has come (Mark). The mark never
//     falls. Files that end before it were set back.
//
//  2. Whenever it starts, whatever the mark says, a node takes part in no
//     election until it has asked the others how far they are (Inquiry). It
//     follows a leader and stores entries meanwhile.
//
//  3. Of n cosigners at least k signed whatever was acknowledged. So of g others
//     that forgot nothing at least w = g-(n-k) have it. The w-th largest place
//     that they applied is the floor: the node elects nobody whose log ends
//     before it, and does not stand for election before its own log reaches it.
//     The w-th highest term is the bar: in an election of then it may have voted.
//     Fewer than w liars can raise neither.
//
//  4. A node that knows that it was set back also asks every other voter, and
//     takes the largest place that one of them has stored: what was final
//     anywhere stays.
//
//  5. What is final on another node may be more than was acknowledged. A leader
//     without it would put that node out of the log for good. So for a while after a
//     start the word of one node is enough for a floor, if a voter has the entry; for
//     longer it is not, for that node may lie. A node whose files are of an older term
//     than its mark waits that long for every voter's answer.
//
// Whoever can rightly win an election has all that was applied, so a floor keeps
// no good candidate out; and where too few nodes answer, too few are up to
// acknowledge anything.
//
// The package decides and does not act: package node asks, and keeps from Raft
// what Bounds refuses. Program model goes through every order of events of a
// small cluster with these very decisions:
//
//	go run ./node/setback/model
//
// What remains is a machine that was set back with its mark, if an old leader
// wakes before the first answers come, or if its forgotten vote elected a leader
// of which nobody who answers has heard. Files that lack only the last second before
// a crash are in the same position: the mark does not know that second.
package setback
