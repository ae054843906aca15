package importrun

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
)

const (
	// uploadedList is the name of a file in the FILE.openings directory. The file lists the IDs of the records whose
	// documents have all been uploaded.
	uploadedList      = "handed-in"
	concurrentUploads = 6
)

// uploader sends the attachments and costs of logged records to the nodes.
type uploader struct {
	*run
	attachments map[string][]string // maps each record ID to the names of its attachments
	completed   map[[16]byte]bool   // IDs of the records that earlier runs finished uploading

	mu      sync.Mutex // guards the fields below
	list    *os.File
	count   int   // number of records with at least one uploaded document
	problem error // the first problem that affected only one record
}

// upload continues where an earlier run stopped, and returns the number of records for which it uploaded documents.
func (r *run) upload(ctx context.Context) (int, error) {
	vehicles, err := r.openings.filesByVehicle()
	if err != nil || len(vehicles) == 0 {
		return 0, err
	}
	list, err := os.OpenFile(filepath.Join(string(r.openings), uploadedList), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return 0, err
	}
	defer list.Close()
	u := &uploader{run: r, list: list, attachments: attachmentsByRecord(r.plan), completed: map[[16]byte]bool{}}
	for lines := bufio.NewScanner(list); lines.Scan(); { // an unreadable line only causes a repeated upload
		id, _ := record.ParseUUID(lines.Text())
		u.completed[id] = true
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(concurrentUploads)
	for _, paths := range vehicles {
		if err := u.startVehicle(ctx, g, paths); err != nil {
			return 0, errors.Join(err, g.Wait())
		}
	}
	if err = g.Wait(); documents.NotYet(err) { // this log does not store documents
		return 0, nil
	}
	return u.count, cmp.Or(err, u.problem)
}

func attachmentsByRecord(plan *importplan.Plan) map[string][]string {
	names := map[string][]string{}
	for e := range plan.Entries(0) {
		switch d := e.Draft; {
		case len(d.Files) == 0:
		case d.Order == nil:
			names[d.ID] = d.Files
		default:
			// A visit uses the ID of its first line, and any line may be first, so list the files under every line's
			// ID.
			for _, line := range d.Order.Lines() {
				names[line.ID] = d.Files
			}
		}
	}
	return names
}

// startVehicle starts the uploads for the records in one vehicle's opening files.
func (u *uploader) startVehicle(ctx context.Context, g *errgroup.Group, paths []string) error {
	byRecord := map[string][]record.Opening{}
	for _, path := range paths {
		openings, err := attachment.ReadOpenings(path)
		if err != nil {
			return err
		}
		for _, o := range openings {
			if id, _ := record.ParseUUID(o.Record); !u.completed[id] {
				byRecord[o.Record] = append(byRecord[o.Record], o)
			}
		}
	}
	for id, openings := range byRecord {
		notes, _, err := u.journal.revisions(id)
		if err != nil {
			return err
		}
		g.Go(func() error {
			for _, note := range slices.Backward(notes) { // try each revision, newest first; at most one is on the log
				if err := u.send(ctx, note, openings); fault.Code(err) != "no_record" {
					return err
				}
			}
			return nil
		})
	}
	return nil
}

// send uploads the documents of one record.
func (u *uploader) send(ctx context.Context, note []byte, openings []record.Opening) error {
	rec, err := record.Open(note)
	if err != nil {
		return err
	}
	uploads, complete, problem := u.matchAttachments(rec, slices.Clone(openings))
	if costs := documents.Opened(rec, openings); !u.KeepCosts {
		uploads = append(uploads, costs...)
	} else if len(costs) > 0 {
		complete = false // a later run may upload the remaining documents
	}
	for _, document := range uploads {
		if _, err := document.Send(ctx, u.Client); err != nil && fault.Code(err) != "document_erased" {
			return err
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.problem = cmp.Or(u.problem, problem); len(uploads) > 0 {
		u.count++
	}
	if complete && (len(uploads) > 0 || problem != nil) {
		_, err = u.list.WriteString(rec.ID + "\n")
	}
	return err
}

// matchAttachments finds a record's attachment files and reports whether all were found. A returned error concerns
// only one file, so the others can still be uploaded.
func (u *uploader) matchAttachments(rec *record.Record, openings []record.Opening) ([]documents.Paper, bool, error) {
	var found []documents.Paper
	var problem error
	missing := len(rec.Attachments())
	for _, name := range u.attachments[rec.ID] {
		if missing == 0 { // the remaining files were added to the row after the record was signed
			break
		}
		document, err := u.match(rec, name, openings)
		if err != nil {
			problem = err
			continue
		}
		missing--
		// Use each opening only once, because a row may attach two files with the same content.
		openings = slices.DeleteFunc(openings, func(o record.Opening) bool { return o.Commitment == document.Digest })
		if err := document.Keepable(); err != nil {
			problem = cmp.Or[error](problem, fault.New(fault.Code(err), name, "the file is not uploaded").Because(err))
			continue
		}
		found = append(found, *document)
	}
	if missing > 0 && problem == nil {
		problem = fault.New("file", u.Path, "record "+rec.ID+" has attachments that no row of the file names")
	}
	return found, missing == 0, problem
}

func (u *uploader) match(rec *record.Record, name string, openings []record.Opening) (*documents.Paper, error) {
	path, err := importplan.AttachmentPath(filepath.Dir(u.Path), name)
	if err == nil {
		path, err = attachment.WithoutPlace(path)
	}
	if err != nil {
		return nil, err
	}
	return documents.Match(rec, path, openings)
}
