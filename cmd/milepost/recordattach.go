package main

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

// attachFlags say what is attached to a record, and how.
func attachFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringSliceFlag{Name: "attach", Usage: "attach a file, as `KIND=FILE`, such as invoice=scan.pdf; with --submit nodes keep it for who has a part in the matter; may be given again. The record gets a salted digest, whose opening is kept in FILE.opening"},
		&cli.BoolFlag{Name: "unsalted", Usage: "with --attach: the plain SHA-256, by which everybody who has the file can tell that it is this one"},
		&cli.BoolFlag{Name: "keep-place", Usage: "with --attach: leave in a photo where it was taken. Otherwise a copy without that is attached, FILE.noplace beside the original"},
		&cli.BoolFlag{Name: "keep-costs", Usage: "don't hand in to the nodes what --personal says of costs and amounts"},
	}
}

// attached is a file that a record names.
type attached struct {
	record.Attachment
	path    string
	opening *record.Opening // nil of a plain digest
	stays   error           // why it is not handed in
}

var errHasLocation = errors.New("the photo shows where it was taken")

// attach reads files, each given as KIND=FILE, for the record of an id.
func attach(c *cli.Context, id string, given []string) (all []attached, err error) {
	for _, g := range given {
		kind, path, ok := strings.Cut(g, "=")
		if !ok || kind == "" || path == "" {
			return nil, fault.New("usage", "--attach", "an attachment is given as KIND=FILE").WithHint("for example --attach invoice=scan.pdf")
		}
		var stays, noRoom error
		if attachment.IsStream(path) {
			stays = errors.New("it can be read only once")
		}
		if !c.Bool("keep-place") {
			if without, err := attachment.WithoutPlace(path); err != nil {
				fmt.Fprintf(c.App.ErrWriter, "%s: warning: the photo tells where it was taken, and the record names it as it is: %v\n", path, err)
				stays = errHasLocation
			} else if without != path {
				fmt.Fprintf(c.App.ErrWriter, "%s: it tells where it was taken; %s does not, and is attached instead\n", path, without)
				path = without
			}
		}
		if !c.Bool("unsalted") {
			noRoom = attachment.RoomBeside(path)
		}
		a, o, err := attachment.Of(record.Attachment{Kind: kind, Salted: !c.Bool("unsalted") && noRoom == nil}, id, path)
		if err != nil {
			return nil, err
		}
		if !c.Bool("keep-place") && stays != errHasLocation {
			warnOfLocation(c, path)
		}
		if noRoom != nil {
			fmt.Fprintf(c.App.ErrWriter, "%s: warning: the record gets its plain SHA-256, since no opening can be kept: %v\n", path, noRoom)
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

// keepAttached writes the openings of salted files beside them, before there is a
// record that they open. made are the files that were not there before.
func keepAttached(files []attached) (made []string, err error) {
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

// paper is a document that goes along with a record.
type paper struct {
	documents.Paper
	name string // that a person knows it by
}

// papersOf are the documents of a record that go along: what is attached, and the
// amounts in it. What nodes never keep is told, and stays with its author.
func papersOf(c *cli.Context, r *record.Record, files []attached, openings []record.Opening) (all []paper) {
	named := documents.Of(r)
	for i, f := range files { // the record names them first, in this order
		key := record.CommitmentKey{}
		if f.opening != nil {
			key = f.opening.Key
		}
		if f.stays != nil {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %s stays here: %v\n  `milepost document put` hands a file in\n", f.path, f.stays)
			continue
		}
		if err := named[i].Keepable(); err != nil {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %s stays here: %v\n  %s\n", f.path, err, fault.Hint(err))
			continue
		}
		all = append(all, paper{documents.FilePaper(named[i], key, f.path), f.path})
	}
	if c.Bool("keep-costs") {
		return all
	}
	for _, v := range documents.Opened(r, openings) {
		if record.IsAmount(v.Field) && v.Keepable() == nil {
			all = append(all, paper{v, v.Field})
		}
	}
	return all
}

// handIn sends documents after their record. That one does not arrive changes nothing
// about the record: it is told, and can be sent again.
func (out *sending) handIn(c *cli.Context, r *record.Record, all []paper) {
	words := c.App.Writer
	if c.Bool("json") {
		words = c.App.ErrWriter
	}
	for _, p := range all {
		a, err := p.Send(c.Context, out.session.client)
		switch {
		case err == nil:
			fmt.Fprintln(words, keptAt(p.name, &p.Paper, a))
		case p.Field != "" && documents.NotYet(err):
		default:
			file := p.name
			if p.Field != "" {
				file = "FILE" + attachment.Suffix
			}
			fmt.Fprintf(c.App.ErrWriter, "milepost: the record is on the log, but its document is not handed in yet: %s: %v [%s]\n"+
				"  send it again: milepost document put %x %s --as %s\n", p.name, err, fault.Code(err), r.Hash, file, r.Author)
		}
	}
}
