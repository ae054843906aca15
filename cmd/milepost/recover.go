package main

import (
	"encoding/json"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
)

func recoverCommand(own cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "recover", Usage: "go on with another log from the one node that is left",
		Description: "For when the majority of the voting nodes is lost for good. While they may come back, wait: what they\n" +
			"acknowledged comes back with them. Of the nodes that are left, take the one with the largest tree (node check).\n" +
			"What is left becomes the beginning of a log with an origin and a fingerprint of its own, for never are there\n" +
			"two heads of one origin. It needs a cluster file of its own: the same but for founding, policy and [[node]],\n" +
			"where every node has an id that was never used. The same command each time does the next step:\n" +
			"  1. it says what is left and what may be lost, and fixes the new origin\n" +
			"  2. with every node's request (member request node) in the --collect directory, it drafts the genesis\n" +
			"  3. with the governors' signatures (member sign), it writes founding and policy and makes this node's data\n" +
			"The genesis names this node as the one that begins: on any other the command refuses, and `node run` is enough.\n" +
			"The survivor's data stay as they are, marked so that no node runs on them. docs/recovery.md has it step by step.",
		Flags: []cli.Flag{
			configFlag, dirFlag, own, jsonFlag, documentsKeyFlag,
			&cli.StringFlag{Name: "from", Required: true, Usage: "the data `DIRECTORY` that is left, of a node that is stopped"},
			&cli.StringFlag{Name: "collect", Usage: "the `DIRECTORY` in which requests and signatures are gathered"},
		},
		Action: nodeRecover,
	}
}

func nodeRecover(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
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
	progress, end := bar(c)
	defer end()
	rep, err := datadir.Recover(c.Context, datadir.RecoverOptions{
		Cluster: cl, ID: id, From: c.String("from"), Now: clock(), Progress: silent(progress, "replaying"), Keys: documentKeys(c),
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
	fmt.Fprintf(out, "Node %s begins the log that goes on from %s.\n", id, rep.Predecessor)
	fmt.Fprintf(out, "  log          %s\n", rep.Origin)
	fmt.Fprintf(out, "  fingerprint  %s   publish this, and that it takes the place of\n", record.Fingerprint(rep.Origin))
	fmt.Fprintf(out, "               %s\n", record.Fingerprint(rep.Predecessor))
	fmt.Fprintf(out, "  kept         all %d leaves, replayed and found right; root with the genesis %s\n", rep.Size, rep.Root)
	fmt.Fprintf(out, "  founding     %s   every node needs it, with this cluster file\n", cl.FoundingPath())
	fmt.Fprintf(out, "  policy       %s   everyone who checks a proof needs it; older files keep the old one\n", cl.PolicyPath())
	printDocuments(c, rep.Documents)
	fmt.Fprintln(out, "Each node stores only some documents. Add those of other surviving nodes with `milepost node import-documents`.")
	fmt.Fprintf(out, "Next: milepost node run --config %s --node %s, then the other nodes; then give them their votes\n", c.String("config"), id)
	return nil
}

// gatherSuccessor does the next step towards a genesis that all have signed.
func gatherSuccessor(c *cli.Context, cl *cluster.Cluster, seed string) error {
	if c.String("collect") == "" {
		return fault.New("usage", "--collect", "where are requests and signatures gathered?").WithHint("make a directory and add --collect DIRECTORY")
	}
	progress, end := bar(c)
	defer end()
	s, err := datadir.ReadSurvivor(c.Context, c.String("from"), clock(), silent(progress, "replaying"))
	if err != nil {
		switch fault.Code(err) {
		case "recover_wrong", "recovered":
			return fault.Refuse(err)
		}
		return err
	}
	end()
	g := &proposal.Gathering{Cluster: cl, Config: c.String("config"), Dir: c.String("collect"), Out: c.App.Writer, Now: clock(), After: s, Seed: seed}
	if !g.Begun() {
		g.Survey(c.String("from"))
	}
	return g.Next()
}
