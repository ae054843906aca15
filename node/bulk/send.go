package bulk

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify"
)

// outgoing is what a batch of an import has signed and not sent yet.
type outgoing struct {
	openings string // directory
	rows     []importRow
	notes    [][]byte
	fresh    []freshNote
	opens    map[record.VIN][]record.Opening // costs and files of notes that are fresh
}

func (o *outgoing) keep(vin record.VIN, opening record.Opening) {
	if o.opens == nil {
		o.opens = map[record.VIN][]record.Opening{}
	}
	o.opens[vin] = append(o.opens[vin], opening)
}

// importRow is a row of the file and how many notes it became.
type importRow struct {
	importer.Row
	notes int
}

// freshNote is a note that no earlier run has signed.
type freshNote struct {
	id   string
	note []byte
}

func (r *run) signReading(row importer.Row, car *ownCar) error {
	note, err := r.note(row.Draft.ID, &row.Draft, func() (record.Draft, error) { return row.Draft.Record(), nil })
	if err != nil {
		return err
	}
	r.own.add(car, row.Draft, verify.LeafHash(note))
	r.queue(row, note)
	return nil
}

// signOrder signs the visit of a work order, and before it its reading unless
// that is on the log or in this batch. It goes behind notes of an earlier run.
func (r *run) signOrder(row importer.Row, car *ownCar, reading [32]byte, known bool, notes [][]byte) error {
	d := row.Draft
	if !known {
		note, err := r.note(d.ID, nil, func() (record.Draft, error) { return d.Record(), nil })
		if err != nil {
			return err
		}
		notes, reading = append(notes, note), verify.LeafHash(note)
		r.own.add(car, d, reading)
	}
	visit, err := r.note(d.Order.ID, &d, func() (record.Draft, error) {
		var costs []string
		for _, l := range d.Order.Lines() {
			commitment := ""
			if l.Cost != "" {
				key, err := record.NewCommitmentKey(rand.Reader)
				if err != nil {
					return record.Draft{}, err
				}
				o := record.NewOpening(key, d.Order.ID, importer.CostField, l.Cost)
				r.out.keep(d.VIN, o)
				commitment = o.Commitment
			}
			costs = append(costs, commitment)
		}
		return d.Visit(verify.Hex(reading), costs), nil
	})
	if err != nil {
		return err
	}
	car.addVisit(d.Order)
	r.queue(row, append(notes, visit)...)
	return nil
}

func (r *run) queue(row importer.Row, notes ...[]byte) {
	r.out.rows, r.out.notes = append(r.out.rows, importRow{row, len(notes)}), append(r.out.notes, notes...)
}

// signedHere reports whether this file's journal has a record.
func (r *run) signedHere(id string) bool {
	if r.journal == nil {
		return true
	}
	_, ok, err := r.journal.Note(id)
	return ok && err == nil
}

// note returns the note of an id. Where an earlier run has signed one, it is that one:
// the same bytes must be sent again. A dry run without a key has none. The files of the
// row in files, if not nil, belong to it.
func (r *run) note(id string, files *importer.Draft, make func() (record.Draft, error)) ([]byte, error) {
	if files != nil {
		r.names(id, files.Files)
	}
	if r.journal != nil {
		if note, ok, err := r.journal.Note(id); ok || err != nil {
			return note, err
		}
	}
	draft, err := make()
	if err != nil || r.Signer == nil {
		return nil, err
	}
	draft.Author, draft.Origin, draft.Captured = r.Member, r.Origin, record.FormatUTC(r.Now())
	text, err := draft.Text()
	if err == nil && files != nil {
		text, err = r.attach(text, id, files)
	}
	if err != nil {
		return nil, err
	}
	note, err := record.Sign(text, r.Signer)
	if err == nil {
		r.out.fresh = append(r.out.fresh, freshNote{id, note})
	}
	return note, err
}

// keep puts what is fresh on this disk, the openings first. A note in the journal is
// never signed again, and without its opening nobody could ever show its cost.
func (r *run) keep() error {
	for _, vin := range slices.Sorted(maps.Keys(r.out.opens)) {
		if err := keepOpenings(r.out.openings, string(vin), r.out.opens[vin]); err != nil {
			return err
		}
	}
	clear(r.out.opens)
	for _, f := range r.out.fresh {
		if err := r.journal.Add(f.id, f.note); err != nil {
			return err
		}
	}
	r.out.fresh = nil
	return r.journal.Sync()
}

// keepOpenings adds openings to the file of a vehicle in a directory, and to
// further ones where a file may hold no more.
func keepOpenings(dir, vin string, more []record.Opening) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fault.New("file", dir, "it cannot be made").Because(errors.Unwrap(err))
	}
	vin = fileName(vin)
	for n := 1; len(more) > 0; n++ {
		path := filepath.Join(dir, vin+attachment.Suffix)
		if n > 1 {
			path = filepath.Join(dir, fmt.Sprintf("%s-%d%s", vin, n, attachment.Suffix))
		}
		have, err := attachment.ReadOpenings(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		room := min(record.MaxOpenings-len(have), len(more))
		if room <= 0 {
			continue
		}
		if err := attachment.AddOpenings(path, more[:room]...); err != nil {
			return err
		}
		more = more[room:]
	}
	if err := durable.SyncDir(dir); err != nil {
		return fault.New("file", dir, "it cannot be synced").Because(err)
	}
	return nil
}

// send submits the batch while the next one is made. What it has signed is on this
// disk first. A dry run only asks what the node would warn of.
func (r *run) send() error {
	defer func() { r.out.rows, r.out.notes = nil, nil }()
	if len(r.out.notes) == 0 {
		return nil
	}
	if r.Dry || r.Warn {
		r.warnings()
	}
	if r.Dry {
		r.out.fresh, r.out.opens = nil, nil
		for _, row := range r.out.rows {
			r.count(row.Row, &r.in)
		}
		return nil
	}
	if err := r.keep(); err != nil {
		return err
	}
	if err := r.await(); err != nil { // a visit may name a reading of the batch before
		return err
	}
	s := &submission{rows: r.out.rows, done: make(chan error, 1)}
	notes := r.out.notes
	go func() { s.done <- s.submit(r, notes) }()
	r.sent = s
	return nil
}

// submission is a batch on its way to the log.
type submission struct {
	rows    []importRow
	answers []client.RecordAnswer
	took    time.Duration
	done    chan error
}

// maxSubmission is how many bytes of notes go in one request. As JSON they are longer,
// and a node takes 8 MiB.
const maxSubmission = 2 << 20

// fitting returns the first of the notes that one request takes.
func fitting(notes [][]byte) [][]byte {
	size := 0
	for i, n := range notes {
		if size += len(n); i == client.MaxNotes || size > maxSubmission {
			return notes[:i]
		}
	}
	return notes
}

func (s *submission) submit(r *run, notes [][]byte) error {
	defer func(start time.Time) { s.took = time.Since(start) }(time.Now())
	for len(notes) > 0 {
		some := fitting(notes)
		ans, err := r.Client.SubmitAgain(r.ctx, some...)
		if err != nil {
			return err
		}
		s.answers, notes = append(s.answers, ans.Records...), notes[len(some):]
	}
	return nil
}

// await counts the batch that was sent last, when its answers are there.
func (r *run) await() error {
	s := r.sent
	if s == nil {
		return nil
	}
	r.sent = nil
	err := <-s.done
	if r.size = smallBatch; s.took < time.Duration(len(s.rows))*quickRow && !r.Warn { // warnings have a time for each batch
		r.size = largeBatch
	}
	for _, row := range s.rows {
		if len(s.answers) < row.notes {
			return err
		}
		r.settle(row, s.answers[:row.notes])
		s.answers = s.answers[row.notes:]
	}
	return err
}

// settle counts a row by what became of its records.
func (r *run) settle(row importRow, answers []client.RecordAnswer) {
	present, earlier := true, 0
	for _, a := range answers {
		// An id is made of what the row says: under another journal it was sent
		// before, with another time of signing. An older node does not tell
		// beforehand.
		if a.Error != nil && a.Error.Code == "id_reused" {
			earlier = 1
			continue
		}
		if a.Status != "accepted" && a.Status != "present" {
			r.refuse(row.Row, fault.New(a.Error.Code, "", a.Error.Error))
			return
		}
		present = present && a.Status == "present"
	}
	if present {
		r.count(row.Row, &r.present)
		r.earlier += earlier
	} else {
		r.count(row.Row, &r.in)
	}
}
