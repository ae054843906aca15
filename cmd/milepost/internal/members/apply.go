package members

import (
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/agenda"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
)

func applyCommand() *cli.Command {
	return &cli.Command{
		Name: "apply", Usage: "submit a fully signed proposal", ArgsUsage: "FILE...",
		Description: "Separately signed copies of the same proposal are merged. The records are submitted in order.\n" +
			"If the command is interrupted, run it again: records that are on the log are not added twice.\n" +
			"Exit status: 0 acknowledged, 1 a signature is missing or the log rejected a record.",
		Flags: command.ClientFlags(command.JSONFlag, command.GovernorKeyFlag), Action: applyProposal,
	}
}

func applyProposal(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "a proposal file, or several copies of one")
	if err != nil {
		return err
	}
	p, err := proposal.ReadCopies(args)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(p.Records, func(r *record.Proposed) bool { return r.Needed() == 0 }) {
		protectUnfinished(c, p)
		_, err := p.Records[0].Note()
		return fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	answer, err := agenda.Submit(c.Context, s.Client, p)
	if code := fault.Code(err); code == "unknown" || code == "wrong_server_key" {
		// The proposal may have replaced the TLS key of the node that received it. Another node knows the outcome.
		if other, dialErr := command.Dial(c, true); dialErr == nil && other.Client.Address != s.Client.Address {
			s = other
			answer, err = agenda.Submit(c.Context, s.Client, p)
		}
	}
	if done := len(answer.Records); err != nil && done > 0 {
		fmt.Fprintf(c.App.ErrWriter, "milepost: stopped after %d of %d records; run the same command again to resume\n",
			done, len(p.Records))
	}
	if err != nil {
		return err
	}
	for i, a := range answer.Records {
		if a.Error != nil && (a.Error.Code == "prev" || a.Error.Code == "proposal_unsigned") {
			protect(c, s, p.Records[i])
		}
	}
	return printApplied(c, p, answer)
}

// protectUnfinished protects the decisions of a proposal that only some governors have signed.
func protectUnfinished(c *cli.Context, p *record.Proposal) {
	if !slices.ContainsFunc(p.Records, func(r *record.Proposed) bool { return agenda.Voidable(r.Record) && len(r.Sigs) > 0 }) {
		return
	}
	s, err := command.Dial(c, true)
	if err != nil {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: cannot contact a node: %v\n", err)
		return
	}
	for _, r := range p.Records {
		protect(c, s, r)
	}
}

// printApplied prints the result for each record of a proposal. It returns a refusal if any record was rejected.
func printApplied(c *cli.Context, p *record.Proposal, answer *client.SubmitAnswer) error {
	subjects := slices.DeleteFunc(agenda.Subjects(p), func(name string) bool { return name == "" })
	names, counts, policy := make([]string, len(p.Records)), map[string]int{}, false
	for i, r := range p.Records {
		names[i] = strings.TrimSuffix(r.Record.Type, "/1")
		if len(subjects) > 1 {
			names[i] = strings.TrimSpace(names[i] + " " + agenda.Subject(r.Record))
		}
		counts[answer.Records[i].Status]++
		policy = policy || r.Record.Body.Has("policy") && answer.Records[i].Error == nil
	}
	err := command.PrintAnswers(c, answer, names)
	if c.Bool("json") {
		return err
	}
	if len(subjects) > 1 {
		fmt.Fprintf(c.App.Writer, "%d records: %d new, %d applied earlier, %d not applied.\n",
			len(p.Records), counts["accepted"], counts["present"], counts["refused"])
	}
	if policy {
		fmt.Fprintln(c.App.Writer,
			"The trust policy has changed: publish the output of `milepost cluster policy`.\n"+
				"Holders of the old policy can update it from any new proof file with `milepost policy follow`.")
	}
	return err
}

// protect asks the nodes to stop a decision's subject from voiding it, and reports the result. It does nothing if the
// decision is unsigned or cannot be voided. s is nil when working offline.
func protect(c *cli.Context, s *command.Session, p *record.Proposed) {
	if !agenda.Voidable(p.Record) || len(p.Sigs) == 0 {
		return
	}
	member := agenda.Subject(p.Record)
	note := func(format string, args ...any) {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: "+format+"\n", args...)
	}
	if s == nil {
		note("%s can still void this decision by changing a key or role; "+
			"`milepost member apply` prevents that, even before all have signed", member)
		return
	}
	switch held, err := agenda.Hold(c.Context, s.Client, p); {
	case err != nil:
		note("cannot ask the nodes to protect the decision about %s: %v", member, err)
	case held.Holding == 0:
		note("no node protects this decision about %s; see docs/guides/operator/governance.md, Chained decisions", member)
	default:
		note("%d of %d nodes refuse key and role changes by %s until a decision about it is applied, or until %s",
			held.Holding, held.Nodes, member, held.Until)
	}
}
