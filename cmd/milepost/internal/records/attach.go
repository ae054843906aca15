package records

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/record"
)

// OpeningFlag names files of openings. An opening is the secret needed to match a salted attachment to its record.
var OpeningFlag = &cli.StringSliceFlag{Name: "key", Usage: "an additional `FILE` of openings; may be repeated"}

// AttachCommand returns `milepost attach`.
func AttachCommand() *cli.Command {
	return &cli.Command{
		Name: "attach", Usage: "attach photos, invoices and other files to a record",
		Subcommands: []*cli.Command{
			{
				Name: "add", Usage: "add attachments to a draft, before it is signed", ArgsUsage: "DRAFT FILE...",
				Description: "The record holds the file's SHA-256, not the file. With --salt it holds a commitment instead,\n" +
					"which identifies the file only together with the opening stored in FILE.opening.\n" +
					"Store and share the opening together with the file.\n" +
					"The command warns if a file has, or may have, location metadata.",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "kind", Usage: "`KIND` of the files: photo, invoice, claim, decision ..."},
					&cli.StringFlag{Name: "media-type", Usage: "media `TYPE`, such as image/jpeg (default: detected)"},
					&cli.BoolFlag{Name: "salt", Usage: "use a salted digest, so that the file can be matched to the record only with its opening"},
					&cli.StringFlag{Name: "opening", Usage: "store the openings in `FILE` instead of next to the attachments"},
					&cli.StringFlag{Name: "o", Usage: "write the draft to `FILE` instead of in place; - is standard output"},
				},
				Action: attachAdd,
			},
			{
				Name: "check", Usage: "find out which record each file belongs to, offline", ArgsUsage: "RECORD|FILE.mileproof FILE...",
				Description: "A match shows only that the record's author attached this file. Add --policy to verify a proof file.\n" +
					"Exit status: 0 if every file matches, 1 if one does not, 2 if the check could not be run.",
				Flags: []cli.Flag{OpeningFlag, command.PolicyFlag, command.JSONFlag}, Action: attachCheck,
			},
		},
	}
}

func attachAdd(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a draft, and one or more files")
	if err != nil {
		return err
	}
	if c.String("kind") == "" {
		return fault.New("usage", "--kind", "the kind of attachment is required").
			WithHint("add --kind photo, invoice, report, claim ...")
	}
	r, err := readDraft(args[0])
	if err != nil {
		return err
	}
	var as []record.Attachment
	openings := map[string][]record.Opening{} // keyed by the path of the openings file
	for _, path := range args[1:] {
		a, o, err := attachment.Of(record.Attachment{Kind: c.String("kind"), MediaType: c.String("media-type"),
			Salted: c.Bool("salt")}, r.ID, path)
		if err != nil {
			return err
		}
		warnOfLocation(c, path)
		as = append(as, a)
		if o != nil {
			at := c.String("opening")
			if at == "" {
				at = path + attachment.Suffix
			}
			openings[at] = append(openings[at], *o)
		}
	}
	text, err := record.Attach(r.Text, as...)
	if err != nil {
		return fault.New(fault.Code(err), args[0], err.Error()).WithHint(fault.Hint(err))
	}
	// Store the openings first, because the draft's salted digests cannot be checked without them.
	for path, more := range openings {
		if err := attachment.AddOpenings(path, more...); err != nil {
			return err
		}
	}
	words, err := writeDraft(c, args[0], text)
	if err != nil {
		return err
	}
	for i, a := range as {
		hidden := "SHA-256 " + a.Digest
		if a.Salted {
			hidden = "salted"
		}
		fmt.Fprintf(words, "%s: attached as %s, %s, %d bytes, %s\n", args[i+1], a.Kind, a.MediaType, a.Bytes, hidden)
	}
	for path := range openings {
		fmt.Fprintf(words, "%s: store and share this opening together with the file\n", path)
	}
	return nil
}

// writeDraft writes a changed draft back to its file, or to the file given by -o. It returns the writer to which the
// caller should print messages.
func writeDraft(c *cli.Context, path, text string) (io.Writer, error) {
	if o := c.String("o"); o != "" {
		path = o
	}
	words := c.App.Writer
	if path == "-" {
		words = c.App.ErrWriter
	}
	return words, command.Write(c, path, []byte(text))
}

// warnOfLocation warns if a file that is about to be attached has, or may have, location metadata: the location
// could be a customer's home.
func warnOfLocation(c *cli.Context, path string) {
	switch cleaned, result := media.CleanFile(path); {
	case cleaned != nil:
		fmt.Fprintf(c.App.ErrWriter, "%s: warning: the photo's metadata (GPS or place name) shows where it was taken\n"+
			"  hint: the file is attached unchanged; `milepost record new --attach` removes the location\n", path)
	case result == media.LocationUnchecked:
		fmt.Fprintf(c.App.ErrWriter,
			"%s: warning: the file could not be checked for location data and may show where it was taken\n", path)
	}
}

func attachCheck(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a record or a proof file, and one or more files")
	if err != nil {
		return err
	}
	b, err := readBundle(c, args[0])
	if err != nil {
		return err
	}
	openings, err := openingsFor(c, args[1:])
	if err != nil {
		return err
	}
	found, err := attachment.Match(b.records, args[1:], openings)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		err = attachJSON(c, b, found)
	} else {
		attachText(c.App.Writer, b, found)
	}
	for _, f := range found.Files {
		if err == nil && len(f.Of) == 0 {
			err = fault.Refuse(command.ErrShown)
		}
	}
	return err
}

func attachText(out io.Writer, b *bundle, found *attachment.Presented) {
	for _, f := range found.Files {
		for _, s := range f.Of {
			fmt.Fprintf(out, "%s: belongs to %s (attachment %d, %s)\n", f.Name, nameRecord(s.Record), s.Number, s.Kind)
		}
		if len(f.Of) > 0 {
			continue
		}
		fmt.Fprintf(out, "%s: BELONGS TO NO RECORD here; SHA-256 %x\n", f.Name, f.SHA256)
		if f.Closed > 0 {
			fmt.Fprintf(out, "  hint: %d salted attachments have its size; ask for the opening that goes with the file (%s%s)\n", f.Closed, f.Name, attachment.Suffix)
		}
	}
	for _, s := range found.Missing {
		fmt.Fprintf(out, "not presented: attachment %d (%s, %d bytes) of %s\n", s.Number, s.Kind, s.Bytes, nameRecord(s.Record))
	}
	b.caveats(out)
}

// caveats prints which checks were not performed.
func (b *bundle) caveats(out io.Writer) {
	if b.withheld > 0 {
		fmt.Fprintf(out, "Note: the contents of %d records are withheld, so their attachments cannot be matched.\n", b.withheld)
	}
	switch {
	case b.checked:
		fmt.Fprintln(out, "The proof file verifies.")
	case b.isProof:
		fmt.Fprintln(out, "Note: the proof file itself was not checked; add --policy, or run `milepost verify`.")
	default:
		fmt.Fprintln(out, "Note: the record's signature and its inclusion in the log were not checked.")
	}
}

type attachedJSON struct {
	Record     string `json:"record"` // record ID
	LeafHash   string `json:"leaf_hash,omitempty"`
	Type       string `json:"type"`
	Author     string `json:"author"`
	Attachment int    `json:"attachment"`
	Kind       string `json:"kind"`
	Bytes      int64  `json:"bytes"`
	Salted     bool   `json:"salted"`
}

func slotJSON(slots []attachment.Slot) []attachedJSON {
	out := []attachedJSON{}
	for _, s := range slots {
		j := attachedJSON{Record: s.Record.ID, Type: s.Record.Type, Author: s.Record.Author, Attachment: s.Number,
			Kind: s.Kind, Bytes: s.Bytes, Salted: s.Salted}
		if s.Record.Note != nil {
			j.LeafHash = fmt.Sprintf("%x", s.Record.Hash)
		}
		out = append(out, j)
	}
	return out
}

func attachJSON(c *cli.Context, b *bundle, found *attachment.Presented) error {
	type file struct {
		File      string         `json:"file"`
		Bytes     int64          `json:"bytes"`
		SHA256    string         `json:"sha256"`
		BelongsTo []attachedJSON `json:"belongs_to"`
	}
	out := struct {
		Files        []file         `json:"files"`
		NotPresented []attachedJSON `json:"not_presented"`
		Withheld     int            `json:"withheld"`
		Verified     bool           `json:"proof_verified"`
	}{[]file{}, slotJSON(found.Missing), b.withheld, b.checked}
	for _, f := range found.Files {
		out.Files = append(out.Files, file{filepath.Base(f.Name), f.Bytes, fmt.Sprintf("%x", f.SHA256), slotJSON(f.Of)})
	}
	enc := json.NewEncoder(c.App.Writer)
	enc.SetIndent("", "  ")
	return enc.Encode(out)
}
