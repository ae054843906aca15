package records

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render"
)

// RecordCommand returns `milepost record`.
func RecordCommand() *cli.Command {
	return &cli.Command{
		Name: "record", Usage: "create, sign, submit, correct, import and show records",
		Subcommands: []*cli.Command{
			recordNewCommand(),
			{
				Name: "sign", Usage: "sign a draft with the author's key or, if the draft names an actor, with that actor's key",
				ArgsUsage: "DRAFT", Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.AsFlag,
					command.KeyFlag, command.OutFlag},
				Action: signRecord,
			},
			{
				Name: "submit", Usage: "send signed records to a node and wait until they are acknowledged",
				ArgsUsage: "RECORD...",
				Description: "With --queue, records are saved in the member's outbox and then sent with " +
					"any others queued there.\n" +
					"If no node is reachable they remain queued: `pending` is NOT acknowledged, " +
					"although the exit status is 0.\n" +
					"List queued records with `milepost outbox list`, and send them with `milepost outbox flush`.",
				Flags: command.ClientFlags(command.JSONFlag, OutboxFlag, queueFlag), Action: submitRecords,
			},
			withdrawCommand(), amendCommand(), disputeCommand(),
			recordCheckCommand(),
			importCommand(),
			{
				Name: "show", Usage: "show a record from a file, or from the log by its leaf hash", ArgsUsage: "FILE|HASH",
				Flags: command.ClientFlags(command.JSONFlag,
					&cli.BoolFlag{Name: "raw", Usage: "print the record's raw bytes"},
					&cli.BoolFlag{Name: "receipt", Usage: "print the record's inclusion proof as a C2SP tlog-proof"},
					&cli.StringFlag{Name: "vehicle",
						Usage: "the vehicle's `VIN`, which allows HASH to be shortened to 8 digits"}),
				Action: showRecord,
			},
			recordTypesCommand(), recordExampleCommand(), recordSchemaCommand(), recordDocsCommand(),
		},
	}
}

func signRecord(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one draft")
	if err != nil {
		return err
	}
	draft, err := readDraft(args[0])
	if err != nil {
		return err
	}
	if as := c.String("as"); as != draft.Author && command.SourceOf(c, "MILEPOST_AS", "as") == "flag --as" {
		return fault.New("usage", "--as", "the draft can be signed only by "+draft.Author+", its author").
			WithHint("create your own draft with `milepost record new`")
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	s, err := signerOf(c, cl, draft.Author, draft.Actor)
	if err != nil {
		return err
	}
	note, err := record.Sign(draft.Text, s)
	if err != nil {
		return err
	}
	return command.Write(c, c.String("o"), note)
}

func submitRecords(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "one or more record files")
	if err != nil {
		return err
	}
	notes, err := readNotes(args)
	if err != nil {
		return err
	}
	if c.Bool("queue") {
		return queueRecords(c, notes, args)
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	warn(c, s.Client, notes, args)
	ans, err := s.Client.SubmitAgain(c.Context, notes...)
	if err != nil {
		return orQueue(err)
	}
	return command.PrintAnswers(c, ans, args)
}

func showRecord(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "a file, or a leaf hash")
	if err != nil {
		return err
	}
	var note []byte
	short := record.IsShortHash(args[0])
	if _, err := os.Stat(args[0]); err == nil {
		short = false
	}
	if raw, err := hex.DecodeString(args[0]); short || err == nil && len(raw) == 32 {
		s, err := command.Dial(c, true)
		if err != nil {
			return err
		}
		if short {
			if args[0], err = findRecord(c, s, args[0]); err != nil {
				return err
			}
			if raw, err = hex.DecodeString(args[0]); err != nil {
				return err
			}
		}
		if note, err = s.Client.Record(c.Context, [32]byte(raw), c.Bool("receipt")); err != nil {
			return err
		}
		if c.Bool("receipt") {
			return command.Write(c, "-", note)
		}
	} else if note, err = files.Read(args[0], record.MaxBytes); err != nil {
		return err
	}
	r, err := openNote(args[0], note)
	if err != nil {
		return err
	}
	out := c.App.Writer
	if c.Bool("raw") {
		return command.Write(c, "-", note)
	}
	if c.Bool("json") {
		_, err := fmt.Fprintln(out, string(r.Envelope.Bytes()))
		return err
	}
	what, mileage := render.Describe(r)
	fmt.Fprintf(out, "type       %s: %s\n", r.Type, what)
	if mileage != "" {
		fmt.Fprintf(out, "mileage    %s\n", mileage)
	}
	fmt.Fprintf(out, "belongs to %s\n", strings.Join(r.Subjects, ", "))
	fmt.Fprintf(out, "happened   %s (to the %s)\n", record.FormatTime(r.EventTime), r.Precision)
	fmt.Fprintf(out, "signed     %s by %s, key %08x; this command does not verify the signature\n",
		record.FormatTime(r.Captured), r.Author, r.Sigs[0].ID)
	if r.Actor != "" {
		fmt.Fprintf(out, "actor      %s, to whom the key is bound\n", r.Actor)
	}
	for _, a := range r.Attachments() {
		how := "SHA-256"
		if a.Salted {
			how = "salted commitment"
		}
		fmt.Fprintf(out, "attached   %s: %d bytes, %s, %s %s\n", a.Kind, a.Bytes, a.MediaType, how, a.Digest)
	}
	fmt.Fprintf(out, "id         %s\nleaf hash  %x\nlog        %s\n", r.ID, r.Hash, r.Origin)
	fmt.Fprintf(out, "body       %s\n", r.Body.Bytes())
	return nil
}
