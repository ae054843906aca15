package records

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

func recordCheckCommand() *cli.Command {
	return &cli.Command{
		Name: "check", Usage: "check whether a node would accept records, and show any warnings", ArgsUsage: "RECORD...",
		Description: "Nothing is added to the log. Warnings do not block submission, so submit a correct reading\n" +
			"unchanged even if it looks implausible. The exit status is 1 if a record would be rejected.",
		Flags: command.ClientFlags(command.JSONFlag), Action: checkRecords,
	}
}

// readNotes reads signed records from files and validates their format.
func readNotes(paths []string) (notes [][]byte, err error) {
	for _, path := range paths {
		note, err := files.Read(path, record.MaxBytes)
		if err != nil {
			return nil, err
		}
		if _, err := openNote(path, note); err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// openNote parses a signed record, with a specific hint if the file is an unsigned draft.
func openNote(path string, note []byte) (*record.Record, error) {
	r, err := record.Open(note)
	if err == nil {
		return r, nil
	}
	hint := fault.Hint(err)
	if _, derr := record.OpenDraft(string(note)); derr == nil {
		hint = "the file is a draft; sign it with `milepost record sign`"
	}
	return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(hint)
}

func checkRecords(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "one or more record files")
	if err != nil {
		return err
	}
	notes, err := readNotes(args)
	if err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	ans, err := s.Client.Check(c.Context, notes...)
	if err != nil {
		return err
	}
	errs := make([]*client.ErrorBody, len(ans.Records))
	for i, r := range ans.Records {
		errs[i] = r.Error
	}
	return command.PrintEach(c, ans, args, errs, "would be refused", func(i int, name string) {
		r := ans.Records[i]
		word := map[string]string{"acceptable": "would be accepted", "present": "already on the log"}[r.Status]
		fmt.Fprintf(c.App.Writer, "%s: %s, based on the log's current state\n", name, word)
		printWarnings(c.App.Writer, name, r.Warnings)
	})
}

// warningsTimeout limits the wait for a node's warnings before submission.
const warningsTimeout = 5 * time.Second

// warn prints a node's warnings about records before submission, and reports whether there were any. It is best
// effort and ignores request failures.
func warn(c *cli.Context, node *client.Client, notes [][]byte, names []string) (warned bool) {
	ctx, cancel := context.WithTimeout(c.Context, warningsTimeout)
	defer cancel()
	for lo := 0; lo < len(notes); lo += client.MaxCheck {
		hi := min(lo+client.MaxCheck, len(notes))
		ans, err := node.Check(ctx, notes[lo:hi]...)
		if err != nil {
			return warned
		}
		for i, r := range ans.Records {
			printWarnings(c.App.ErrWriter, names[lo+i], r.Warnings)
			warned = warned || len(r.Warnings) > 0
		}
	}
	return warned
}

func printWarnings(w io.Writer, name string, warnings []client.Warning) {
	for _, x := range warnings {
		fmt.Fprintf(w, "%s: warning: %s [%s]\n", name, x.Text, x.Code)
	}
}
