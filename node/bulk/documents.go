package bulk

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// files finds the files that a row names, from the directory of the table, and
// remembers whose they are.
func (r *run) files(d *importer.Draft) error {
	if len(d.Files) == 0 {
		return nil
	}
	id, found := d.ID, make([]string, len(d.Files))
	if d.Order != nil {
		id = d.Order.ID
	}
	for i, name := range d.Files {
		path := filepath.FromSlash(strings.ReplaceAll(name, `\`, "/")) // as Windows writes it
		if !filepath.IsLocal(path) {
			return fault.New("file", name, "the row names a file outside the directory of the table").WithHint("put the file there or below, and name it from there")
		}
		path = filepath.Join(filepath.Dir(r.Path), path)
		info, err := os.Stat(path)
		if err == nil && !info.Mode().IsRegular() {
			err = errors.New("it is no file")
		}
		if err != nil {
			return fault.New("file", path, "the row names this file, and it can't be read").Because(files.Bare(err))
		}
		found[i] = path
	}
	d.Files = found
	r.names(id, found)
	return nil
}

// names remembers which files the record of an id names.
func (r *run) names(id string, files []string) {
	if len(files) == 0 {
		return
	}
	if r.named == nil {
		r.named = map[string][]string{}
	}
	r.named[id] = files
}

// attach names the files of a row in the record of an id, by salted digests.
func (r *run) attach(text, id string, d *importer.Draft) (string, error) {
	var all []record.Attachment
	for _, path := range d.Files {
		path, err := attachment.WithoutPlace(path)
		if err != nil {
			return "", err
		}
		a, o, err := attachment.Of(record.Attachment{Kind: "document", Salted: true}, id, path)
		if err != nil {
			return "", err
		}
		if strings.HasPrefix(a.MediaType, "image/") {
			a.Kind = "photo"
		}
		r.out.keep(d.VIN, *o)
		all = append(all, a)
	}
	if len(all) == 0 {
		return text, nil
	}
	return record.Attach(text, all...)
}

// handedInFile lists, beside the openings, the records whose files and costs nodes keep.
const handedInFile = "handed-in"

// handIn gives the nodes the files of all records of this table that are on the log, and
// what their work cost. It goes on where an earlier run broke off, and returns of how
// many records.
func (r *run) handIn() (count int, err error) {
	paths, err := openingsIn(r.out.openings)
	if err != nil || len(paths) == 0 {
		return 0, err
	}
	list := filepath.Join(r.out.openings, handedInFile)
	before, err := os.ReadFile(list)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	done := map[string]bool{}
	for id := range strings.Lines(string(before)) {
		done[strings.TrimSpace(id)] = true
	}
	f, err := os.OpenFile(list, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var mu sync.Mutex
	var other error // of a single record
	g, ctx := errgroup.WithContext(r.ctx)
	g.SetLimit(6)
	for i := 0; i < len(paths); {
		by, of := map[string][]record.Opening{}, vehicleOf(paths[i])
		for ; i < len(paths) && vehicleOf(paths[i]) == of; i++ { // those of one record may be in two files
			openings, err := attachment.ReadOpenings(paths[i])
			if err != nil {
				return count, errors.Join(err, g.Wait())
			}
			for _, o := range openings {
				by[o.Record] = append(by[o.Record], o)
			}
		}
		for id, openings := range by {
			note, ok, err := r.journal.Note(id)
			if err != nil {
				return count, errors.Join(err, g.Wait())
			}
			if !ok || done[id] {
				continue
			}
			g.Go(func() error {
				all, whole, left := r.papers(id, note, openings)
				for _, v := range all {
					if _, err := v.Send(ctx, r.Client); fault.Code(err) == "no_record" {
						return nil // it was refused
					} else if err != nil && fault.Code(err) != "document_erased" {
						return err
					}
				}
				mu.Lock()
				defer mu.Unlock()
				other = cmp.Or(other, left)
				if len(all) > 0 {
					count++
				}
				if !whole {
					return nil
				}
				_, err := f.WriteString(id + "\n")
				return err
			})
		}
	}
	if err = g.Wait(); documents.NotYet(err) { // the files are handed over
		return 0, nil
	}
	return count, cmp.Or(err, other)
}

// openingsIn lists the files of openings in a directory, sorted.
func openingsIn(dir string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), attachment.Suffix) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, err
}

// vehicleOf is what the names of a vehicle's files of openings have in common; openingsIn
// lists them next to each other.
func vehicleOf(path string) string {
	name := strings.TrimSuffix(path, attachment.Suffix)
	if at := strings.LastIndexByte(name, '-'); at > 0 && strings.Trim(name[at+1:], "0123456789") == "" {
		return name[:at]
	}
	return name
}

// papers are the documents of a record that go to the nodes. whole says that no later
// run has more to send; left tells of a file that does not go, which holds up no other.
func (r *run) papers(id string, note []byte, openings []record.Opening) (all []documents.Paper, whole bool, left error) {
	rec, err := record.Open(note)
	if err != nil {
		return nil, false, err
	}
	costs, due := documents.Opened(rec, openings), len(rec.Attachments())
	for _, path := range r.named[id] {
		if due == 0 { // it was signed before the table named this file
			break
		}
		var p *documents.Paper
		if path, err = attachment.WithoutPlace(path); err == nil {
			p, err = documents.Match(rec, path, openings)
		}
		if err != nil {
			left = err
			continue
		}
		due--
		// A row may name the same bytes twice.
		openings = slices.DeleteFunc(openings, func(o record.Opening) bool { return o.Commitment == p.Digest })
		if err := p.Keepable(); err != nil {
			left = cmp.Or[error](left, fault.New(fault.Code(err), path, "it stays here").Because(err))
			continue
		}
		all = append(all, *p)
	}
	if due > 0 && left == nil {
		left = fault.New("file", r.Path, "record "+id+" has files that no row names")
	}
	if r.KeepCosts {
		return all, due == 0 && len(costs) == 0, left
	}
	return append(all, costs...), due == 0 && (len(all)+len(costs) > 0 || left != nil), left
}
