package records

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/record"
)

// PersonalCommand returns `milepost personal`.
func PersonalCommand() *cli.Command {
	return &cli.Command{
		Name: "personal", Usage: "commit to personal data without putting it on the log, and prove it later",
		Subcommands: []*cli.Command{
			{
				Name: "add", Usage: "add personal data commitments to an unsigned draft", ArgsUsage: "DRAFT FIELD[=VALUE]...",
				Description: "Records cannot be erased, so a record holds only a commitment, " +
					"which reveals nothing without\n" +
					"its opening. The openings and values are stored in DRAFT.opening; deleting that file erases them.\n" +
					"If FIELD is a body field, such as mark in plate.changed/1, the commitment is stored in that field.\n" +
					"If =VALUE is omitted, the value is read from standard input.",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "opening", Usage: "store the openings in `FILE`"},
					&cli.StringFlag{Name: "o",
						Usage: "write the draft to `FILE` instead of updating it in place; - is standard output"},
				},
				Action: personalAdd,
			},
			{
				Name: "open", Usage: "check values against a record's commitments, offline",
				ArgsUsage: "RECORD|FILE.mileproof OPENINGS...",
				Description: "With --policy, a proof file is verified first.\n" +
					"Exit status: 0 all values match, 1 a value does not match, 2 the check could not run.",
				Flags: []cli.Flag{command.PolicyFlag}, Action: personalOpen,
			},
		},
	}
}

func personalAdd(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a draft, and one or more fields")
	if err != nil {
		return err
	}
	r, err := readDraft(args[0])
	if err != nil {
		return err
	}
	at := c.String("opening")
	if at == "" {
		if args[0] == "-" {
			return fault.New("usage", "--opening", "a file for the openings is required").WithHint("add --opening FILE")
		}
		at = args[0] + attachment.Suffix
	}
	var openings []record.Opening
	in := bufio.NewReader(command.Keyboard(c))
	for _, a := range args[1:] {
		field, value, given := strings.Cut(a, "=")
		if !given {
			if value, err = ask(c, in, field); err != nil {
				return err
			}
		}
		key, err := record.NewCommitmentKey(rand.Reader)
		if err != nil {
			return err
		}
		openings = append(openings, record.NewOpening(key, r.ID, field, value))
	}
	text, err := record.Commit(r.Text, openings...)
	if err != nil {
		return fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err))
	}
	// Save the openings first, because the draft's commitments are useless without them.
	if err := attachment.AddOpenings(at, openings...); err != nil {
		return err
	}
	words, err := writeDraft(c, args[0], text)
	if err != nil {
		return err
	}
	for _, o := range openings {
		fmt.Fprintf(words, "%s: the record commits to it\n", o.Field)
	}
	fmt.Fprintf(words, "%s: contains the values; store it separately from the record, and delete it to erase them\n", at)
	return nil
}

// ask reads a value from standard input, which keeps the value out of the shell history.
func ask(c *cli.Context, in *bufio.Reader, field string) (string, error) {
	if command.IsTerminal(c.App.Reader) {
		fmt.Fprintf(c.App.ErrWriter, "%s: ", field)
	}
	line, err := in.ReadString('\n')
	line = strings.TrimRight(line, "\r\n")
	if line == "" {
		return "", fault.New("usage", field, "expected a value, as FIELD=VALUE or on standard input").Because(err)
	}
	return line, nil
}

func personalOpen(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a record or proof file, and one or more openings files")
	if err != nil {
		return err
	}
	b, err := readBundle(c, args[0])
	if err != nil {
		return err
	}
	var openings []record.Opening
	for _, path := range args[1:] {
		more, err := attachment.ReadOpenings(path)
		if err != nil {
			return err
		}
		openings = append(openings, more...)
	}
	out, refused := c.App.Writer, false
	opened, asked := map[string]bool{}, map[string]bool{}
	for _, o := range openings {
		if o.Field == record.AttachmentField {
			fmt.Fprintf(out, "%s: this opening is for an attachment; use `milepost attach check`\n", o.Field)
			continue
		}
		asked[o.Record] = true
		r, why := b.open(o)
		if why != "" {
			refused = true
			fmt.Fprintf(out, "%s = %s: DOES NOT BELONG: %s\n", o.Field, o.Value, why)
			continue
		}
		opened[o.Record+o.Commitment] = true
		fmt.Fprintf(out, "%s = %s: belongs to %s\n", o.Field, o.Value, nameRecord(r))
	}
	for _, r := range b.records {
		for _, p := range r.Commitments() {
			if asked[r.ID] && !opened[r.ID+p.Commitment] {
				fmt.Fprintf(out, "not opened: %s of %s\n", p.Field, nameRecord(r))
			}
		}
	}
	b.caveats(out)
	if refused {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}

// open returns the record that an opening matches, or the reason why there is no match.
func (b *bundle) open(o record.Opening) (*record.Record, string) {
	var of *record.Record
	for _, r := range b.records {
		if r.ID != o.Record {
			continue
		}
		of = r
		for _, p := range r.Commitments() {
			if p != (record.Committed{Commitment: o.Commitment, Field: o.Field}) {
				continue
			}
			if !o.Fits() {
				return nil, "the record commits to another value"
			}
			return r, ""
		}
	}
	if of == nil {
		return nil, "the record " + o.Record + " is not in the file"
	}
	return nil, "the record has no such commitment"
}
