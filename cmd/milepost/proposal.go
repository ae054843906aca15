package main

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

func signCommand() *cli.Command {
	return &cli.Command{
		Name: "sign", Usage: "add a signature to a proposal file", ArgsUsage: "FILE",
		Description: "Shows the proposal and, with --key, signs it in place. No node is required, but with --as MEMBER\n" +
			"the current values are fetched from a node and shown for comparison.",
		Flags: clientFlags(
			&cli.StringFlag{Name: "key", Usage: "the signing governor's key `FILE`"},
			&cli.BoolFlag{Name: "offline", Usage: "do not contact a node"},
			&cli.BoolFlag{Name: "yes", Usage: "sign without confirmation"},
		),
		Action: signProposal,
	}
}

func signProposal(c *cli.Context) error {
	args, err := operands(c, 1, 1, "one proposal file")
	if err != nil {
		return err
	}
	p, err := proposal.Read(args[0])
	if err != nil {
		return err
	}
	sit, err := proposalState(c, p)
	if err != nil {
		return err
	}
	proposal.Show(c.App.Writer, p, sit, clock())
	if sit == nil {
		fmt.Fprintln(c.App.Writer, "\nNo node was contacted, so only the new values are shown.")
	}
	if c.String("key") == "" {
		return nil
	}
	k, err := keyfile.ReadKeyFile(c.String("key"), passphrase(c))
	if err != nil {
		return err
	}
	if k.Use != keyfile.UseGovernor {
		return fault.New("key_use", c.String("key"), fmt.Sprintf("expected a governor key, found a %q key", k.Use))
	}
	s, err := k.Signer()
	if err != nil {
		return err
	}
	if err := confirm(c, s); err != nil {
		return err
	}
	n, err := p.Sign(s)
	if err != nil {
		return fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
	}
	if err := write(c, args[0], p.Bytes()); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "\nSigned by %s (key %s)%s.\n", s.Name(), certs.FormatID(s.ID()),
		map[bool]string{true: fmt.Sprintf(": %d records", n)}[n > 1])
	missing := map[string]bool{}
	for _, r := range p.Records {
		for _, name := range r.Missing() {
			missing[name] = true
		}
	}
	if len(missing) == 0 {
		fmt.Fprintf(c.App.Writer, "All have signed.\n")
	} else {
		fmt.Fprintf(c.App.Writer, "Not signed yet by %s: pass %s on to them.\n",
			strings.Join(slices.Sorted(maps.Keys(missing)), ", "), args[0])
	}
	return nil
}

// confirm asks for confirmation if standard input is a terminal.
func confirm(c *cli.Context, s certs.Signer) error {
	if c.Bool("yes") || !isTerminal(c.App.Reader) {
		return nil
	}
	fmt.Fprintf(c.App.ErrWriter, "\nSign this as %s? [y/N] ", s.Name())
	answer, _ := bufio.NewReader(keyboard{c}).ReadString('\n')
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return fault.Refuse(fault.New("not_confirmed", "", "nothing was signed"))
	}
	return nil
}

// optionalNodeTimeout limits the wait for a node in commands that can also work offline.
const optionalNodeTimeout = 5 * time.Second

// governanceState fetches and replays the governance history and, unless member is empty, that member's history.
func (s *session) governanceState(c *cli.Context, member string) (*governance.State, error) {
	var g *client.GovernanceAnswer
	var m *client.MemberAnswer
	err := client.Again(c.Context, func() (err error) {
		if g, err = s.client.Governance(c.Context, true); err == nil && member != "" {
			m, err = s.client.Member(c.Context, member, true)
		}
		return err
	})
	entries := []client.HistoryEntry(nil)
	switch {
	case err == nil:
		entries = g.History
		if m != nil {
			entries = append(entries, m.History...)
		}
	case fault.Code(err) == "no_member" && g != nil:
		entries = g.History
	default:
		return nil, err
	}
	shown := make([]governance.Entry, len(entries))
	for i, e := range entries {
		shown[i] = governance.Entry{Index: e.Index, Time: e.Time, Note: []byte(e.Note)}
	}
	return governance.Replay(g.Origin, shown, s.client.Address)
}

// proposalState fetches the state that a proposal would change. It returns nil when working offline or when no node
// is reachable.
func proposalState(c *cli.Context, p *record.Proposal) (*governance.State, error) {
	r := p.Records[0].Record
	if c.Bool("offline") || c.String("as") == "" || r.Type == "log.genesis/1" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(c.Context, optionalNodeTimeout)
	defer cancel()
	parent := c.Context
	c.Context = ctx
	defer func() { c.Context = parent }()
	s, err := dial(c, true)
	if err != nil {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: cannot contact a node: %v\n", err)
		return nil, nil
	}
	member := ""
	if r.Def.Owner != "" {
		member = r.Body.Get(r.Def.Owner).Str
	}
	sit, err := s.governanceState(c, member)
	if err != nil {
		return nil, err
	}
	if sit.Authority.Origin != r.Origin {
		return nil, fault.Refuse(fault.New("origin", "", "the proposal belongs to another log: "+r.Origin).
			WithHint("this cluster's log is " + sit.Authority.Origin + "; use --offline to sign without contacting it"))

	}
	return sit, nil
}

func applyCommand() *cli.Command {
	return &cli.Command{
		Name: "apply", Usage: "submit a fully signed proposal", ArgsUsage: "FILE...",
		Description: "Separately signed copies of the same proposal are merged.\n" +
			"Exit status: 0 acknowledged, 1 a signature is missing or the log rejected the proposal.",
		Flags: clientFlags(jsonFlag), Action: applyProposal,
	}
}

func applyProposal(c *cli.Context) error {
	args, err := operands(c, 1, -1, "a proposal file, or several copies of one")
	if err != nil {
		return err
	}
	p, err := proposal.ReadCopies(args)
	if err != nil {
		return err
	}
	var notes [][]byte
	for _, r := range p.Records {
		note, err := r.Note()
		if err != nil {
			return fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
		}
		notes = append(notes, note)
	}
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	ans, err := s.client.SubmitAgain(c.Context, notes...)
	if err != nil {
		return err
	}
	names := make([]string, len(notes))
	policy := false
	for i, r := range p.Records {
		names[i] = strings.TrimSuffix(r.Record.Type, "/1")
		policy = policy || r.Record.Body.Has("policy")
	}
	if err := printAnswers(c, ans, names); err != nil {
		return err
	}
	if policy && !c.Bool("json") {
		fmt.Fprintln(c.App.Writer,
			"The trust policy has changed: publish the output of `milepost cluster policy`.\n"+
				"Holders of the old policy can update it from any new proof file with `milepost policy follow`.")
	}
	return nil
}
