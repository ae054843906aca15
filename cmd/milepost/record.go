package main

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render"
)

func recordCommand() *cli.Command {
	return &cli.Command{
		Name: "record", Usage: "create, sign, submit, import and show records",
		Subcommands: []*cli.Command{
			recordNewCommand(),
			{
				Name: "sign", Usage: "sign a draft with the author's key or, if the draft names an actor, with that actor's key",
				ArgsUsage: "DRAFT", Flags: []cli.Flag{configFlag, dirFlag, asFlag, keyFlag, outFlag},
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
				Flags: clientFlags(jsonFlag, outboxFlag, queueFlag), Action: submitRecords,
			},
			recordCheckCommand(),
			importCommand(),
			{
				Name: "show", Usage: "show a record from a file, or from the log by its leaf hash", ArgsUsage: "FILE|HASH",
				Flags: clientFlags(jsonFlag, &cli.BoolFlag{Name: "raw", Usage: "print the record's raw bytes"},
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
	args, err := operands(c, 1, 1, "one draft")
	if err != nil {
		return err
	}
	draft, err := readDraft(args[0])
	if err != nil {
		return err
	}
	if as := c.String("as"); as != draft.Author && sourceOf(c, "MILEPOST_AS", "as") == "flag --as" {
		return fault.New("usage", "--as", "the draft can be signed only by "+draft.Author+", its author").
			WithHint("create your own draft with `milepost record new`")
	}
	cl, err := loadCluster(c)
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
	return write(c, c.String("o"), note)
}

func submitRecords(c *cli.Context) error {
	args, err := operands(c, 1, -1, "one or more record files")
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
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	warn(c, s.client, notes, args)
	ans, err := s.client.SubmitAgain(c.Context, notes...)
	if err != nil {
		return orQueue(err)
	}
	return printAnswers(c, ans, args)
}

// printAnswers prints the result for each submitted record, labelled with its entry in names. It returns a refusal
// if any record was rejected.
func printAnswers(c *cli.Context, ans *client.SubmitAnswer, names []string) error {
	return printEach(c, ans, names, refusals(ans), "refused", func(i int, name string) {
		r := ans.Records[i]
		word := map[string]string{"accepted": "acknowledged", "present": "already on the log"}[r.Status]
		fmt.Fprintf(c.App.Writer, "%s: %s, log index %d, leaf hash %s\n", name, word, *r.Index, r.LeafHash)
		for _, g := range r.Ended {
			whom := cmp.Or(g.Member, "anyone with the link")
			fmt.Fprintf(c.App.Writer, "  the change of owner ended grant %s, which let %s read the history for %s\n",
				record.ShortHash(g.Hash), whom, strings.ReplaceAll(g.Purpose, "_", " "))
		}
	})
}

// refusals returns each record's error from a response, with nil for accepted records.
func refusals(ans *client.SubmitAnswer) []*client.ErrorBody {
	errs := make([]*client.ErrorBody, len(ans.Records))
	for i, r := range ans.Records {
		errs[i] = r.Error
	}
	return errs
}

// printEach prints a batch response, either as JSON or record by record. It prints rejections itself and passes the
// other records to the callback. It returns an error if any record was rejected.
func printEach(c *cli.Context, ans any, names []string, errs []*client.ErrorBody, refused string, good func(i int, name string)) error {
	asJSON := c.Bool("json")
	if asJSON {
		if err := json.NewEncoder(c.App.Writer).Encode(ans); err != nil {
			return err
		}
	}
	var status error
	for i, e := range errs {
		if e != nil {
			status = fault.Refuse(errShown)
		}
		switch {
		case asJSON:
		case e == nil:
			good(i, names[i])
		default:
			fmt.Fprintf(c.App.Writer, "%s: %s: %s [%s]\n", names[i], refused, e.Error, e.Code)
			if e.Hint != "" {
				fmt.Fprintf(c.App.Writer, "  hint: %s\n", e.Hint)
			}
		}
	}
	return status
}

func showRecord(c *cli.Context) error {
	args, err := operands(c, 1, 1, "a file, or a leaf hash")
	if err != nil {
		return err
	}
	var note []byte
	short := record.IsShortHash(args[0])
	if _, err := os.Stat(args[0]); err == nil {
		short = false
	}
	if raw, err := hex.DecodeString(args[0]); short || err == nil && len(raw) == 32 {
		s, err := dial(c, true)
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
		if note, err = s.client.Record(c.Context, [32]byte(raw), c.Bool("receipt")); err != nil {
			return err
		}
		if c.Bool("receipt") {
			return write(c, "-", note)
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
		return write(c, "-", note)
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
