package node

import (
	"runtime"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/verify"
)

// gauges reports the node's state at scrape time. The table in docs/reference/metrics.md is generated from the help
// texts.
type gauges struct{ n *Node }

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

var (
	buildDesc = desc("milepost_build_info",
		"Always 1; the labels identify the build and the node.", "version", "go", "node")
	readyDesc = desc("milepost_ready",
		"1 if records can be sent to this node, 0 if not.")
	notReadyDesc = desc("milepost_not_ready",
		"1 for each reason why this node cannot accept records, by error code.", "code")
	leaderDesc = desc("milepost_leader",
		"1 if this node is the leader, 0 if not.")
	hasLeaderDesc = desc("milepost_leader_known",
		"1 if this node knows the current leader, 0 if not.")
	termDesc = desc("milepost_raft_term",
		"Current Raft term, which increases with every election.")
	appliedDesc = desc("milepost_applied_index",
		"Index of the latest ledger entry applied to this node's tree.")
	treeDesc = desc("milepost_tree_size",
		"Leaves in this node's tree.")
	publishedDesc = desc("milepost_published_size",
		"Leaves covered by the latest published checkpoint.")
	publishedAtDesc = desc("milepost_published_timestamp_seconds",
		"Unix time, in seconds, at which the quorum signed the latest checkpoint; renewed hourly on an idle log.")
	waitDesc = desc("milepost_quorum_wait_seconds",
		"Time in seconds that new leaves have been waiting for a quorum; 0 if none are waiting.")
	lagDesc = desc("milepost_lag_leaves",
		"Leaves that a peer has published and this node has not yet applied.")
	quorumDesc = desc("milepost_quorum_cosigners",
		"Cosignatures that a checkpoint needs.")
	cosignersDesc = desc("milepost_policy_cosigners",
		"Cosigners that count toward the quorum of the current policy.")
	toleratesDesc = desc("milepost_tolerated_liars",
		"Dishonest cosigners that the current policy tolerates.")
	mayFailDesc = desc("milepost_nodes_may_fail",
		"Number of further node failures that the log can tolerate, as seen by this node; negative if it has stopped.")
	atBestDesc = desc("milepost_nodes_may_fail_at_best",
		"Value of milepost_nodes_may_fail when all nodes are up; 0 for a cluster of one or two nodes.")
	levelDesc = desc("milepost_feature_level",
		"Feature level of the log.")
	maxLevelDesc = desc("milepost_feature_level_max",
		"Highest feature level that this version supports.")

	peerUpDesc = desc("milepost_peer_up",
		"1 if the peer responded to the latest poll, 0 if not.", "peer")
	peerLagDesc = desc("milepost_peer_lag_leaves",
		"Leaves by which the peer was behind this node at the latest poll.", "peer")
	peerClockDesc = desc("milepost_peer_clock_offset_seconds",
		"Offset in seconds of the peer's clock; positive if it is ahead of this node's.", "peer")
	peerSilentDesc = desc("milepost_peer_silent",
		"On the leader: 1 if the peer failed its latest cosigning request, by error code.", "peer", "code")

	keyDesc = desc("milepost_node_key_registered",
		"1 if this node holds its registered key for this use, 0 if not.", "use")
	keyNextDesc = desc("milepost_node_key_next",
		"1 if a replacement key for this use is waiting to be registered, 0 if not.", "use")
	memberKeysDesc = desc("milepost_member_keys",
		"Registered member keys, by use and state (live, or the reason for revocation).", "use", "state")

	diskFreeDesc = desc("milepost_disk_free_bytes",
		"Bytes free to this node in the file system of its data directory.")
	diskSizeDesc = desc("milepost_disk_size_bytes",
		"Size in bytes of the file system of the data directory.")
	diskMinDesc = desc("milepost_disk_least_bytes",
		"Free bytes below which this node rejects records (--min-free); 0 if disabled.")
	diskFullDesc = desc("milepost_disk_short",
		"1 if this node rejects records because its disk is nearly full, 0 if not.")
	fileDesc = desc("milepost_database_bytes",
		"Size in bytes of a database file of this node.", "file")
)

// Describe implements prometheus.Collector.
func (g gauges) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		buildDesc, readyDesc, notReadyDesc, leaderDesc, hasLeaderDesc, termDesc, appliedDesc, treeDesc, publishedDesc,
		publishedAtDesc, waitDesc,
		lagDesc, quorumDesc, cosignersDesc, toleratesDesc, mayFailDesc, atBestDesc, levelDesc, maxLevelDesc, peerUpDesc,
		peerLagDesc, peerClockDesc, peerSilentDesc,
		keyDesc, keyNextDesc, memberKeysDesc, diskFreeDesc, diskSizeDesc, diskMinDesc, diskFullDesc, fileDesc,
	} {
		out <- d
	}
}

// Collect implements prometheus.Collector. It uses cached peer and disk measurements, and touches the file system
// only to list pending keys and evidence.
func (g gauges) Collect(out chan<- prometheus.Metric) {
	put := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	n := g.n
	s := n.Status()
	put(buildDesc, 1, client.Build(), runtime.Version(), n.id)
	put(readyDesc, one(len(s.NotReady) == 0))
	for _, e := range s.NotReady {
		put(notReadyDesc, 1, e.Code)
	}
	put(leaderDesc, one(s.Role == "leader"))
	put(hasLeaderDesc, one(s.Leader != ""))
	put(termDesc, float64(s.Term))
	put(appliedDesc, float64(s.Applied))
	put(treeDesc, float64(s.TreeSize))
	put(publishedDesc, float64(s.Published))
	if h := n.heads.Current(); h != nil {
		put(publishedAtDesc, float64(h.Time.Unix()))
		h.View.Release()
	}
	put(waitDesc, n.rounds.QuorumWait().Seconds())
	most, _ := n.peers.Furthest()
	put(lagDesc, float64(most-min(most, s.TreeSize)))
	put(quorumDesc, float64(s.Quorum))
	put(cosignersDesc, float64(s.Cosigners))
	put(toleratesDesc, float64(s.Tolerates))
	strength := n.strength(s)
	put(mayFailDesc, float64(strength.MayFail()))
	put(atBestDesc, float64(strength.AtBest()))
	put(levelDesc, float64(s.Level))
	put(maxLevelDesc, float64(s.Supports))
	for id, p := range n.peers.Statuses() {
		put(peerUpDesc, one(p.Err == nil), id)
		if p.Err == nil {
			put(peerLagDesc, float64(p.Lag), id)
			put(peerClockDesc, p.ClockOffset.Seconds(), id)
		}
	}
	for _, c := range s.Silent {
		put(peerSilentDesc, 1, c.Node, c.Error.Code)
	}
	g.keys(put)
	if s.Disk.Size > 0 {
		put(diskFreeDesc, float64(s.Disk.Free))
		put(diskSizeDesc, float64(s.Disk.Size))
		put(diskMinDesc, float64(s.Disk.Least))
		put(diskFullDesc, one(s.Disk.Short))
	}
	for file, size := range s.Disk.Files {
		put(fileDesc, float64(size), file)
	}
}

// keys reports the state of the node's own keys and counts the members' keys.
func (g gauges) keys(put func(*prometheus.Desc, float64, ...string)) {
	n := g.n
	own, waiting := n.NodesNow()[n.id], n.keys.Pending()
	for _, use := range keyring.Uses {
		held := false
		if own != nil {
			held = n.keys.Has(use, map[string]string{
				keyfile.UseLog: own.Log.VKey, keyfile.UseCosigner: own.Cosigner.VKey, keyfile.UseTLS: own.TLS.VKey}[use])
		}
		put(keyDesc, one(held), use)
		put(keyNextDesc, one(slices.Contains(waiting, use)), use)
	}
	type kind struct{ use, state string }
	count := map[kind]int{}
	n.state.WithAuthority(func(a *verify.Authority) {
		for _, m := range a.Members {
			for _, k := range m.Keys {
				state := "live"
				if k.Revoked != nil {
					state = k.Revoked.Reason
				}
				count[kind{k.Use, state}]++
			}
		}
	})
	for k, v := range count {
		put(memberKeysDesc, float64(v), k.use, k.state)
	}
}

func one(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
