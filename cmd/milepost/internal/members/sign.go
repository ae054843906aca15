package members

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
	"github.com/milepost-log/milepost/cmd/milepost/internal/agenda"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

func signCommand() *cli.Command {
	return &cli.Command{
		Name: "sign", Usage: "add a signature to a proposal file", ArgsUsage: "FILE",
		Description: "Shows the proposal and, with --key, signs all its records in place. No node is required, but with\n" +
			"--as MEMBER, or the governor's own name, the current values are fetched and shown for comparison.",
		Flags: command.ClientFlags(
			&cli.StringFlag{Name: "key", Usage: "the signing governor's key `FILE`"},
			&cli.StringSliceFlag{Name: "except", Usage: "do not sign the decisions about this `MEMBER`"},
			&cli.BoolFlag{Name: "offline", Usage: "do not contact a node"},
			&cli.BoolFlag{Name: "yes", Usage: "sign without confirmation"},
		),
		Action: signProposal,
	}
}

func signProposal(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one proposal file")
	if err != nil {
		return err
	}
	p, err := proposal.Read(args[0])
	if err != nil {
		return err
	}
	chosen, err := without(p, command.ListedWords(c, "except"))
	if err != nil {
		return err
	}
	var k *keyfile.Key
	if c.String("key") != "" {
		if k, err = command.ReadGovernorKey(c); err != nil {
			return err
		}
	}
	s, state, err := proposalState(c, chosen, k)
	if err != nil {
		return err
	}
	proposal.Show(c.App.Writer, chosen, state, command.Now())
	if state == nil {
		fmt.Fprintln(c.App.Writer, "\nNo node was contacted, so only the new values are shown.")
	}
	valid := warnOfVoid(c, chosen, state)
	if k == nil {
		return nil
	}
	signer, err := k.Signer()
	if err != nil {
		return err
	}
	if err := refusePostdated(chosen); err != nil {
		return err
	}
	if err := confirm(c, signer); err != nil {
		return err
	}
	n, err := chosen.Sign(signer)
	if err == nil {
		err = p.CheckSize()
	}
	if err != nil {
		return fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
	}
	if err := command.Write(c, args[0], p.Bytes()); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "\nSigned by %s (key %s)%s.\n", signer.Name(), certs.FormatID(signer.ID()),
		map[bool]string{true: fmt.Sprintf(": %d records", n)}[n > 1])
	printOutlook(c, p, valid, args[0])
	for _, r := range chosen.Records {
		protect(c, s, r)
	}
	return nil
}

// without returns a proposal that shares p's records, except those about the given members or their nodes.
func without(p *record.Proposal, members []string) (*record.Proposal, error) {
	records := slices.Clone(p.Records)
	for _, name := range members {
		if !slices.Contains(agenda.Subjects(p), name) {
			return nil, fault.New("usage", "--except", "the proposal has no decision about "+name)
		}
		records = slices.DeleteFunc(records, func(r *record.Proposed) bool { return concerns(r, name) })
	}
	if len(records) == 0 {
		return nil, fault.New("usage", "--except", "no decision is left to sign")
	}
	return &record.Proposal{Records: records}, nil
}

// concerns reports whether a decision is about a member or its node.
func concerns(r *record.Proposed, member string) bool {
	return agenda.Subject(r.Record) == member || r.Record.Body.Get("member").Str == member
}

// refusePostdated rejects an unchained decision whose ID lies in the future. It would take precedence over decisions
// that the governors draft in the meantime, which the drafter may intend.
func refusePostdated(p *record.Proposal) error {
	for _, r := range p.Records {
		if drafted := record.UUIDTime(r.Record.UUID); r.Record.Unchained() && drafted.After(command.Now().Add(api.MaxAhead)) {
			return fault.Refuse(fault.New("future", "id", "the proposal is dated "+record.FormatUTC(drafted)).
				WithHint("check the clocks of this machine and of the machine that drafted it"))
		}
	}
	return nil
}

// warnOfVoid warns of each decision that can no longer be applied, and returns the others. A void decision can still be
// signed, because nodes then place a hold on its subject. The state is nil when working offline.
func warnOfVoid(c *cli.Context, p *record.Proposal, state *governance.State) (valid []*record.Proposed) {
	if state == nil {
		return p.Records
	}
	for _, r := range p.Records {
		if why := agenda.WhyVoid(state, r, command.Now()); why != "" {
			fmt.Fprintf(c.App.ErrWriter, "milepost: warning: the %s decision is already void: %s; draft and sign it again\n",
				strings.TrimSuffix(r.Record.Type, "/1"), why)
		} else {
			valid = append(valid, r)
		}
	}
	return valid
}

// printOutlook reports what a proposal still needs, after its valid and chosen records have been signed.
func printOutlook(c *cli.Context, p *record.Proposal, signed []*record.Proposed, path string) {
	var unsigned []string
	for _, name := range command.ListedWords(c, "except") {
		if slices.ContainsFunc(p.Records, func(r *record.Proposed) bool { return concerns(r, name) && r.Needed() > 0 }) {
			unsigned = append(unsigned, name)
		}
	}
	switch {
	case len(signed) == 0:
		fmt.Fprintf(c.App.Writer, "%s cannot be applied: draft and sign it again.\n", path)
	case len(unsigned) == 0 || slices.ContainsFunc(signed, func(r *record.Proposed) bool { return r.Needed() > 0 }):
		printMissing(c, &record.Proposal{Records: signed}, path)
	default:
		fmt.Fprintln(c.App.Writer, "The decisions that you signed can be applied.")
	}
	if len(unsigned) > 0 {
		fmt.Fprintf(c.App.Writer, "The decisions about %s still lack signatures.\n", strings.Join(unsigned, ", "))
	}
}

// printMissing names the governors whose signatures a proposal still needs.
func printMissing(c *cli.Context, p *record.Proposal, path string) {
	missing, needed := map[string]bool{}, 0
	for _, r := range p.Records {
		needed = max(needed, r.Needed())
		for _, name := range r.Missing() {
			missing[name] = true
		}
	}
	names := strings.Join(slices.Sorted(maps.Keys(missing)), ", ")
	switch first := p.Records[0]; {
	case needed == 0 && len(first.Sigs) < len(first.Signers):
		fmt.Fprintf(c.App.Writer, "Enough governors have signed.\n")
	case needed == 0:
		fmt.Fprintf(c.App.Writer, "All have signed.\n")
	case first.Needed() < len(first.Missing()):
		fmt.Fprintf(c.App.Writer, "Pass %s on to any %d of %s.\n", path, needed, names)
	default:
		fmt.Fprintf(c.App.Writer, "Not signed yet by %s: pass %s on to them.\n", names, path)
	}
}

// confirm asks for confirmation if standard input is a terminal.
func confirm(c *cli.Context, s certs.Signer) error {
	if c.Bool("yes") || !command.IsTerminal(c.App.Reader) {
		return nil
	}
	fmt.Fprintf(c.App.ErrWriter, "\nSign this as %s? [y/N] ", s.Name())
	answer, _ := bufio.NewReader(command.Keyboard(c)).ReadString('\n')
	if a := strings.ToLower(strings.TrimSpace(answer)); a != "y" && a != "yes" {
		return fault.Refuse(fault.New("not_confirmed", "", "nothing was signed"))
	}
	return nil
}

// Limits on the wait for a node in commands that can also work offline.
const (
	optionalNodeTimeout = 5 * time.Second
	timeoutPerRecord    = 100 * time.Millisecond // added for each record of a proposal
)

// GovernanceState fetches and replays the governance history and, unless member is empty, that member's history.
func GovernanceState(c *cli.Context, s *command.Session, member string) (*governance.State, error) {
	return proposal.FetchState(c.Context, s.Client, member)
}

// proposalState connects to a node and fetches the state that a proposal would change. It returns neither when working
// offline or when no node is reachable. The signer's key may be nil.
func proposalState(c *cli.Context, p *record.Proposal, signer *keyfile.Key) (s *command.Session,
	state *governance.State, err error) {
	r := p.Records[0].Record
	if c.Bool("offline") || c.String("as") == "" || r.Type == rectype.LogGenesis {
		return nil, nil, nil
	}
	ctx, cancel := context.WithTimeout(c.Context, optionalNodeTimeout+time.Duration(len(p.Records))*timeoutPerRecord)
	defer cancel()
	parent := c.Context
	c.Context = ctx
	defer func() { c.Context = parent }()
	s, err = command.Dial(c, true)
	if fault.Code(err) == "key_file" && signer != nil && signer.Name == c.String("as") {
		s, err = command.DialAsSigner(c, signer, c.String("node"))
	}
	if err != nil {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: cannot contact a node: %v\n", err)
		return nil, nil, nil
	}
	if state, err = proposal.FetchState(ctx, s.Client, agenda.Subjects(p)...); err != nil {
		return nil, nil, err
	}
	if state.Authority.Origin != r.Origin {
		return nil, nil, fault.Refuse(fault.New("origin", "", "the proposal belongs to another log: "+r.Origin).
			WithHint("this cluster's log is " + state.Authority.Origin + "; use --offline to sign without contacting it"))
	}
	return s, state, nil
}
