package members

import (
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/agenda"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/governance"
)

var SignersFlag = &cli.StringFlag{Name: "signers",
	Usage: "let only these comma-separated `NAMES` sign; their number must equal the threshold (default: any quorum)"}

func proposeCommand() *cli.Command {
	return &cli.Command{
		Name: "propose", Usage: "draft a governance record for the governors to sign", ArgsUsage: "TYPE [FIELD=VALUE...]",
		Description: "For example:\n" +
			"  milepost member propose member.admitted --request oslo.request " +
			"documents_checked=register_extract -o oslo.proposal\n" +
			"  milepost member propose member.suspended name=dealer.example/turin reason=fraud -o turin.proposal\n" +
			"Types: " + strings.Join(proposal.Types(), ", ") + ".\n" +
			"The previous record, the policy after a node change, " +
			"and the next version or level are filled in from the log.\n" +
			"Write lists as a,b,c. A `node init` request for a new member and its node produces one proposal for both.\n" +
			"With several requests or a directory, member.admitted drafts one batch and skips existing members.\n" +
			"The draft is validated but not submitted. It takes effect after enough governors have signed it\n" +
			"(`member sign`) and it has been submitted (`member apply`).",
		Flags: command.ClientFlags(
			&cli.StringFlag{Name: "o", Usage: "write the proposal to `FILE` (default: TYPE.proposal)"},
			&cli.StringSliceFlag{Name: "request", Usage: "the applicant's request `FILE`, from `milepost member request`; " +
				"with member.admitted, also a directory of *.request files"},
			&cli.BoolFlag{Name: "append", Usage: "add the decision to the proposal in -o FILE, to sign several together"},
			SignersFlag, command.GovernorKeyFlag,
			&cli.StringSliceFlag{Name: "remove", Usage: "with governors.changed: the `NAME` of a governor to remove"},
			&cli.StringFlag{Name: "policy", Usage: "use the trust policy in `FILE` instead of generating the default policy"},
			&cli.StringFlag{Name: "body", Usage: "read the fields from a JSON `FILE`"},
		),
		Action: propose,
	}
}

func propose(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "a type and its fields")
	if err != nil {
		return err
	}
	opt := proposal.Options{Body: jcs.Make(), Leaving: command.ListedWords(c, "remove"),
		Signers: command.SplitNames(c.String("signers")), Policy: c.String("policy")}
	if opt.Type, err = proposal.TypeOf(args[0]); err != nil {
		return err
	}
	path := c.String("o")
	if path == "" {
		path = strings.TrimSuffix(opt.Type.Name, "/1") + ".proposal"
	}
	var earlier *record.Proposal
	if c.Bool("append") && command.Exists(path) {
		earlier, err = proposal.Read(path)
	} else {
		err = RequireNewProposal(path)
	}
	if err != nil {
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
	applications, err := agenda.ReadApplications(command.ListedFiles(c, "request"))
	if err != nil {
		return err
	}
	batch := opt.Type.Name == rectype.MemberAdmitted && len(applications) > 0 &&
		(len(applications) > 1 || applications[0].Path != command.ListedFiles(c, "request")[0])
	members := append(agenda.Subjects(earlier), opt.Owner())
	for _, application := range applications {
		if application.Err != nil && !batch {
			return application.Err
		}
		for _, q := range application.Requests {
			members = append(members, memberOf(q))
		}
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	state, err := proposal.FetchState(c.Context, s.Client, append(members, opt.Body.Get("member").Str)...)
	if err != nil {
		return err
	}
	a, err := agenda.New(state, earlier, command.Now())
	if err != nil {
		return err
	}
	if batch {
		err = admitBatch(c, a, opt, applications)
	} else {
		err = addDecision(a, opt, applications)
	}
	if err != nil || len(a.Proposal.Records) == 0 {
		return err
	}
	return SaveProposal(c, path, a.Proposal, state)
}

// memberOf returns the member that a request is for, or that will operate the requested node.
func memberOf(q *cluster.Request) string {
	if q.Kind == cluster.AskNode {
		return q.Details.Get("member").Str
	}
	return q.Name
}

// addDecision adds one decision to an agenda. An admission also registers the applicant's node, if it has one.
func addDecision(a *agenda.Agenda, opt proposal.Options, applications []agenda.Application) error {
	if opt.Type.Name == rectype.MemberAdmitted && len(applications) == 1 {
		return a.Admit(opt, applications[0])
	}
	for _, application := range applications {
		requests := application.Requests
		if opt.Type.Name == rectype.NodeAdded {
			requests = requests[len(requests)-1:] // omit the request for membership, if there is one
		}
		opt.Requests = append(opt.Requests, requests...)
	}
	return a.Add(opt)
}

// admitBatch adds many admissions to an agenda. It reports every request that cannot be admitted, and then fails.
func admitBatch(c *cli.Context, a *agenda.Agenda, opt proposal.Options, applications []agenda.Application) error {
	skipped, failed := a.AdmitAll(opt, applications)
	if skipped > 0 {
		fmt.Fprintf(c.App.ErrWriter, "milepost: skipped %d of %d requests: already admitted, or repeated\n",
			skipped, len(applications))
	}
	if len(failed) == 0 {
		return nil
	}
	for _, application := range failed {
		err := application.Err
		if code := fault.Code(err); code == "usage" || code == "threshold" || code == "not_governor" {
			return err // the command is at fault, not the request
		}
		fmt.Fprintf(c.App.ErrWriter, "%s: %s [%s]\n", application.Path,
			strings.TrimPrefix(err.Error(), application.Path+": "), fault.Code(err))
	}
	return fault.Refuse(fault.New(fault.Code(failed[0].Err), "",
		fmt.Sprintf("%d of %d requests cannot be admitted, so no proposal was written", len(failed), len(applications))).
		WithHint("remove or replace the files listed above, and run the command again"))
}

// RequireNewProposal prevents overwriting a file, which may already hold signatures.
func RequireNewProposal(path string) error {
	if _, err := os.Lstat(path); err == nil && path != "-" {
		return fault.New("file_exists", path, "the file already exists").WithHint("choose another name with -o, or add to it with `milepost member propose --append`")
	}
	return nil
}

// ValidDraft drafts a record and checks it against the log's rules before anyone signs it.
func ValidDraft(opt proposal.Options) (*record.Proposed, error) {
	a, err := agenda.New(opt.State, nil, opt.Now)
	if err == nil {
		err = a.Add(opt)
	}
	if err != nil {
		return nil, err
	}
	return a.Proposal.Records[0], nil
}

// SaveProposal writes a proposal and, unless it goes to standard output, describes it.
func SaveProposal(c *cli.Context, path string, p *record.Proposal, state *governance.State) error {
	if err := p.CheckSize(); err != nil {
		return err
	}
	if err := command.Write(c, path, p.Bytes()); err != nil || path == "-" {
		return err
	}
	proposal.Show(c.App.Writer, p, state, command.Now())
	fmt.Fprintf(c.App.Writer, "\nWritten to %s. Each signer runs: milepost member sign %s --key KEYFILE\n", path, path)
	return nil
}
