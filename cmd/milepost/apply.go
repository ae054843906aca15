package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/agenda"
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
		Flags: clientFlags(jsonFlag, governorKeyFlag), Action: applyProposal,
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
	if !slices.ContainsFunc(p.Records, func(r *record.Proposed) bool { return r.Needed() == 0 }) {
		protectUnfinished(c, p)
		_, err := p.Records[0].Note()
		return fault.Refuse(fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err)))
	}
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	answer, err := agenda.Submit(c.Context, s.client, p)
	if code := fault.Code(err); code == "unknown" || code == "wrong_server_key" {
		// The proposal may have replaced the TLS key of the node that received it. Another node knows the outcome.
		if other, dialErr := dial(c, true); dialErr == nil && other.client.Address != s.client.Address {
			s = other
			answer, err = agenda.Submit(c.Context, s.client, p)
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
	s, err := dial(c, true)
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
	err := printAnswers(c, answer, names)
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
