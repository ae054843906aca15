package clusters

import (
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
)

const genesisHelp = "Reads the cluster file and creates these in its dir: keys/ (files of mode 0600), founding.json\n" +
	"(the public genesis file that every node starts from) and trust.policy (needed to verify proofs).\n" +
	"In a terminal it asks how many nodes must cosign a checkpoint. A smaller quorum survives more outages, and a\n" +
	"larger one more dishonest nodes.\n\n" +
	"Remote founders agree on one cluster file, and a coordinator collects their files in a directory:\n" +
	"  1. each governor     milepost member request governor NAME -o FILE.request\n" +
	"     coordinator       milepost cluster genesis --collect DIR      sets governors, threshold and origin\n" +
	"  2. each member       milepost member request member NAME --origin ORIGIN -o FILE.request\n" +
	"     each node         milepost member request node ID --origin ORIGIN -o FILE.request\n" +
	"     coordinator       milepost cluster genesis --collect DIR      drafts genesis.proposal\n" +
	"  3. each governor     milepost member sign genesis.proposal --key KEYFILE     in turn, or on copies\n" +
	"     coordinator       milepost cluster genesis --collect DIR      writes founding.json and trust.policy\n" +
	"With more than about six nodes, step 3 is repeated for one proposal per additional node.\n" +
	"Each run performs the next step or reports what is missing. DIR never contains secrets. The coordinator\n" +
	"cannot make unnoticed changes: governors review the proposal before signing, and it shows the confirmation\n" +
	"code of each request for founders to compare by telephone."

func genesis(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	if err := cl.Unfounded(); err != nil {
		return err
	}
	if dir := c.String("collect"); dir != "" {
		if err := chooseCollectedQuorum(c, cl, dir); err != nil {
			return err
		}
		g := &proposal.Gathering{Cluster: cl, Config: c.String("config"), Dir: dir, Out: c.App.Writer, Now: command.Now()}
		if err := g.Next(); err != nil || cl.Unfounded() == nil {
			return err
		}
	} else if err := foundLocally(c, cl); err != nil {
		return err
	}
	policy, err := cluster.ReadPolicy(cl.PolicyPath())
	if err != nil {
		return err
	}
	printSurvival(c.App.Writer, cl, policy)
	return nil
}

// foundLocally bootstraps a log whose keys are all generated on this machine.
func foundLocally(c *cli.Context, cl *cluster.Cluster) error {
	if _, err := chooseQuorum(c, cl); err != nil {
		return err
	}
	f, err := cluster.Found(cl, command.Now())
	var e *fault.Error
	if errors.As(err, &e) && e.Code == "key_file" && e.Hint == "" {
		return e.WithHint("if the keys are left over from an interrupted bootstrap, move " + cl.Path("keys") +
			" aside and start again")
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "Founded %s\n", f.Origin)
	fmt.Fprintf(c.App.Writer, "  keys         %s   secret: move each to its holder\n", cl.Path("keys"))
	return proposal.Founded(c.App.Writer, cl, f, c.String("config"))
}
