package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/governance"
)

var signersFlag = &cli.StringFlag{Name: "signers",
	Usage: "comma-separated `NAMES` of the governors who will sign; their number must equal the threshold"}

func proposeCommand() *cli.Command {
	return &cli.Command{
		Name: "propose", Usage: "draft a governance record for the governors to sign", ArgsUsage: "TYPE [FIELD=VALUE...]",
		Description: "For example:\n" +
			"  milepost member propose member.admitted --request oslo.request " +
			"documents_checked=register_extract --signers A,B -o oslo.proposal\n" +
			"  milepost member propose member.suspended name=dealer.example/turin reason=fraud " +
			"--signers A,B -o turin.proposal\n" +
			"Types: " + strings.Join(proposal.Types(), ", ") + ".\n" +
			"The previous record, the policy after a node change, " +
			"and the next version or level are filled in from the log.\n" +
			"Write lists as a,b,c. A `node init` request for a new member and its node produces one proposal for both.\n" +
			"The draft is validated but not submitted. It takes effect after all the named governors have signed it\n" +
			"(`member sign`) and it has been submitted (`member apply`).",
		Flags: clientFlags(
			&cli.StringFlag{Name: "o", Usage: "write the proposal to `FILE` (default: TYPE.proposal)"},
			&cli.StringSliceFlag{Name: "request", Usage: "the applicant's request `FILE`, from `milepost member request`"},
			signersFlag,
			&cli.StringSliceFlag{Name: "remove", Usage: "with governors.changed: the `NAME` of a governor to remove"},
			&cli.StringFlag{Name: "policy", Usage: "use the trust policy in `FILE` instead of generating the default policy"},
			&cli.StringFlag{Name: "body", Usage: "read the fields from a JSON `FILE`"},
		),
		Action: propose,
	}
}

func propose(c *cli.Context) error {
	args, err := operands(c, 1, -1, "a type and its fields")
	if err != nil {
		return err
	}
	opt := proposal.Options{Body: jcs.Make(), Leaving: listedWords(c, "remove"),
		Signers: splitNames(c.String("signers")), Policy: c.String("policy"), Now: clock()}
	if opt.Type, err = proposal.TypeOf(args[0]); err != nil {
		return err
	}
	path := c.String("o")
	if path == "" {
		path = strings.TrimSuffix(opt.Type.Name, "/1") + ".proposal"
	}
	if err := requireNewProposal(path); err != nil {
		return err
	}
	if body := c.String("body"); body != "" {
		data, err := files.Read(body, record.MaxBytes)
		if err != nil {
			return err
		}
		if opt.Body, err = jcs.Read(data); err != nil {
			return fault.New("json_form", body, err.Error())
		}
	}
	if opt.Body, err = form.Fields(opt.Type, opt.Body, args[1:]); err != nil {
		return err
	}
	var node []*cluster.Request // request for the new member's node, if any
	for _, path := range listedFiles(c, "request") {
		all, err := proposal.ReadRequests(path)
		if err != nil {
			return err
		}
		if len(all) == 2 { // a combined request for a member and its node
			switch opt.Type.Name {
			case "member.admitted/1":
				node, all = all[1:], all[:1]
			case "node.added/1":
				all = all[1:]
			}
		}
		opt.Requests = append(opt.Requests, all...)
	}
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	if opt.State, err = s.governanceState(c, opt.Owner()); err != nil {
		return err
	}
	// The log does not check that the node's operator is a member, so check it here.
	if opt.Type.Name == "node.added/1" && len(opt.Requests) == 1 {
		member := opt.Requests[0].Details.Get("member").Str
		if _, err := s.client.Member(c.Context, member, false); fault.Code(err) == "no_member" {
			return fault.New("no_member", opt.Requests[0].Name, member+", the node's operator, is not yet a member").
				WithHint("admit it first: milepost member propose member.admitted")
		}
	}
	p, err := validDraft(opt)
	if err != nil {
		return err
	}
	whole := &record.Proposal{Records: []*record.Proposed{p}}
	if node != nil {
		opt.Type, opt.Body, opt.Requests = record.Lookup("node.added/1"), jcs.Make(), node
		if p, err = proposal.Draft(opt); err != nil {
			return err
		}
		if err := proposal.Refuses(opt.State, p, clock()); err != nil {
			return fault.Refuse(fault.New(fault.Code(err), node[0].Name, "the log would reject the node").Because(err).
				WithHint(fault.Hint(err)))
		}
		whole.Records = append(whole.Records, p)
	}
	return saveProposal(c, path, whole, opt.State)
}

// requireNewProposal prevents overwriting a file, which may already hold signatures.
func requireNewProposal(path string) error {
	if _, err := os.Lstat(path); err == nil && path != "-" {
		return fault.New("file_exists", path, "the file already exists").WithHint("choose another name with -o")
	}
	return nil
}

// validDraft drafts a record and checks it against the log's rules before anyone signs it.
func validDraft(opt proposal.Options) (*record.Proposed, error) {
	p, err := proposal.Draft(opt)
	if err != nil {
		return nil, err
	}
	if err := proposal.Refuses(opt.State, p, clock()); err != nil {
		return nil, fault.Refuse(fault.New(fault.Code(err), "", "the log would reject this record").Because(err).
			WithHint(fault.Hint(err)))
	}
	return p, nil
}

// saveProposal writes a proposal and, unless it goes to standard output, describes it.
func saveProposal(c *cli.Context, path string, p *record.Proposal, state *governance.State) error {
	if err := write(c, path, p.Bytes()); err != nil || path == "-" {
		return err
	}
	proposal.Show(c.App.Writer, p, state, clock())
	fmt.Fprintf(c.App.Writer, "\nWritten to %s. Each signer runs: milepost member sign %s --key KEYFILE\n", path, path)
	return nil
}

func splitNames(list string) (names []string) {
	for _, n := range strings.Split(list, ",") {
		if n = strings.TrimSpace(n); n != "" {
			names = append(names, n)
		}
	}
	return names
}
