package health

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Thresholds for findings.
const (
	lagThreshold   = 1000    // replication lag, in leaves
	clockThreshold = 2.0     // offset from the cluster's median time, in seconds
	LeastPercent   = 10      // percent of a disk that should be free
	LeastFree      = 1 << 30 // bytes that must be free
	clockLimit     = 120.0   // offset at which a leader stops proposing, in seconds
	slowClockLimit = 600.0   // seconds by which a clock may be behind before its node rejects new entries
)

// find collects the findings: cluster-wide problems first, then problems with individual nodes.
func (o *Overview) find() {
	addFinding := func(node, code, hint, format string, args ...any) {
		o.Findings = append(o.Findings, Finding{node, code, fmt.Sprintf(format, args...), hint})
	}
	if o.Up() > 0 {
		o.findAll(addFinding)
	}
	versions := map[string][]string{}
	for i := range o.Nodes {
		v := &o.Nodes[i]
		o.findNode(v, addFinding)
		if v.Status != nil {
			versions[v.Status.Version] = append(versions[v.Status.Version], v.Node)
		}
	}
	if len(versions) > 1 {
		var each []string
		for _, version := range slices.Sorted(maps.Keys(versions)) {
			each = append(each, version+" at "+strings.Join(versions[version], ", "))
		}
		addFinding("", "versions", "upgrade all nodes to the newer version, one at a time",
			"the nodes run different versions: %s", strings.Join(each, "; "))
	}
}

func (o *Overview) findAll(addFinding func(node, code, hint, format string, args ...any)) {
	if o.Leader == "" {
		hint := "start voters until a majority is up"
		if o.VotersUp > o.Voters/2 {
			hint = "start the nodes that are down: restarted voters wait for enough peers to report their progress"
		}
		addFinding("", "no_leader", hint, "there is no leader: nothing can be recorded")
	}
	if need := o.Voters/2 + 1; o.VotersUp < need {
		addFinding("", "no_majority", "start voters until a majority is up",
			"%d of %d voters are up, and %d are needed to record anything", o.VotersUp, o.Voters, need)
	}
	if o.degraded() {
		addFinding("", "no_reserve", "start the nodes that are down", "no further node may fail")
	}
	if o.Cosigning < o.Quorum {
		addFinding("", "no_quorum", "start the nodes that are down",
			"%d nodes cosign, and %d are needed to acknowledge anything", o.Cosigning, o.Quorum)
	}
	if o.Tolerates == 0 {
		addFinding("", "tolerates_none", "see docs/design/threat-model.md, Quorums", "the policy tolerates no dishonest node")
	}
	var know, lack []string
	for i := range o.Nodes {
		if st := o.Nodes[i].Status; st != nil && st.Supports >= o.knownLevel() {
			know = append(know, st.Node)
		} else if st != nil {
			lack = append(lack, st.Node)
		}
	}
	if len(lack) > 0 {
		addFinding("", "feature_level", "upgrade the remaining nodes before raising the level",
			"feature level %d is supported by %s, but not by %s",
			o.knownLevel(), strings.Join(know, ", "), strings.Join(lack, ", "))
	}
	origins := map[string][]string{}
	for i := range o.Nodes {
		if st := o.Nodes[i].Status; st != nil {
			origins[st.Origin] = append(origins[st.Origin], st.Node)
		}
	}
	if len(origins) > 1 {
		addFinding("", "origin", "the genesis files differ: compare their fingerprints", "the nodes belong to different logs")
	}
}

func (o *Overview) findNode(v *NodeView, addFinding func(node, code, hint, format string, args ...any)) {
	st := v.Status
	if st == nil && v.State == "unreachable" {
		code, why, hint := "unreachable", "unknown cause", ""
		if v.Error != nil {
			code, why, hint = v.Error.Code, v.Error.Error, v.Error.Hint
		}
		addFinding(v.Node, code, hint, "cannot be reached: %s", why)
	}
	if v.Silent != nil && (st != nil || v.Silent.Error.Code != "unreachable") {
		addFinding(v.Node, v.Silent.Error.Code, v.Silent.Error.Hint,
			"has not cosigned since %s: %s", v.Silent.Since, v.Silent.Error.Error)
	}
	if st == nil {
		return
	}
	for _, e := range st.NotReady {
		if e.Code == "no_leader" && (o.Leader == "" || !runsRaft(st) && len(st.NotReady) > 1) {
			continue // already reported for the whole cluster, or as the reason why the node is stopped
		}
		addFinding(v.Node, e.Code, e.Hint, "is not accepting records: %s", e.Error)
	}
	if v.Lag >= lagThreshold {
		addFinding(v.Node, "behind",
			"the node should catch up automatically; otherwise check its diagnostic log", "is %d leaves behind", v.Lag)
	}
	if off := math.Abs(v.Clock); off > clockLimit {
		addFinding(v.Node, "clock", "correct the node's clock",
			"its clock is %.0f s off the nodes' median: it can't lead", off)
	} else if off > clockThreshold {
		addFinding(v.Node, "clock", "synchronise the clock with a time service",
			"its clock is %.1f s off the nodes' median", off)
	}
	if d := st.Disk; d.Size > 0 && (d.Free < LeastFree || d.Free*100 < d.Size*LeastPercent) {
		addFinding(v.Node, "disk", "free some disk space: a node stops when its disk is full",
			"%s are free on its disk of %s", Bytes(d.Free), Bytes(d.Size))
	}
	if st.Level > st.Supports {
		addFinding(v.Node, "newer_needed", "install a newer milepost",
			"the log is at feature level %d, but the node supports only %d", st.Level, st.Supports)
	}
	for _, r := range st.Refused {
		if r.Grave() {
			addFinding(r.Node, r.Error.Code,
				"one of the two nodes is dishonest or has lost data: compare with the other nodes; docs/design/threat-model.md, "+
					"Using evidence",
				"rejected by %s %s since %s: %s", v.Node, times(r.Count), r.Since, r.Error.Error)
		}
	}
	for _, e := range st.Warnings {
		addFinding(v.Node, e.Code, e.Hint, "%s", e.Error)
	}
	for _, p := range st.Peers {
		if cannotReach(p) && o.isUp(p.Node) {
			addFinding(v.Node, p.Error.Code, "check the network connection between the two nodes",
				"cannot reach %s, which is up: %s", p.Node, p.Error.Error)
		}
	}
}

// knownLevel returns the highest feature level that any node supports.
func (o *Overview) knownLevel() (level int64) {
	for i := range o.Nodes {
		if st := o.Nodes[i].Status; st != nil {
			level = max(level, st.Supports)
		}
	}
	return level
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func (o *Overview) isUp(id string) bool {
	for i := range o.Nodes {
		if o.Nodes[i].Node == id {
			return o.Nodes[i].Status != nil
		}
	}
	return false
}

// Bytes formats a byte count with a decimal unit.
func Bytes(n uint64) string {
	const unit = 1000
	if n < unit {
		return fmt.Sprintf("%d B", n)
	}
	v, i := float64(n)/unit, 0
	for ; v >= unit && i < 4; i++ {
		v /= unit
	}
	return fmt.Sprintf("%.1f %cB", v, "kMGTP"[i])
}
