package importrun

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// The batch size adapts to the connection. Large batches give higher throughput, because the nodes can work while
// their disks sync, but they would time out on a slow connection.
const (
	smallBatch = 500
	largeBatch = client.MaxNotes
	fastRow    = time.Millisecond // use large batches while submission takes less than this per row

	maxRequestBytes = 2 << 20 // well below a node's 8 MiB limit, because JSON encoding enlarges notes
)

// submitter signs one batch while the previous one is in flight.
type submitter struct {
	*run
	batchSize   int
	inFlight    *batch
	done, total int          // rows submitted so far, and rows in all
	refusals    reasonGroups // refusals that the plan did not predict
}

// batch is a group of signed entries. The fields declared after the "done" channel may be read only after receiving
// from that channel.
type batch struct {
	entries []signedEntry
	done    chan error
	answers []client.RecordAnswer
	elapsed time.Duration
}

type signedEntry struct {
	lines   []int
	vin     record.VIN
	records []importplan.Signed
}

// submit signs and submits the new and suspicious entries. The argument total is the number of rows in those
// entries.
func (r *run) submit(ctx context.Context, total int) error {
	s := &submitter{run: r, batchSize: smallBatch, total: total}
	err := errors.Join(s.sendAll(ctx), s.await())
	if r.EndProgress != nil {
		r.EndProgress()
	}
	s.refusals.print(r.errs, "refused")
	return err
}

func (s *submitter) sendAll(ctx context.Context) error {
	s.advance(0)
	signer := s.plan.NewSigner(s.journal)
	var entries []signedEntry
	for e := range s.plan.Entries(0, importplan.New, importplan.Suspicious) {
		records, err := signer.Sign(e)
		if err != nil {
			s.refuse(e.Lines, importplan.ReasonOf(err))
			continue
		}
		if entries = append(entries, signedEntry{e.Lines, e.Draft.VIN, records}); len(entries) >= s.batchSize {
			if err := s.send(ctx, entries); err != nil {
				return err
			}
			entries = nil
		}
	}
	return s.send(ctx, entries)
}

// send stores a batch durably and starts to submit it.
func (s *submitter) send(ctx context.Context, entries []signedEntry) error {
	if len(entries) == 0 {
		return nil
	}
	if err := s.persist(entries); err != nil {
		return err
	}
	if err := s.await(); err != nil { // wait first, because a visit may refer to a reading in the previous batch
		return err
	}
	b := &batch{entries: entries, done: make(chan error, 1)}
	go func() { b.done <- b.submit(ctx, s.Client) }()
	s.inFlight = b
	return nil
}

// persist writes the openings first and the journal second. After a crash, every record in the journal therefore has
// its openings.
func (s *submitter) persist(entries []signedEntry) error {
	openings := map[record.VIN][]record.Opening{}
	for _, e := range entries {
		for _, r := range e.records {
			if len(r.Openings) > 0 {
				openings[e.vin] = append(openings[e.vin], r.Openings...)
			}
		}
	}
	if err := s.openings.add(openings); err != nil {
		return err
	}
	for _, e := range entries {
		for _, r := range e.records {
			if err := s.journal.add(r); err != nil {
				return err
			}
		}
	}
	return s.journal.file.Sync()
}

func (b *batch) submit(ctx context.Context, node *client.Client) error {
	defer func(start time.Time) { b.elapsed = time.Since(start) }(time.Now())
	var notes [][]byte
	for _, e := range b.entries {
		for _, r := range e.records {
			notes = append(notes, r.Note)
		}
	}
	for len(notes) > 0 {
		request := firstRequest(notes)
		answer, err := node.SubmitAgain(ctx, request...)
		if err != nil {
			return err
		}
		b.answers, notes = append(b.answers, answer.Records...), notes[len(request):]
	}
	return nil
}

// firstRequest returns the leading notes that fit in one request.
func firstRequest(notes [][]byte) [][]byte {
	size := 0
	for i, note := range notes {
		if size += len(note); i == client.MaxNotes || size > maxRequestBytes {
			return notes[:i]
		}
	}
	return notes
}

// await waits for the batch in flight and counts its rows.
func (s *submitter) await() error {
	b := s.inFlight
	if b == nil {
		return nil
	}
	s.inFlight = nil
	err := <-b.done
	if s.batchSize = smallBatch; b.elapsed < time.Duration(len(b.entries))*fastRow {
		s.batchSize = largeBatch
	}
	rows := 0
	for _, e := range b.entries {
		if len(b.answers) < len(e.records) {
			break
		}
		s.count(e.lines, b.answers[:len(e.records)])
		b.answers, rows = b.answers[len(e.records):], rows+len(e.lines)
	}
	s.advance(rows)
	return err
}

func (s *submitter) advance(rows int) {
	if s.done += rows; s.Progress != nil {
		s.Progress(s.done, s.total)
	}
}

// count adds the rows of an entry to the result, according to the responses for its records.
func (s *submitter) count(lines []int, answers []client.RecordAnswer) {
	counter := &s.result.Present
	for _, a := range answers {
		switch {
		case a.Status == "accepted":
			counter = &s.result.Acknowledged
		case a.Status == "present":
		case a.Error == nil:
			s.refuse(lines, importplan.Reason{Code: "unexpected", Text: "the node gave no reason"})
			return
		case a.Error.Code != "id_reused":
			// A record's ID is derived from its row, so the code id_reused only means that the row is already
			// logged. Any other code is a real refusal.
			s.refuse(lines, importplan.Reason{Code: a.Error.Code, Text: a.Error.Error, Hint: a.Error.Hint})
			return
		}
	}
	*counter += len(lines)
}

func (s *submitter) refuse(lines []int, reason importplan.Reason) {
	s.result.Refused += len(lines)
	s.refusals.add(lines[0], reason)
}
