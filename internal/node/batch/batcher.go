package batch

import (
	"context"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
)

// Bounds of a leader.
const (
	maxWait     = 5 * time.Millisecond // that a batch waits for more records while another is under way
	maxInFlight = 2                    // batches between proposal and answer
)

// item is one record on its way through the pool.
type item struct {
	rec  *record.Record
	done chan<- api.Answer // has room for the answers of all items that share it
	slot int               // position in the submission
}

// Batcher gathers records into batches, one of each caller in turn, and proposes
// them: at once when idle, else when a batch is full or has waited long enough
// and one of the few places in flight is free. One goroutine owns the batch
// being filled. How many may wait is the caller's business.
type Batcher struct {
	waiting *fair.Queue[item]
	propose func(*fsm.Proposal) (*fsm.BatchResult, error) // blocks until applied
	now     func() time.Time
	ended   chan struct{} // closed when run has returned
}

// New returns a batcher that passes each batch to propose. Call Run to start it.
func New(propose func(*fsm.Proposal) (*fsm.BatchResult, error), now func() time.Time) *Batcher {
	return &Batcher{waiting: fair.NewQueue[item](1), propose: propose, now: now, ended: make(chan struct{})}
}

// Submit puts records of a caller into the pool and waits for the answers of
// all. The records' signatures have been checked.
func (p *Batcher) Submit(ctx context.Context, caller string, recs []*record.Record) ([]api.Answer, error) {
	done := make(chan api.Answer, len(recs))
	items := make([]item, len(recs))
	for i, r := range recs {
		items[i] = item{r, done, i}
	}
	p.waiting.Push(caller, items...)
	answers := make([]api.Answer, len(recs))
	for range recs {
		select {
		case a := <-done:
			answers[a.Slot] = a
		case <-ctx.Done():
			return nil, client.ErrUnknown
		case <-p.ended:
			return nil, client.ErrUnknown
		}
	}
	return answers, nil
}

// openBatch is the batch being filled, and the record that did not fit.
type openBatch struct {
	items []item
	bytes int
	extra *item
}

func (f *openBatch) add(it item) {
	if len(f.items) > 0 && f.bytes+len(it.rec.Note) > fsm.MaxBatchBytes {
		f.extra = &it
		return
	}
	f.items = append(f.items, it)
	f.bytes += len(it.rec.Note)
}

func (f *openBatch) full() bool {
	return f.extra != nil || len(f.items) >= fsm.MaxBatchRecords || f.bytes >= fsm.MaxBatchBytes
}

// take empties the batch; the record that did not fit begins the next.
func (f *openBatch) take() []item {
	items, extra := f.items, f.extra
	*f = openBatch{}
	if extra != nil {
		f.add(*extra)
	}
	return items
}

// Run fills batches until ctx ends. While all places are taken it goes on
// openBatch: a larger batch costs less than another one.
func (p *Batcher) Run(ctx context.Context) {
	defer close(p.ended)
	freed := make(chan struct{}, maxInFlight)
	inFlight := 0
	last := make(chan struct{}) // of the batch before: closed once Raft has it, or it has failed
	close(last)
	var next openBatch
	due := time.NewTimer(maxWait) // runs while next holds records and is not overdue
	due.Stop()
	overdue := false
	for {
		empty := len(next.items) == 0
		for !next.full() {
			it, ok := p.waiting.Pop()
			if !ok {
				break
			}
			next.add(it)
		}
		if empty && len(next.items) > 0 {
			due.Reset(maxWait)
		}
		if len(next.items) > 0 && inFlight < maxInFlight && (next.full() || overdue || inFlight == 0) {
			items := next.take()
			overdue = false
			if due.Stop(); len(next.items) > 0 {
				due.Reset(maxWait)
			}
			inFlight++
			after, handed := last, make(chan struct{})
			last = handed
			go func() { p.commit(items, after, handed); freed <- struct{}{} }()
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-p.waiting.Wake:
		case <-freed:
			inFlight--
		case <-due.C:
			overdue = true
		}
	}
}

// commit proposes a batch and answers everyone who waits for it. Raft gets the
// batches in the order of their records, for these may name one another: a
// batch is handed on after the one before, which closes after.
func (p *Batcher) commit(items []item, after <-chan struct{}, handed chan struct{}) {
	done := sync.OnceFunc(func() { close(handed) })
	defer done()
	prop := &fsm.Proposal{Batch: &fsm.Batch{Time: p.now().UnixMilli()}, After: after, Handed: done}
	for _, it := range items {
		prop.Batch.Notes = append(prop.Batch.Notes, it.rec.Note)
		prop.Records = append(prop.Records, it.rec)
	}
	res, err := p.propose(prop)
	for i, it := range items {
		a := api.Answer{Slot: it.slot}
		if err != nil {
			a.Outcome.Err = err
		} else {
			a.Outcome = res.Records[i]
			switch {
			case a.Outcome.Present:
				a.Size = a.Outcome.Index + 1
			case a.Outcome.Err == nil:
				a.Size = res.Size
			}
		}
		it.done <- a
	}
}
