package bulk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// Rows are looked up, signed, kept and sent in batches. Large ones keep the nodes busy
// while their disks write; on a slow line they would outlast a node's patience.
const (
	smallBatch = 500
	largeBatch = client.MaxNotes
	quickRow   = time.Millisecond // batches are large while a row takes less than this to send
)

// Options say what is imported, and how.
type Options struct {
	Path     string                // of the file
	Reader   *importer.Reader      // which reads it
	Vehicles map[string]record.VIN // by the names that the file has for them
	Journal  string                // the file that remembers what was signed; "" for Path and .journal
	Names    string                // the file that remembers names of vehicles
	Dry      bool                  // sign and send nothing
	Warn     bool                  // ask the node about each reading beforehand
	Confirm  []string              // what a person has seen: see Confirms

	KeepCosts bool // hand in to no node what orders cost

	// Who enters the records. A dry run may do without, and tells Unasked.
	Client  *client.Client
	Unasked error
	Member  string
	Zone    *time.Location // of the member
	Origin  string
	Signer  certs.Signer

	Now         func() time.Time
	Progress    func(read int64) // told how far the file was read; may be nil
	EndProgress func()
}

// run is one run of an import.
type run struct {
	Options
	ctx     context.Context
	journal *importer.Journal // nil in a dry run
	own     *ownRecords
	labels  labels
	told    told
	named   map[string][]string // files that records name, by the records' ids

	in, present, refused int // rows
	earlier              int // of those that are present: sent under another journal

	batch []importer.Row
	size  int // at which it is full
	out   outgoing
	sent  *submission // whose answers are not in yet
}

// Import enters the rows of a file and tells what became of them: the counts on out, or
// in a dry run all, and the rest on errs.
func Import(ctx context.Context, opt Options, out, errs io.Writer) (refused int, err error) {
	r := &run{Options: opt, ctx: ctx, own: newOwnRecords(opt.Client), size: smallBatch}
	r.out.openings = r.Path + ".openings"
	r.rememberLabels(r.Vehicles)
	if !r.Dry {
		done, err := r.openJournal()
		if err != nil {
			return 0, err
		}
		defer done()
	}
	err = r.run()
	if ctx.Err() != nil && err != nil {
		err = fault.New("interrupted", r.Path, "stopped before its end").WithHint("run the same command again: it goes on, and nothing is entered twice")
	}
	if r.EndProgress != nil {
		r.EndProgress()
	}
	if r.in > 0 && !r.Dry {
		if err := r.keepLabels(); err != nil {
			fmt.Fprintf(errs, "milepost: note: the names of vehicles can't be kept for the next import: %v\n", err)
		}
	}
	if err == nil && !r.Dry {
		if n, cerr := r.handIn(); cerr != nil {
			fmt.Fprintf(errs, "milepost: note: files and costs are not all with the nodes: %v; run the same command again\n", cerr)
		} else if n > 0 {
			fmt.Fprintf(errs, "milepost: note: nodes keep the files and costs of %d records, for who may open them\n", n)
		}
	}
	r.summary(out, errs)
	if err == nil && r.in+r.present+r.refused+r.told.thinned == 0 {
		err = fault.New("import_empty", r.Path, "there is no row in it: nothing was read").WithHint("was the export empty?")
	}
	return r.refused, err
}

func (r *run) openJournal() (done func(), err error) {
	path := r.Journal
	if path == "" {
		path = r.Path + ".journal"
	}
	if r.journal, err = importer.OpenJournal(path, r.Origin, r.Member); err != nil {
		return nil, err
	}
	return func() {
		r.journal.Close()
		if r.journal.Len() == 0 { // nothing was signed: the next run may be another member's
			os.Remove(path)
		}
	}, nil
}

func (r *run) run() error {
	for {
		row, err := r.Reader.Next()
		if err == io.EOF {
			return errors.Join(r.flush(), r.await())
		}
		if err != nil {
			return errors.Join(r.flush(), r.await(), err)
		}
		if row.Err != nil {
			r.refuse(row, row.Err)
			continue
		}
		for _, n := range row.Notes {
			r.told.note(row.Line, n)
		}
		if r.batch = append(r.batch, row); len(r.batch) >= r.size {
			if err := r.flush(); err != nil {
				return errors.Join(err, r.await())
			}
		}
	}
}

// flush holds the rows of a batch against the log. It signs and sends what the log
// lacks.
func (r *run) flush() error {
	if r.own.full() {
		if err := r.await(); err != nil { // what is on its way would be missing when the vehicles are asked for again
			return err
		}
		r.own.forget()
	}
	if err := r.own.look(r.ctx, r.batch, r.labels.before); err != nil {
		return err
	}
	for _, row := range r.batch {
		if err := r.take(row); err != nil {
			r.refuse(row, err)
		}
	}
	r.batch = r.batch[:0]
	err := r.send()
	if r.Progress != nil {
		r.Progress(r.Reader.Bytes())
	}
	return err
}

// take signs what the log lacks of a row.
func (r *run) take(row importer.Row) error {
	d := row.Draft
	if err := r.files(&d); err != nil {
		return err
	}
	row.Draft = d
	car := r.own.car(d.VIN)
	_, known := car.known(d.ID)
	if !known && d.Order == nil && d.Source == "telematics" {
		if t, err := record.ParseTime(d.EventTime); err == nil && car.daily[dayOf(t)] {
			r.told.thinned++
			return nil
		}
	}
	if !known {
		if err := r.moved(d); err != nil {
			return err
		}
		if err := r.contradicts(car, d); err == errCorrected {
			r.count(row, &r.present)
			return nil
		} else if err != nil {
			return err
		}
	}
	if !known && d.VIN.CheckDigit() == record.CheckBad && r.told.vehicles[d.VIN] == nil && !r.asksNode() {
		r.told.warned.add(row.Line, fmt.Sprintf("the check digit of %s does not fit: a letter or digit is mistyped, compare it with the car [check_digit]", d.VIN), "")
	}
	r.told.reading(d)
	if d.Order == nil {
		if known {
			r.count(row, &r.present)
			return nil
		}
		return r.signReading(row, car)
	}
	unsent, err := r.unsent(car, d)
	if err != nil {
		return err
	}
	left, err := r.newLines(car, d)
	if err != nil {
		return err
	}
	if len(left) == 0 && len(unsent) > 0 {
		r.queue(row, unsent...)
		return nil
	}
	reading, known := car.known(d.ID) // a run that broke off may have signed it
	if len(left) == 0 {
		if d.Order.Cost != "" && !r.signedHere(d.Order.ID) {
			r.earlier++
		}
		r.count(row, &r.present)
		return nil
	}
	if known := 1 + len(row.More) - len(left); known > 0 {
		r.present += known
		row.More = row.More[known:]
	}
	d.Order = d.Order.With(left)
	row.Draft = d
	return r.signOrder(row, car, reading, known, unsent)
}

// count counts a row, and the further rows of its order.
func (r *run) count(row importer.Row, to *int) { *to += 1 + len(row.More) }

func (r *run) refuse(row importer.Row, err error) {
	r.count(row, &r.refused)
	r.told.refuse(row.Line, err)
}

// confirmed reports whether a person has seen a contradiction.
func (r *run) confirmed(what string) bool {
	return slices.Contains(r.Confirm, what)
}
