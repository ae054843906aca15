package doctor

import (
	"context"
	"strings"

	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// examineOutside reports the leader's problems with witnesses and timestamp authorities, and counts the holders of the
// submission key. It contacts no outside party, because that would exceed the declared rate.
func (d *doctor) examineOutside() {
	policy := d.currentPolicy()
	if policy == nil || len(governance.DescribeOutside(policy)) == 0 {
		return
	}
	nodes, before := d.others(), len(d.lines)
	var holders []string
	var leader string
	for _, n := range nodes {
		status := d.statusOf(n)
		if status == nil {
			continue // examinePeers has reported the node
		}
		if status.SubmissionKey {
			holders = append(holders, n.ID)
		}
		if status.Role == "leader" {
			leader = n.ID
		}
		for _, warning := range status.Warnings {
			if isOutsideCode(warning.Code) {
				d.addFinding(Warning, "outside", warning.Hint, "%s [%s]", warning.Error, warning.Code)
			}
		}
	}
	if leader == "" {
		d.addFinding(Warning, "outside", "run the check again when the log has a leader", "no leader reports on the outside parties")
	} else if len(d.lines) == before {
		d.ok("outside", "%s reports no failing witness or timestamp authority", leader)
	}
	if terms, _ := witnessing.Parse(policy.Text(), policy.Origin()); terms.Key == nil {
		return
	}
	if len(holders) < min(2, len(nodes)) {
		d.addFinding(Warning, "outside", "copy keys/submission.log.key to two or three nodes",
			"reachable nodes that hold the submission key: %d", len(holders))
	} else {
		d.ok("outside", "the submission key is held by %s", strings.Join(holders, ", "))
	}
}

func isOutsideCode(code string) bool {
	kind, _, _ := strings.Cut(code, "_")
	return kind == "outside" || kind == "witness" || kind == "timestamp" || kind == "cosignature"
}

// currentPolicy returns nil if no node supplies the policy.
func (d *doctor) currentPolicy() *verify.Policy {
	if d.peer == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(d.ctx, health.Timeout)
	defer cancel()
	text, err := d.peer.Get(ctx, "/v1/policy")
	if err != nil {
		return nil
	}
	policy, _ := verify.ParsePolicy(text)
	return policy
}

// statusOf returns nil if the node does not respond.
func (d *doctor) statusOf(n health.Node) *client.Status {
	if n.Client == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(d.ctx, health.Timeout)
	defer cancel()
	status, err := n.Client.Status(ctx)
	if err != nil {
		return nil
	}
	return status
}
