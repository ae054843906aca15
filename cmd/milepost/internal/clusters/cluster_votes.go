package clusters

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

// voteCommands returns the commands that change the Raft voters and leader.
func voteCommands() []*cli.Command {
	const who = "Any node operator may run this command. It authenticates with the TLS key of --node, or of the\n" +
		"local node. Raft votes affect availability only: a checkpoint always needs its quorum of cosignatures.\n"
	flags := []cli.Flag{command.ConfigFlag, command.DirFlag, command.OwnNodeFlag, command.JSONFlag}
	return []*cli.Command{
		{
			Name: "promote", Usage: "make a node a Raft voter", ArgsUsage: "ID",
			Description: who + "The node must be registered, reachable and up to date, with the same tree as the leader.\n" +
				"Prefer an odd number of voters: four tolerate no more failures than three.",
			Flags: flags, Action: func(c *cli.Context) error { return changeVotes(c, node.VotePromote) },
		},
		{
			Name: "demote", Usage: "make a node a non-voter that still replicates and cosigns", ArgsUsage: "ID",
			Description: who + "You cannot demote the leader (use `cluster transfer` first) or a voter needed for a\n" +
				"majority (few_voters). Demote a node before a long outage, so that it does not count as a failed voter.",
			Flags: flags, Action: func(c *cli.Context) error { return changeVotes(c, node.VoteDemote) },
		},
		{
			Name: "transfer", Usage: "transfer leadership to a node (default: the most up-to-date voter)", ArgsUsage: "[ID]",
			Description: who + "Run this before stopping the leader. The new leader accepts any records in flight.",
			Flags:       flags, Action: func(c *cli.Context) error { return changeVotes(c, node.VoteTransfer) },
		},
	}
}

func changeVotes(c *cli.Context, change string) error {
	least, what := 1, "one node ID"
	if change == node.VoteTransfer {
		least, what = 0, "at most one node ID"
	}
	args, err := command.Operands(c, least, 1, what)
	if err != nil {
		return err
	}
	id := ""
	if len(args) == 1 {
		if id = args[0]; !cluster.ValidID(id) {
			return fault.New("usage", id, "invalid node ID")
		}
	}
	s, err := dialAsNode(c)
	if err != nil {
		return err
	}
	var a *client.VotesAnswer
	if err := client.Again(c.Context, func() (err error) {
		a, err = s.Client.ChangeVotes(c.Context, change, id)
		return err
	}); err != nil {
		if client.IsOutage(err) {
			return err
		}
		return fault.Refuse(err)
	}
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(a)
	}
	already := map[bool]string{false: " already"}[a.Changed]
	switch change {
	case node.VotePromote:
		fmt.Fprintf(c.App.Writer, "%s has a vote%s. ", id, already)
	case node.VoteDemote:
		fmt.Fprintf(c.App.Writer, "%s has no vote%s; it continues to replicate and cosign. ", id,
			map[bool]string{false: " (unchanged)"}[a.Changed])
	case node.VoteTransfer:
		fmt.Fprintf(c.App.Writer, "%s leads%s. ", a.Leader, already)
	}
	fmt.Fprintf(c.App.Writer, "Voters: %s; of these %d may fail.\n", strings.Join(a.Voters, ", "), (len(a.Voters)-1)/2)
	return nil
}

// dialAsNode connects to any reachable node. It authenticates as the node given by --node or, without that flag, as
// the first node whose TLS key is on this machine.
func dialAsNode(c *cli.Context) (*command.Session, error) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil, err
	}
	own := c.String("node")
	if here := cl.NodesHere(); own == "" && len(here) > 0 {
		own = here[0]
	}
	if own == "" {
		return nil, fault.New("usage", "--node", "no node TLS key found in "+cl.Path("keys")).
			WithHint("run the command on a node's machine; changing voters requires a node's TLS key")
	}
	if _, err := cl.Node(own); err != nil {
		return nil, err
	}
	met, err := cl.DialAsNode(c.Context, own, command.Passphrase(c))
	return &command.Session{Cluster: cl, Client: met, Member: "node/" + own}, err
}
