package records

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
)

// attachFlags returns the flags that attach files to a new record.
func attachFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringSliceFlag{Name: "attach",
			Usage: "attach `KIND=FILE`, such as invoice=scan.pdf, and upload it with --submit; may be repeated. The opening of its salted digest is stored in FILE.opening"},
		&cli.BoolFlag{Name: "unsalted", Usage: "with --attach: use the plain SHA-256, which anyone with the file can match"},
		&cli.BoolFlag{Name: "keep-place", Usage: "with --attach: keep a photo's location instead of attaching a cleaned copy"},
		&cli.BoolFlag{Name: "keep-costs", Usage: "do not upload the amounts given with --personal to the nodes"},
	}
}

// attached is a file that is attached to a record.
type attached struct {
	record.Attachment
	path    string
	opening *record.Opening // nil for an unsalted digest
	stays   error           // reason for not uploading the file; nil if it will be uploaded
}

var errHasLocation = errors.New("the photo shows where it was taken")

// attach hashes the files, given as KIND=FILE, for the record with this ID.
func attach(c *cli.Context, id string, given []string) (all []attached, err error) {
	for _, g := range given {
		kind, path, ok := strings.Cut(g, "=")
		if !ok || kind == "" || path == "" {
			return nil, fault.New("usage", "--attach", "an attachment is given as KIND=FILE").
				WithHint("for example --attach invoice=scan.pdf")
		}
		var stays, openingErr error
		if attachment.IsStream(path) {
			stays = errors.New("a pipe can be read only once")
		}
		if !c.Bool("keep-place") {
			if without, err := attachment.WithoutPlace(path); err != nil {
				fmt.Fprintf(c.App.ErrWriter, "%s: warning: the photo shows where it was taken and is attached unchanged: %v\n",
					path, err)
				stays = errHasLocation
			} else if without != path {
				fmt.Fprintf(c.App.ErrWriter, "%s shows where it was taken; attaching %s without the location\n", path, without)
				path = without
			}
		}
		if !c.Bool("unsalted") {
			openingErr = attachment.RoomBeside(path)
		}
		a, o, err := attachment.Of(record.Attachment{Kind: kind, Salted: !c.Bool("unsalted") && openingErr == nil}, id, path)
		if err != nil {
			return nil, err
		}
		if !c.Bool("keep-place") && stays != errHasLocation {
			warnOfLocation(c, path)
		}
		if openingErr != nil {
			fmt.Fprintf(c.App.ErrWriter,
				"%s: warning: the record gets its plain SHA-256, because the opening cannot be stored: %v\n", path, openingErr)
		}
		all = append(all, attached{a, path, o, stays})
	}
	return all, nil
}

// attachTo adds attachments to the text of a draft.
func attachTo(text string, files []attached) (string, error) {
	if len(files) == 0 {
		return text, nil
	}
	var as []record.Attachment
	for _, f := range files {
		as = append(as, f.Attachment)
	}
	text, err := record.Attach(text, as...)
	if err != nil {
		return "", fault.New(fault.Code(err), "--attach", err.Error()).WithHint(fault.Hint(err))
	}
	return text, nil
}

// saveAttachmentOpenings stores each salted attachment's opening next to the attached file, and returns the paths that it
// created. It must be called before the record is signed.
func saveAttachmentOpenings(files []attached) (made []string, err error) {
	for _, f := range files {
		if f.opening == nil {
			continue
		}
		at := f.path + attachment.Suffix
		if _, err := os.Lstat(at); errors.Is(err, fs.ErrNotExist) {
			made = append(made, at)
		}
		if err := attachment.AddOpenings(at, *f.opening); err != nil {
			return made, err
		}
	}
	return made, nil
}

// namedDocument is a document to upload with a record.
type namedDocument struct {
	documents.Paper
	name string // name used in messages
}

// documentsToUpload returns the attachments and amounts to upload with a record. It reports the files that cannot be
// uploaded.
func documentsToUpload(c *cli.Context, r *record.Record, files []attached, openings []record.Opening) (all []namedDocument) {
	named := documents.Of(r)
	for i, f := range files { // documents.Of lists attachments first, so named[i] belongs to files[i]
		key := record.CommitmentKey{}
		if f.opening != nil {
			key = f.opening.Key
		}
		if f.stays != nil {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %s was not uploaded: %v\n  upload it with `milepost document put`\n",
				f.path, f.stays)
			continue
		}
		if err := named[i].Keepable(); err != nil {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %s was not uploaded: %v\n  %s\n", f.path, err, fault.Hint(err))
			continue
		}
		all = append(all, namedDocument{documents.FilePaper(named[i], key, f.path), f.path})
	}
	if c.Bool("keep-costs") {
		return all
	}
	for _, v := range documents.Opened(r, openings) {
		if record.IsAmount(v.Field) && v.Keepable() == nil {
			all = append(all, namedDocument{v, v.Field})
		}
	}
	return all
}

// upload uploads the documents of a logged record. A failed upload does not affect the record; it is reported and
// can be repeated.
func (out *sending) upload(c *cli.Context, r *record.Record, all []namedDocument) {
	words := c.App.Writer
	if c.Bool("json") {
		words = c.App.ErrWriter
	}
	for _, p := range all {
		a, err := p.Send(c.Context, out.session.Client)
		switch {
		case err == nil:
			fmt.Fprintln(words, formatUpload(p.name, &p.Paper, a))
		case p.Field != "" && documents.NotYet(err):
		default:
			file := p.name
			if p.Field != "" {
				file = "FILE" + attachment.Suffix
			}
			fmt.Fprintf(c.App.ErrWriter, "milepost: the record is on the log, but its document was not uploaded: %s: %v [%s]\n"+
				"  send it again: milepost document put %x %s --as %s\n", p.name, err, fault.Code(err), r.Hash, file, r.Author)
		}
	}
}
