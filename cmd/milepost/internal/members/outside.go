package members

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// maxCertificate is the size limit of a trust anchor in bytes. Its base64 must leave space in a policy line of 4,096
// bytes for the authority's name and URL.
const maxCertificate = 2700

// OutsideCommand returns `milepost outside`.
func OutsideCommand() *cli.Command {
	draftFlags := func(more ...cli.Flag) []cli.Flag {
		return command.ClientFlags(append(more, SignersFlag,
			&cli.StringFlag{Name: "o", Usage: "write the proposal to `FILE` (default: outside.proposal)"})...)
	}
	return &cli.Command{
		Name: "outside", Usage: "manage the log's outside witnesses and RFC 3161 timestamp authorities",
		Description: "The trust policy lists the outside parties, so each change is a proposal for the governors to sign\n" +
			"(`member sign`) and for any member to submit (`member apply`). See docs/guides/operator/witnesses.md.",
		Subcommands: []*cli.Command{{
			Name: "list", Usage: "list the current witnesses and authorities", Flags: command.ClientFlags(),
			Action: listOutside,
		}, {
			Name: "keys", Usage: "print the origin and the log keys that a witness's operator needs",
			Flags: command.ClientFlags(), Action: printLogKeys,
		}, {
			Name: "add-witness", Usage: "draft a proposal to add a C2SP witness", ArgsUsage: "VKEY URL",
			Description: "VKEY is the witness's verifier key, and URL its submission prefix, without /add-checkpoint.",
			Flags:       draftFlags(), Action: addWitness,
		}, {
			Name: "remove-witness", Usage: "draft a proposal to remove a witness", ArgsUsage: "NAME",
			Flags: draftFlags(), Action: changeByName(withoutWitness),
		}, {
			Name: "add-authority", Usage: "draft a proposal to add a timestamp authority, or change its URL or interval",
			ArgsUsage:   "NAME CERTIFICATE URL",
			Description: "CERTIFICATE is a PEM or DER file with the certificate of the authority or of a CA above it.",
			Flags: draftFlags(&cli.DurationFlag{Name: "every", Value: 10 * time.Minute,
				Usage: "the `TIME` between timestamps while the log grows, from 1s to 24h"}),
			Action: addAuthority,
		}, {
			Name: "retire-authority", Usage: "draft a proposal to stop using an authority, but still trust its timestamps",
			ArgsUsage: "NAME", Flags: draftFlags(), Action: changeByName(withRetiredAuthority),
		}, {
			Name: "remove-authority", Usage: "draft a proposal to distrust all timestamps of an authority",
			ArgsUsage: "NAME", Flags: draftFlags(), Action: changeByName(withoutAuthority),
		}},
	}
}

// currentPolicy downloads the trust policy for a command that has no operands.
func currentPolicy(c *cli.Context) (*verify.Policy, error) {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return nil, err
	}
	s, err := command.Dial(c, false)
	if err != nil {
		return nil, err
	}
	text, err := s.Client.Get(c.Context, "/v1/policy")
	if err != nil {
		return nil, err
	}
	return verify.ParsePolicy(text)
}

func listOutside(c *cli.Context) error {
	policy, err := currentPolicy(c)
	if err != nil {
		return err
	}
	lines := governance.DescribeOutside(policy)
	if len(lines) == 0 {
		lines = []string{"The trust policy lists no outside witness and no timestamp authority."}
	}
	for _, line := range lines {
		fmt.Fprintln(c.App.Writer, line)
	}
	return nil
}

func printLogKeys(c *cli.Context) error {
	policy, err := currentPolicy(c)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, "origin", policy.Origin())
	var keys []string
	for _, key := range policy.Logs() {
		keys = append(keys, key.VKey())
	}
	slices.Sort(keys)
	for _, key := range keys {
		fmt.Fprintln(c.App.Writer, "key", key)
	}
	return nil
}

func addWitness(c *cli.Context) error {
	args, err := command.Operands(c, 2, 2, "the witness's verifier key and URL")
	if err != nil {
		return err
	}
	return draftPolicyChange(c, func(p *verify.Policy) (*verify.Policy, error) {
		return withWitness(p, args[0], args[1])
	})
}

func addAuthority(c *cli.Context) error {
	args, err := command.Operands(c, 3, 3, "a name, a certificate file and a URL")
	if err != nil {
		return err
	}
	authority := stamp.Authority{Name: args[0], URL: args[2], Interval: c.Duration("every")}
	if authority.Anchor, err = readAnchor(args[1]); err != nil {
		return err
	}
	return draftPolicyChange(c, func(p *verify.Policy) (*verify.Policy, error) {
		return withAuthority(p, authority)
	})
}

// readAnchor reads a file that holds exactly one unexpired certificate.
func readAnchor(path string) (*x509.Certificate, error) {
	data, err := files.Read(path, 1<<20)
	if err != nil {
		return nil, err
	}
	if block, rest := pem.Decode(data); block != nil {
		if next, _ := pem.Decode(rest); next != nil {
			return nil, fault.New("policy_outside", path, "the file has more than one PEM block").
				WithHint("give only the certificate that verifiers should trust")
		}
		data = block.Bytes
	}
	anchor, err := x509.ParseCertificate(data)
	switch {
	case err != nil:
		return nil, fault.New("policy_outside", path, "the file is not an X.509 certificate").Because(err)
	case len(data) > maxCertificate:
		return nil, fault.New("policy_outside", path, fmt.Sprintf("the certificate exceeds %d bytes", maxCertificate))
	case command.Now().After(anchor.NotAfter):
		return nil, fault.New("policy_outside", path, "the certificate has expired")
	}
	return anchor, nil
}

// changeByName returns the action of a command whose only operand names an outside party.
func changeByName(edit func(*verify.Policy, string) (*verify.Policy, error)) cli.ActionFunc {
	return func(c *cli.Context) error {
		args, err := command.Operands(c, 1, 1, "a name from `milepost outside list`")
		if err != nil {
			return err
		}
		return draftPolicyChange(c, func(p *verify.Policy) (*verify.Policy, error) { return edit(p, args[0]) })
	}
}

// draftPolicyChange writes a proposal that changes only the trust policy. No record type exists for that purpose, so
// the proposal is a node.changed record that repeats the registration of the first node.
func draftPolicyChange(c *cli.Context, edit func(*verify.Policy) (*verify.Policy, error)) error {
	path := cmp.Or(c.String("o"), "outside.proposal")
	if err := RequireNewProposal(path); err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	state, err := GovernanceState(c, s, "")
	if err != nil {
		return err
	}
	current := state.Authority.Governance
	policy, err := verify.ParsePolicy([]byte(current.Policy))
	if err != nil {
		return err
	}
	if policy, err = edit(policy); err != nil {
		return err
	}
	body := jcs.Make().With("id", jcs.Text(slices.Min(slices.Collect(maps.Keys(current.Nodes))))).
		With("policy", jcs.Texts(numberedPolicy(policy, len(current.Policies)+1)))
	draft, err := ValidDraft(proposal.Options{
		Type: record.Lookup(rectype.NodeChanged), Body: body, Signers: command.SplitNames(c.String("signers")),
		State: state, Now: command.Now(),
	})
	if err != nil {
		return err
	}
	if err := SaveProposal(c, path, &record.Proposal{Records: []*record.Proposed{draft}}, state); err != nil || path == "-" {
		return err
	}
	fmt.Fprintf(c.App.Writer, "Then any member runs: milepost member apply %s\n", path)
	return nil
}
