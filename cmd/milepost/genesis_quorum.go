package main

import (
	"fmt"
	"io"

	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/verify"
)

// mayBeDown returns how many of a cluster's initial nodes can be down, in the worst case, without stopping writes.
func mayBeDown(cl *cluster.Cluster, quorum int) int {
	s := health.Strength{Cosigners: len(cl.Nodes), Quorum: quorum}
	for _, n := range cl.Nodes {
		if n.Votes {
			s.Voters++
		}
	}
	return s.AtBest()
}

// printSurvival explains which failures a new log survives with the quorum in its trust policy.
func printSurvival(out io.Writer, cl *cluster.Cluster, p *verify.Policy) {
	down := mayBeDown(cl, p.Quorum())
	outage := fmt.Sprintf("writes continue with up to %d down", down)
	disk := "the node returns with its keys: milepost node restore --rejoin"
	keys := "the governors replace the node"
	if down == 0 {
		outage = "writes can stop until it is back"
		keys = "the log may need a recovery and a new fingerprint, so store a copy of each node's keys elsewhere"
	}
	if p.Of() == 1 {
		disk = "the log needs a recovery from a backup, and a new fingerprint"
		keys = "the same"
	}
	fmt.Fprintf(out, "What a quorum of %d of %d survives:\n", p.Quorum(), p.Of())
	fmt.Fprintf(out, "  node down    %s\n  lost disk    %s\n  lost keys    %s\n", outage, disk, keys)
	if p.Tolerates() == 0 {
		fmt.Fprintln(out, "  dishonesty   one node can get conflicting checkpoints signed")
	} else {
		fmt.Fprintf(out, "  dishonesty   no conflicting checkpoints with up to %d dishonest\n", p.Tolerates())
	}
}
