package clusters

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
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

// defaultQuorum returns the quorum of the default policy for a number of nodes. See verify.NewPolicy.
func defaultQuorum(nodes int) int { return min((nodes+1)/2+1, nodes) }

// chooseQuorum sets the quorum from --quorum or a prompt. It does not prompt if there is only one possible quorum.
func chooseQuorum(c *cli.Context, cl *cluster.Cluster) (quorum string, err error) {
	nodes, p := len(cl.Nodes), command.NewPrompter(c)
	p.Interactive = p.Interactive && nodes > 2
	if !c.IsSet("quorum") {
		p.PrintLine("Every checkpoint needs the cosignatures of a quorum of the %d nodes.", nodes)
		p.PrintLine("  quorum   nodes that may be down   dishonest nodes tolerated")
		for k := nodes/2 + 1; k <= nodes; k++ {
			p.PrintLine("  %-8d %-24d %d", k, mayBeDown(cl, k), 2*k-nodes-1)
		}
	}
	return p.Ask("quorum", "Quorum", strconv.Itoa(defaultQuorum(nodes)), func(text string) error {
		return setQuorum(cl, text)
	})
}

func setQuorum(cl *cluster.Cluster, text string) error {
	quorum, err := strconv.Atoi(text)
	if err != nil {
		return fault.New("usage", "", "expected a number of nodes")
	}
	return cl.SetQuorum(quorum)
}

// chooseCollectedQuorum is chooseQuorum for a bootstrap that takes several runs. It saves an explicit choice in the
// collection directory, and refuses another choice once the genesis has been drafted.
func chooseCollectedQuorum(c *cli.Context, cl *cluster.Cluster, dir string) error {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil // the bootstrap reports the missing directory
	}
	path := filepath.Join(dir, "quorum")
	text, err := files.Read(path, 16)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	saved := strings.TrimSpace(string(text))
	current := cmp.Or(saved, strconv.Itoa(defaultQuorum(len(cl.Nodes))))
	proposals, err := filepath.Glob(filepath.Join(dir, "*.proposal"))
	if err != nil {
		return err
	}
	drafted := len(proposals) > 0
	switch {
	case drafted && c.IsSet("quorum") && c.String("quorum") != current:
		return fault.New("usage", "--quorum", "the genesis was drafted with a quorum of "+current).
			WithHint("to choose another quorum, remove the proposals from " + dir + "; the governors then sign again")
	case drafted || !c.IsSet("quorum") && (saved != "" || !command.NewPrompter(c).Interactive):
		if err := setQuorum(cl, current); err != nil {
			return fault.New("usage", path, err.Error()).WithHint("choose again with --quorum")
		}
		return nil
	}
	chosen, err := chooseQuorum(c, cl)
	if err != nil {
		return err
	}
	return files.Write(path, []byte(chosen+"\n"), 0o644)
}
