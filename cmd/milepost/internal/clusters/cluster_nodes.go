package clusters

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/joining"
	"github.com/milepost-log/milepost/node/proposal"
)

var waitFlag = &cli.DurationFlag{Name: "wait", Value: 10 * time.Minute,
	Usage: "stop waiting after `TIME`; submitted records remain in effect"}

// membershipCommands returns the commands that add and remove nodes in a running cluster.
func membershipCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "add", Usage: "submit a signed proposal to add a node, and wait for the node to join",
			ArgsUsage: "FILE...|ID",
			Description: "FILE is a fully signed proposal for a node, " +
				"or for a new member and its node (see `member propose`\n" +
				"and `member sign`). If the record is already on the log, give the node's ID to wait without submitting.\n" +
				"Start the node on its own machine first: `milepost node run --node ID`. If the running nodes cannot\n" +
				"form the new quorum without it, the command waits for it to start before it submits anything.\n" +
				"A node has joined when it has the whole log and its tree matches a checkpoint that satisfies the local\n" +
				"trust policy. It joins as a non-voter; use `cluster promote` to make it a voter.\n" +
				"The change is refused (few_cosigners), and nothing is recorded, if too few nodes are running to cosign it.\n" +
				"Exit status: 0 joined, 1 rejected or timed out. The command is safe to repeat.",
			Flags:  command.ClientFlags(waitFlag),
			Action: func(c *cli.Context) error { return watchNode(c, rectype.NodeAdded, (*joining.Watch).Join) },
		},
		{
			Name: "remove", Usage: "submit a signed proposal to remove a node, and wait for its removal",
			ArgsUsage: "FILE...|ID",
			Description: "FILE is a fully signed node.removed proposal. If the record is already on the log, give the\n" +
				"node's ID to wait without submitting. Removal fails with few_voters if too few voters would be running:\n" +
				"start the voters that are down, promote another node, or demote this node (`cluster demote ID`).\n" +
				"It fails with few_cosigners while too few nodes are running to cosign it.\n" +
				"The command waits while the node transfers its documents to the remaining nodes.\n" +
				"A removed node stops automatically and cannot be restarted.\n" +
				"Exit status: 0 removed, 1 rejected or timed out. The command is safe to repeat.",
			Flags:  command.ClientFlags(waitFlag),
			Action: func(c *cli.Context) error { return watchNode(c, rectype.NodeRemoved, (*joining.Watch).Leave) },
		},
	}
}

func watchNode(c *cli.Context, typ string, follow func(*joining.Watch, context.Context) error) error {
	args, err := command.Operands(c, 1, -1, "a signed proposal or a node ID")
	if err != nil {
		return err
	}
	w := &joining.Watch{Wait: c.Duration("wait"), Now: command.Now, Say: func(line string) {
		fmt.Fprintln(c.App.Writer, line)
	}}
	if w.ID, w.Notes, err = nodeOrProposal(args, typ); err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	w.Client, w.PolicyPath = s.Client, s.Cluster.PolicyPath()
	if w.Policy, err = cluster.ReadPolicy(w.PolicyPath); err != nil {
		return err
	}
	w.Draw, w.EndDraw = command.ProgressBar(c)
	defer w.EndDraw()
	if err = follow(w, c.Context); fault.Code(err) == "not_in_time" {
		err = fault.Refuse(fault.New("not_in_time", "", err.Error()).
			WithHint("submitted records remain in effect; run `" + c.Command.HelpName + " " + strings.Join(args, " ") +
				"` to continue waiting"))
	}
	return err
}

// nodeOrProposal interprets args as either the ID of a registered node or copies of a signed proposal of type typ.
func nodeOrProposal(args []string, typ string) (id string, notes [][]byte, err error) {
	if _, err := os.Stat(args[0]); err != nil && len(args) == 1 && cluster.ValidID(args[0]) {
		return args[0], nil, nil
	}
	p, err := proposal.ReadCopies(args)
	if err != nil {
		return "", nil, err
	}
	last := p.Records[len(p.Records)-1]
	both := len(p.Records) == 2 && typ == rectype.NodeAdded && p.Records[0].Record.Type == rectype.MemberAdmitted
	if r := last.Record; len(p.Records) != 1 && !both || r.Type != typ {
		return "", nil, fault.New("usage", args[0],
			"expected a proposal with one "+strings.TrimSuffix(typ, "/1")+" record, found "+r.Type).
			WithHint("use `milepost member apply` for other proposals")
	}
	for _, r := range p.Records {
		note, err := r.Note()
		if err != nil {
			return "", nil, fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
		}
		notes = append(notes, note)
	}
	return last.Record.Body.Get("id").Str, notes, nil
}
