package clusters

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/verify/governance"
)

func statusCommand() *cli.Command {
	return &cli.Command{
		Name: "status", Usage: "show the leader and each node's health, lag and cosigning status",
		Description: "Lists all nodes, or only --node, and the log's problems. --watch redraws the screen every second,\n" +
			"or appends a line if the output is not a terminal. Without --as, the local node's key is used.\n" +
			"For scripts, --check ignores --node and sets the exit status: 0 the log accepts records, 1 it does not,\n" +
			"2 the check could not run, 3 the log accepts records but one more node failure could stop it.",
		Flags: command.ClientFlags(command.JSONFlag,
			&cli.BoolFlag{Name: "watch", Usage: "refresh every second until interrupted"},
			&cli.BoolFlag{Name: "check", Usage: "report whether the log accepts records, as one line of output and as the exit status"}),
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			if err := asOwnNode(c); err != nil {
				return err
			}
			l := &statusPoller{c: c, only: c.String("node")}
			if c.Bool("check") {
				// List all nodes even if --node is set, because fault tolerance depends on the state of every node.
				l.only = ""
				if c.Bool("watch") {
					return command.UsageError("--check and --watch cannot be combined")
				}
			}
			if c.Bool("watch") {
				tick := time.NewTicker(time.Second)
				defer tick.Stop()
				return health.Watch(c.Context, c.App.Writer, columns(c.App.Writer), c.Bool("json"), tick.C, l.poll)
			}
			o, err := l.poll(c.Context)
			if err != nil {
				return err
			}
			switch {
			case c.Bool("json"):
				err = json.NewEncoder(c.App.Writer).Encode(o)
			case c.Bool("check"):
				_, err = fmt.Fprintln(c.App.Writer, o.Reserve())
			default:
				_, err = fmt.Fprint(c.App.Writer, o.Screen(columns(c.App.Writer)))
			}
			if err == nil && c.Bool("check") {
				return o.Check()
			}
			if err == nil && o.Up() == 0 {
				err = fault.Refuse(fault.New("unreachable", "", "no node can be reached").
					WithHint("run `milepost doctor` to find the cause"))
			}
			return err
		},
	}
}

// asOwnNode sets --as, if it was not given, so that the command authenticates as the node whose keys are on this
// machine.
func asOwnNode(c *cli.Context) error {
	if c.String("as") != "" || command.ConnectsAsGovernor(c) {
		return nil
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	if here := cl.NodesHere(); len(here) > 0 {
		return c.Set("as", "node/"+here[0])
	}
	_, err = command.Dial(c, true)
	return err
}

// columns returns the terminal's width, or 0 if out is not a terminal.
func columns(out io.Writer) int {
	if !command.IsTerminal(out) {
		return 0
	}
	if o, ok := out.(*command.Output); ok {
		out = o.Writer
	}
	width, _, err := term.GetSize(int(out.(*os.File).Fd()))
	if err != nil {
		return 100
	}
	return max(width, 60)
}

// statusPoller polls the nodes of a cluster.
type statusPoller struct {
	c         *cli.Context
	only      string // node ID to poll; empty for all nodes
	nodes     []health.Node
	refreshed time.Time // time at which the node list was last refreshed
}

// poll returns a cluster overview. An unexpected TLS key may be the result of a recent rotation, so in that case
// poll refreshes the node list and retries.
func (l *statusPoller) poll(ctx context.Context) (*health.Overview, error) {
	o, err := l.once(ctx)
	if err == nil && slices.ContainsFunc(o.Nodes, func(v health.NodeView) bool { return v.Error != nil && v.Error.Code == "wrong_server_key" }) {
		l.nodes = nil
		return l.once(ctx)
	}
	return o, err
}

// once queries the nodes. It refreshes the node list every 30 seconds, and after a poll in which no node responded.
func (l *statusPoller) once(ctx context.Context) (*health.Overview, error) {
	if len(l.nodes) == 0 || time.Since(l.refreshed) > 30*time.Second {
		cl, err := command.LoadCluster(l.c)
		if err != nil {
			return nil, err
		}
		nodes, err := statusNodes(l.c, cl)
		if err != nil {
			return nil, err
		}
		if l.only != "" && !slices.ContainsFunc(nodes, func(n health.Node) bool { return n.ID == l.only }) {
			_, err := cl.Node(l.only)
			return nil, err
		}
		l.nodes, l.refreshed = nodes, time.Now()
	}
	o, err := health.Ask(ctx, l.nodes, l.only, command.Now)
	if err == nil && o.Up() == 0 {
		l.nodes = nil
	}
	if err == nil {
		o.UpgradeSteps = l.upgradeSteps(ctx, o)
	}
	return o, err
}

// upgradeSteps returns the pending upgrade steps according to the first up-to-date node that responds. It reads that
// node's local state, so it works without a leader.
func (l *statusPoller) upgradeSteps(ctx context.Context, o *health.Overview) []string {
	ctx, cancel := context.WithTimeout(ctx, health.Timeout)
	defer cancel()
	for _, n := range l.nodes {
		upToDate := func(v health.NodeView) bool { return v.Node == n.ID && v.Status != nil && v.Lag == 0 }
		if !slices.ContainsFunc(o.Nodes, upToDate) {
			continue
		}
		var g client.GovernanceAnswer
		if data, err := n.Client.Get(ctx, "/v1/governance"); err == nil && json.Unmarshal(data, &g) == nil && g.Closed == "" {
			return newUpgradePlan(g.Types, g.Level, o.Nodes).Steps()
		}
	}
	return nil
}

// statusNodes returns the nodes to query, with clients authenticated as the --as member.
func statusNodes(c *cli.Context, cl *cluster.Cluster) ([]health.Node, error) {
	s, err := command.DialAny(c)
	if err != nil && fault.Code(err) != "unreachable" {
		return nil, err
	}
	var met *client.Client
	var now []client.NodeAnswer
	if err == nil {
		met = s.Client
		if now, err = health.NodesNow(c.Context, s.Client); err != nil {
			switch fault.Code(err) {
			case "forbidden", "unauthenticated":
				return nil, err
			}
		}
	}
	nodes := health.Nodes(cl, met, now, func(id string) (*client.Client, error) {
		return cl.Client(id, c.String("as"), command.Passphrase(c))
	})
	markUnregistered(c.Context, met, nodes)
	return nodes, nil
}

// markUnregistered distinguishes the nodes that were never added from those that were removed. It reads the peer's
// local state, so it works without a leader. If the peer does not supply its history, the nodes are unchanged.
func markUnregistered(ctx context.Context, peer *client.Client, nodes []health.Node) {
	if !slices.ContainsFunc(nodes, func(n health.Node) bool { return n.State == "removed" }) {
		return
	}
	var g client.GovernanceAnswer
	if data, err := peer.Get(ctx, "/v1/governance?history=1"); err != nil || json.Unmarshal(data, &g) != nil {
		return
	}
	var entries []governance.Entry
	for _, e := range g.History {
		entries = append(entries, governance.Entry{Index: e.Index, Time: e.Time, Note: []byte(e.Note)})
	}
	state, err := governance.Replay(g.Origin, entries, peer.Address)
	if err != nil {
		return
	}
	for i, n := range nodes {
		if n.State == "removed" && !state.Authority.Governance.Gone(n.ID) {
			nodes[i].State = "unregistered"
		}
	}
}
