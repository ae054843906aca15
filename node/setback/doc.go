// Package setback prevents a node that was restored from stale data from losing acknowledged records.
//
// A node restored from an old copy or a machine snapshot has forgotten entries and votes. Together with one other
// voter it could elect a leader that lacks acknowledged entries.
//
// # Rules
//
// Each node stores a progress marker (Mark) with its keys. The marker never decreases, so a ledger is stale if it ends
// before the marked position. After every start, whatever the marker shows, the node stays out of elections until it
// has surveyed its peers (Inquiry). It still follows a leader.
//
// At least k of n cosigners signed every acknowledged entry. If g peers with intact data respond, at least w = g-(n-k)
// of them must therefore hold each such entry. The w-th highest applied position that these peers report is called the
// floor. The node campaigns only if its own log reaches the floor, and votes only for candidates whose logs reach the
// floor. The w-th highest reported term is called the bar. The node may already have voted in any term up to the bar,
// so it votes only in later terms. It takes at least w dishonest peers to inflate the floor or the bar.
//
// A node that knows it was restored also waits for every other voter, and uses the highest position that any of them
// has stored. This preserves all committed entries.
//
// An entry can be committed without having been acknowledged. If a leader without that entry were elected, any node
// that has committed the entry would have to stop permanently. For a short time after a start, one peer's report
// therefore raises the floor, provided that a voter holds the entry. The time is limited because that peer may be
// dishonest. If the term in a node's ledger is older than the term in its marker, the node waits until every voter has
// responded or the same time limit has expired.
//
// The floor excludes no legitimate candidate, since an election winner holds all applied entries. If the survey stalls
// for lack of responses, the cluster has too few running nodes to acknowledge records anyway.
//
// This package only computes the bounds; node/internal/election enforces them. A model checker runs the same code:
//
//	go run ./node/setback/model
//
// # Limits
//
// If the marker is restored too, two risks remain: an old leader may resume before the first responses arrive, or the
// forgotten vote may have elected a leader unknown to all responding peers. The marker is updated once a second, so the
// same risks apply if the restored files lack only the last second of writes before a crash.
package setback
