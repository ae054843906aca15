package records

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// sending holds the key and connection used to sign and submit a new record.
type sending struct {
	cluster *cluster.Cluster
	author  string
	signer  certs.Signer
	session *command.Session // nil with --queue
	keep    string           // path at which to save the signed record; may be empty
	ask     *asker           // asks the user whether to submit despite warnings; nil if non-interactive
}

// toSend determines the author, prompting if necessary, and calls readyToSend.
func toSend(c *cli.Context) (*sending, error) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil, err
	}
	author, err := authorOf(c, cl, terminal(c))
	if err != nil {
		return nil, err
	}
	return readyToSend(c, cl, author)
}

// draft initialises n with the given body and returns its text.
func (out *sending) draft(c *cli.Context, n *newDraft, body jcs.Value) (text string, err error) {
	if n.draft, err = emptyDraft(c, out.cluster, n.def, out.author); err != nil {
		return "", err
	}
	n.draft.Body = body
	return n.text()
}

// readyToSend loads the signing key and, unless --queue is set, connects to a node.
func readyToSend(c *cli.Context, cl *cluster.Cluster, author string) (*sending, error) {
	if c.String("o") == "-" {
		return nil, fault.New("usage", "-o", "standard output is reserved for the submission result").
			WithHint("specify a file")
	}
	s, err := signerOf(c, cl, author, c.String("actor"))
	if err != nil {
		return nil, err
	}
	out := &sending{cluster: cl, author: author, signer: s, keep: c.String("o")}
	if c.Bool("queue") {
		return out, nil
	}
	out.session, err = command.Dial(c, true)
	return out, err
}

// signerOf loads the record key of a member or, if actor is not empty, of that actor. --key overrides the path.
func signerOf(c *cli.Context, cl *cluster.Cluster, author, actor string) (certs.Signer, error) {
	holder, how := author, "specify the record key with --key FILE"
	if actor != "" {
		holder, how = author+"/"+actor, "specify the key of "+actor+" with --key FILE; `milepost key add --actor "+
			actor+"` creates and registers one"
	}
	s, err := command.RecordSigner(c, cl, holder)
	if err != nil {
		if hint := fault.Hint(err); hint != "" {
			how = hint
		}
		return nil, fault.New(fault.Code(err), "", err.Error()).WithHint(how)
	}
	return s, nil
}

// send signs and submits a record and prints the result. It saves the record so that identical bytes can be resent.
// With -o, the record is saved to that file before submission. Otherwise it is saved to ID.record if the outcome is
// unknown. A rejected record leaves no files.
func (out *sending) send(c *cli.Context, n *newDraft, text string, openings []record.Opening) error {
	note, err := record.Sign(text, out.signer)
	if err != nil {
		hint := fault.Hint(err)
		if n.def.Papers && len(n.files) == 0 {
			hint = "add --attach KIND=FILE"
		}
		return fault.New(fault.Code(err), "", err.Error()).WithHint(hint)
	}
	r, err := record.Open(note)
	if err != nil {
		return err
	}
	path, name := out.keep, n.def.Name
	opened, err := saveOpenings(c, openings)
	if err != nil {
		return err
	}
	made, err := saveAttachmentOpenings(n.files)
	if err != nil {
		return err
	}
	all := documentsToUpload(c, r, n.files, openings)
	if path != "" {
		name = path
		if err := command.Write(c, path, note); err != nil {
			return err
		}
	}
	notes, names := [][]byte{note}, []string{name}
	if out.session == nil {
		return queueRecords(c, notes, names, all...)
	}
	if warn(c, out.session.Client, notes, names) && !out.ask.yes("Submit anyway?") {
		forget(append(made, path, opened))
		return fault.New("usage", "", "nothing was sent").
			WithHint("submit a correct reading unchanged, even if it looks implausible")
	}
	ans, err := out.session.Client.SubmitAgain(c.Context, notes...)
	switch {
	case err == nil && ans.Records[0].Error != nil, client.NotTaken(err):
		forget(append(made, path, opened)) // the record was not accepted
	case err != nil:
		if path == "" {
			path = n.draft.ID + ".record"
			if werr := command.Write(c, path, note); werr != nil {
				fmt.Fprintf(c.App.ErrWriter, "milepost: cannot save the signed record: %v\n", werr)
				return err
			}
		}
		known := "the record may or may not be on the log"
		if client.NotSent(err) {
			known = "the record is NOT on the log: no node could accept it"
		}
		fmt.Fprintf(c.App.ErrWriter, "milepost: %s; the signed record is saved in %s\n"+
			"  to resend it: milepost record submit %s --as %s\n", known, path, path, n.draft.Author)
		for _, f := range n.files {
			fmt.Fprintf(c.App.ErrWriter, "  and then: milepost document put %s %s --as %s\n", path, f.path, n.draft.Author)
		}
	}
	if err != nil {
		return orQueue(err)
	}
	if err := command.PrintAnswers(c, ans, names); err != nil {
		return err
	}
	out.upload(c, r, all)
	return nil
}

// forget deletes the files created for a record that was not accepted.
func forget(files []string) {
	for _, file := range files {
		if file != "" {
			os.Remove(file)
		}
	}
}

// orQueue adds a hint about --queue if err means that the log is unavailable.
func orQueue(err error) error {
	var e *fault.Error
	if !client.IsDown(err) || !errors.As(err, &e) {
		return err
	}
	offered := *e // copy the error, which may be a shared value
	return offered.WithHint(strings.TrimPrefix(e.Hint+"; ", "; ") +
		"use --queue to save the record in the outbox, and `milepost outbox flush` to send it later")
}
