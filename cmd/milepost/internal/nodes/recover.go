package nodes

import (
	"encoding/json"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
)

func recoverCommand(own cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "recover", Usage: "start a successor log from a surviving node's data",
		Description: "Use this only if the quorum or a majority of the voters is permanently lost. If the nodes may return, wait.\n" +
			"A node that has lost its disk but not its keys returns with `node restore --rejoin`, unless it is the only one.\n" +
			"Choose the surviving node with the largest tree (node check). Its records and documents\n" +
			"become the start of a log with a new origin and fingerprint, so that one origin never has two histories.\n" +
			"Copy the cluster file, change its founding, policy and [[node]] settings, and give every node an unused ID.\n" +
			"Then run this command three times:\n" +
			"  1. It reports what survived and what may be lost, and chooses the new origin.\n" +
			"  2. Once --collect has every node's request (member request node), it drafts the genesis.\n" +
			"  3. Once the governors have signed (member sign), it writes the genesis file, the policy and this node's data.\n" +
			"The genesis names this node as the seed, which supplies the data. Start the other nodes with `node run`.\n" +
			"The survivor's data is marked so that no node can run on it, but is otherwise unchanged. See docs/guides/operator/recovery.md.",
		Flags: []cli.Flag{
			command.ConfigFlag, command.DirFlag, own, command.JSONFlag, documentsKeyFlag,
			&cli.StringFlag{Name: "from", Required: true, Usage: "the data `DIRECTORY` of the stopped surviving node"},
			&cli.StringFlag{Name: "collect", Usage: "the `DIRECTORY` in which requests and signatures are gathered"},
		},
		Action: nodeRecover,
	}
}

func nodeRecover(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	if cl.Unfounded() == nil {
		if err := gatherSuccessor(c, cl, id); err != nil || cl.Unfounded() == nil {
			return err
		}
	}
	progress, end := command.ProgressBar(c)
	defer end()
	rep, err := datadir.Recover(c.Context, datadir.RecoverOptions{
		Cluster: cl, ID: id, From: c.String("from"), Now: command.Now(),
		Progress: command.FixedActivity(progress, "replaying"), Keys: documentKeys(c),
	})
	if err != nil {
		switch fault.Code(err) {
		case "predecessor", "not_seed", "recovered":
			return fault.Refuse(err)
		}
		return err
	}
	end()
	out := c.App.Writer
	if c.Bool("json") {
		return json.NewEncoder(out).Encode(rep)
	}
	fmt.Fprintf(out, "Node %s starts the log that succeeds %s.\n", id, rep.Predecessor)
	fmt.Fprintf(out, "  log          %s\n", rep.Origin)
	fmt.Fprintf(out, "  fingerprint  %s   publish this as the replacement for\n", record.Fingerprint(rep.Origin))
	fmt.Fprintf(out, "               %s\n", record.Fingerprint(rep.Predecessor))
	fmt.Fprintf(out, "  kept         all %d leaves, replayed and verified; root with the genesis %s\n", rep.Size, rep.Root)
	fmt.Fprintf(out, "  founding     %s   every node needs it, with this cluster file\n", cl.FoundingPath())
	fmt.Fprintf(out, "  policy       %s   everyone who checks a proof needs it; older files need the previous policy\n", cl.PolicyPath())
	printDocuments(c, rep.Documents)
	fmt.Fprintln(out, "Each node stores only some documents. Add those of other surviving nodes with `milepost node import-documents`.")
	fmt.Fprintf(out, "Next: milepost node run --config %s --node %s, then the other nodes; then promote them to voters\n", c.String("config"), id)
	return nil
}

// gatherSuccessor performs the next step in drafting the successor log's genesis and collecting its signatures.
func gatherSuccessor(c *cli.Context, cl *cluster.Cluster, seed string) error {
	if c.String("collect") == "" {
		return fault.New("usage", "--collect", "specify a directory for the requests and signatures").WithHint("make a directory and add --collect DIRECTORY")
	}
	progress, end := command.ProgressBar(c)
	defer end()
	s, err := datadir.ReadSurvivor(c.Context, c.String("from"), command.Now(), command.FixedActivity(progress, "replaying"))
	if err != nil {
		switch fault.Code(err) {
		case "recover_wrong", "recovered":
			return fault.Refuse(err)
		}
		return err
	}
	end()
	g := &proposal.Gathering{Cluster: cl, Config: c.String("config"), Dir: c.String("collect"), Out: c.App.Writer,
		Now: command.Now(), After: s, Seed: seed}
	if !g.Begun() {
		g.Survey(c.String("from"))
	}
	return g.Next()
}
