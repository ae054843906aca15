package records

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/outbox"
)

var OutboxFlag = &cli.StringFlag{Name: "outbox", EnvVars: []string{"MILEPOST_OUTBOX"},
	Usage: "outbox `DIR`, for example on a USB drive (default: outbox/MEMBER in the cluster directory)"}

// OutboxCommand returns `milepost outbox`.
func OutboxCommand() *cli.Command {
	return &cli.Command{
		Name: "outbox", Usage: "list and send records queued while offline",
		Description: "`milepost record submit --queue` adds signed records to the outbox. A pending record exists only on\n" +
			"this machine and is NOT on the log. The directory can be flushed from another of the member's machines,\n" +
			"because flushing needs no record key.",
		Subcommands: []*cli.Command{
			{
				Name: "list", Usage: "list pending and refused records",
				Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.AsFlag,
					OutboxFlag, command.JSONFlag,
					&cli.BoolFlag{Name: "all", Usage: "also list acknowledged records"}},
				Action: listOutbox,
			},
			{
				Name: "flush", Usage: "submit the pending records in order, and set aside any that are refused",
				Description: "A flush can be interrupted and run again: no record is logged twice.\n" +
					"Exit status: 0 if all records were acknowledged, 1 if any was refused, 2 if any is still pending.",
				Flags: command.ClientFlags(OutboxFlag, command.JSONFlag,
					&cli.BoolFlag{Name: "again", Usage: "also resubmit refused records"},
					&cli.BoolFlag{Name: "receipts", Usage: "store each record's receipt (6 kB or more) in DIR/sent"}),
				Action: flushOutbox,
			},
		},
	}
}

// outboxConfig returns the outbox configuration of the member given with --as.
func outboxConfig(c *cli.Context) (outbox.Config, *cluster.Cluster, error) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return outbox.Config{}, nil, err
	}
	member := c.String("as")
	if member == "" {
		return outbox.Config{}, nil, fault.New("usage", "--as", "the member that owns the outbox is required").
			WithHint("add --as NAME, or set MILEPOST_AS; members are " + strings.Join(cl.MemberNames(), ", "))
	}
	cfg, err := MemberOutbox(c, cl, member)
	return cfg, cl, err
}

// openOutbox opens the outbox of the member given with --as.
func openOutbox(c *cli.Context) (*outbox.Queue, error) {
	cfg, _, err := outboxConfig(c)
	if err != nil {
		return nil, err
	}
	q, err := outbox.Open(cfg)
	if errors.Is(err, fs.ErrNotExist) {
		err = fault.New("file", cfg.Dir, "there is no outbox").
			WithHint("`milepost record submit --queue` creates one; --outbox DIR selects another directory")
	}
	return q, err
}

// MemberOutbox returns the outbox configuration of a member.
func MemberOutbox(c *cli.Context, cl *cluster.Cluster, member string) (cfg outbox.Config, err error) {
	cfg = outbox.Config{Dir: c.String("outbox"), Member: member, Now: command.Now}
	if cfg.Dir == "" {
		cfg.Dir = cl.Path("outbox", strings.ReplaceAll(member, "/", "_"))
	}
	cfg.Origin, err = cl.Origin()
	return cfg, err
}

var queueFlag = &cli.BoolFlag{Name: "queue", Usage: "store records in the outbox until they are acknowledged; works offline"}

// queueRecords queues signed records, tries to flush the outbox, and prints the state of each record under its name.
func queueRecords(c *cli.Context, notes [][]byte, names []string, uploads ...namedDocument) error {
	cfg, cl, err := outboxConfig(c)
	if err != nil {
		return err
	}
	for i, note := range notes {
		if err := admissible(cfg, cl, note); err != nil {
			return fault.New(fault.Code(err), names[i], err.Error()).WithHint(fault.Hint(err))
		}
	}
	q, err := outbox.Create(cfg)
	if err != nil {
		return err
	}
	if len(uploads) > 0 { // callers pass documents only when they queue a single record
		along := make([]documents.Paper, len(uploads))
		for i, p := range uploads {
			along[i] = p.Paper
		}
		if _, err := q.AddWith(notes[0], along...); err != nil {
			return err
		}
	}
	hashes, err := q.Add(notes...)
	if err != nil {
		return err
	}
	s, down := command.Dial(c, true)
	if down == nil {
		_, down = q.Flush(c.Context, outbox.Hasty(s.Client), outbox.FlushOptions{})
	}
	ans := struct {
		Records []outbox.Item `json:"records"`
	}{make([]outbox.Item, len(hashes))}
	errs := make([]*client.ErrorBody, len(hashes))
	for i, h := range hashes {
		if ans.Records[i], err = q.Find(h); err != nil {
			return err
		}
		errs[i] = ans.Records[i].Error
	}
	err = command.PrintEach(c, ans, names, errs, "refused", func(i int, name string) {
		switch it := ans.Records[i]; it.State {
		case outbox.Acknowledged:
			fmt.Fprintf(c.App.Writer, "%s: acknowledged, log index %d, leaf hash %s\n", name, *it.Index, it.LeafHash)
		default:
			fmt.Fprintf(c.App.Writer, "%s: pending, NOT acknowledged: on this machine only, leaf hash %s\n", name, it.LeafHash)
		}
	})
	if n, nerr := q.Documents(hashes[0]); nerr == nil && len(uploads) > 0 && !c.Bool("json") {
		if n == 0 {
			fmt.Fprintf(c.App.Writer, "documents handed in: %d\n", len(uploads))
		} else {
			fmt.Fprintf(c.App.Writer, "documents that wait with it: %d\n", n)
		}
	}
	if down == nil {
		return err
	}
	// The record is safely queued, so do not fail: a script would react to a failure by creating a duplicate record.
	if late := errors.As(down, new(outbox.Late)); late || client.IsDown(down) && err == nil {
		fmt.Fprintf(c.App.ErrWriter,
			"milepost: the outbox could not be sent now: %v\n  send it later: milepost outbox flush --as %s --outbox %s\n", down, c.String("as"), q.Dir())
		return err
	}
	return errors.Join(down, err)
}

// admissible performs the checks that need no node: author, origin, times and, if the key file is available, the
// signature.
func admissible(cfg outbox.Config, cl *cluster.Cluster, note []byte) error {
	r, err := cfg.Check(note)
	if err != nil {
		return err
	}
	if err := api.CheckTimes(r, command.Now()); err != nil {
		return err
	}
	k, err := keyfile.ReadKeyFile(cl.KeyPath(r.Author, keyfile.UseRecord), nil)
	if err != nil {
		return nil // the key is missing or encrypted; the node will check the signature
	}
	text, err := k.Public()
	if err != nil {
		return nil
	}
	v, err := certs.ParseVKey(text)
	if err != nil {
		return nil
	}
	for _, s := range r.Sigs {
		if s.Name == v.Name() && s.ID == v.ID() && !v.Verify([]byte(r.Text), s.Bytes) {
			return fault.New("signature", "", "the signature does not match the record").
				WithHint("the record was changed after it was signed: sign it again")
		}
	}
	return nil
}

// flush connects to a node and flushes an outbox.
func flush(c *cli.Context, q *outbox.Queue, opt outbox.FlushOptions) (outbox.Flushed, error) {
	s, err := command.Dial(c, true)
	if err != nil {
		return outbox.Flushed{}, err
	}
	return q.Flush(c.Context, outbox.Patient(s.Client), opt)
}

func flushOutbox(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	q, err := openOutbox(c)
	if err != nil {
		return err
	}
	done, down := flush(c, q, outbox.FlushOptions{Again: c.Bool("again"), Receipts: c.Bool("receipts")})
	pending, err := q.Pending()
	uploads, perr := q.Documents("")
	err = errors.Join(err, perr)
	if errors.As(down, new(outbox.Late)) && documents.NotYet(down) { // the log does not accept documents yet
		fmt.Fprintf(c.App.ErrWriter, "milepost: %v\n", down)
		down = nil
	}
	if down == nil {
		down = err
	}
	out := c.App.Writer
	if c.Bool("json") {
		err = json.NewEncoder(out).Encode(struct {
			Acknowledged int           `json:"acknowledged"`
			Present      int           `json:"present"`
			Refused      []outbox.Item `json:"refused"`
			Pending      []outbox.Item `json:"pending"`
			HandedIn     int           `json:"documents_handed_in"`
			Papers       int           `json:"documents_pending"`
		}{done.Accepted, done.Present, append([]outbox.Item{}, done.Refused...), pending, done.Documents, uploads})
		if err != nil {
			return err
		}
	} else {
		fmt.Fprintf(out, "%d acknowledged now, %d already on the log, %d refused, %d still pending\n", done.Accepted,
			done.Present, len(done.Refused), len(pending))
		if done.Documents+uploads > 0 {
			fmt.Fprintf(out, "%d documents handed in now, %d still pending\n", done.Documents, uploads)
		}
		for _, it := range done.Refused {
			printRefused(c, it)
		}
	}
	switch {
	case client.IsDown(down) && len(pending) > 0:
		return fault.New(fault.Code(down), "", fmt.Sprintf("pending, NOT acknowledged: %d. %v", len(pending), down)).
			WithHint("nothing is lost: run the command again when the connection is restored")
	case down != nil:
		return down
	case len(done.Refused) > 0:
		return fault.Refuse(command.ErrShown)
	}
	return nil
}

func printRefused(c *cli.Context, it outbox.Item) {
	fmt.Fprintf(c.App.Writer, "%s  %s\n", outboxLine(it, command.Now()), it.LeafHash)
	fmt.Fprintf(c.App.Writer, "  refused: %s [%s]\n", it.Error.Error, it.Error.Code)
	if it.Error.Hint != "" {
		fmt.Fprintf(c.App.Writer, "  hint: %s\n", it.Error.Hint)
	}
}

// outboxLine formats a record for a listing.
func outboxLine(it outbox.Item, now time.Time) string {
	what := it.Type + "  " + strings.Join(it.Subjects, ", ")
	if it.Type == "" {
		what = "a record that cannot be read"
	}
	return fmt.Sprintf("%-12s  queued %s  happened %s  %s", it.State, age(now.Sub(it.Queued)), it.EventTime, what)
}

// age formats an elapsed time in its largest unit.
func age(d time.Duration) string {
	switch {
	case d < time.Minute:
		return "just now"
	case d < time.Hour:
		return fmt.Sprintf("%d min ago", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h ago", int(d.Hours()))
	}
	return fmt.Sprintf("%d days ago", int(d.Hours()/24))
}

func listOutbox(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	q, err := openOutbox(c)
	if err != nil {
		return err
	}
	// Report unreadable files last, so that the other records are still listed.
	pending, perr := q.Pending()
	refused, rerr := q.Refused()
	sent, err := q.Acknowledged()
	var done []outbox.Item
	if c.Bool("all") {
		done, err = q.Sent()
	}
	err = errors.Join(perr, rerr, err)
	out := c.App.Writer
	if c.Bool("json") {
		items := append(append(append([]outbox.Item{}, pending...), refused...), done...)
		return cmp.Or(err, json.NewEncoder(out).Encode(struct {
			Dir          string        `json:"dir"`
			Pending      int           `json:"pending"`
			Refused      int           `json:"refused"`
			Acknowledged int           `json:"acknowledged"`
			Records      []outbox.Item `json:"records"`
		}{q.Dir(), len(pending), len(refused), sent, items}))
	}
	fmt.Fprintf(out, "Outbox of %s: %d pending, %d refused, %d acknowledged\n", c.String("as"), len(pending),
		len(refused), sent)
	if len(pending) > 0 {
		fmt.Fprintln(out, "Pending records are NOT acknowledged and exist only here. Send them with `milepost outbox flush`.")
	}
	for _, it := range pending {
		fmt.Fprintf(out, "%s  %s\n", outboxLine(it, command.Now()), it.LeafHash)
	}
	for _, it := range refused {
		printRefused(c, it)
	}
	for _, it := range done {
		fmt.Fprintf(out, "%s  log index %d  %s\n", outboxLine(it, command.Now()), *it.Index, it.LeafHash)
	}
	return err
}
