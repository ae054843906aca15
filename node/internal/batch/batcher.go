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

// Batching limits.
const (
	maxWait     = 5 * time.Millisecond // time to wait for more records while another batch is in flight
	maxInFlight = 2                    // maximum number of batches that have been proposed but not yet applied
)

// item is a queued record.
type item struct {
	rec *record.Record
	// done receives the outcome. It is buffered for the whole submission, so sending never blocks.
	done chan<- api.Answer
	slot int // position in the submission
}

// Batcher fills batches with one record from each caller in turn. It proposes a batch immediately if none is in
// flight. Otherwise it waits until the batch is full or maxWait has passed. At most maxInFlight batches are in flight
// at a time.
type Batcher struct {
	waiting *fair.Queue[item]
	propose func(*fsm.Proposal) (*fsm.BatchResult, error) // blocks until the batch has been applied
	now     func() time.Time
	ended   chan struct{} // closed when Run has returned
}

// New returns a batcher that passes each batch to propose. Call Run to start it.
func New(propose func(*fsm.Proposal) (*fsm.BatchResult, error), now func() time.Time) *Batcher {
	return &Batcher{waiting: fair.NewQueue[item](1), propose: propose, now: now, ended: make(chan struct{})}
}

// Submit queues a caller's verified records and waits for all their outcomes.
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

// openBatch holds the batch that is being filled and, if that batch is full, the first record that did not fit.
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

// take returns the batch's items, and starts the next batch with the record that did not fit.
func (f *openBatch) take() []item {
	items, extra := f.items, f.extra
	*f = openBatch{}
	if extra != nil {
		f.add(*extra)
	}
	return items
}

// Run fills and proposes batches until ctx ends. While the maximum number of batches is in flight, the next batch
// continues to grow, because one large batch costs less than two small batches.
func (p *Batcher) Run(ctx context.Context) {
	defer close(p.ended)
	freed := make(chan struct{}, maxInFlight)
	inFlight := 0
	last := make(chan struct{}) // closed once the previous batch is enqueued in Raft or has failed
	close(last)
	var next openBatch
	// This timer runs while the next batch contains records, and fires when that batch has waited for maxWait.
	due := time.NewTimer(maxWait)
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

// commit proposes a batch and delivers the outcomes. Records may refer to earlier ones, so batches must stay in order.
// commit therefore waits for the channel "after" to close, enqueues the batch in Raft, and then closes the channel
// "handed".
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
