package jobs

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Handler performs the job with the given key.
type Handler func(ctx context.Context, key string) error

// Queue stores and runs jobs.
type Queue struct {
	db      *store.DB
	logger  *slog.Logger
	workers map[string]*worker // keyed by job kind; not modified once Run has started

	mu       sync.Mutex
	progress chan struct{} // closed and replaced after every attempt
}

// New returns a queue without handlers.
func New(db *store.DB, logger *slog.Logger) *Queue {
	return &Queue{db: db, logger: logger, workers: map[string]*worker{}, progress: make(chan struct{})}
}

// Handle registers the handler for a kind of job. It must be called once per kind, before Run and Enqueue.
func (q *Queue) Handle(kind string, handler Handler) {
	if q.workers[kind] != nil {
		panic("jobs: two handlers for the kind " + kind)
	}
	q.workers[kind] = &worker{queue: q, kind: kind, handler: handler, wakeup: make(chan struct{}, 1)}
}

// Enqueue schedules a job to run after tx commits. A job that is already queued is not duplicated. A job that is in
// progress runs again after it finishes.
func (q *Queue) Enqueue(tx *store.Tx, kind, key string) error {
	w := q.workers[kind]
	if w == nil {
		return fmt.Errorf("enqueue a job: kind %q has no handler", kind)
	}
	tx.AfterCommit(w.wake)
	return tx.Exec(`INSERT INTO jobs (kind, key, created_at) VALUES (?, ?, ?)
		ON CONFLICT (kind, key) DO UPDATE SET generation = generation + 1, run_at = 0, attempts = 0, failed = 0`,
		kind, key, tx.Now())
}

// Retry schedules every delayed or failed job to run as soon as tx commits.
func (q *Queue) Retry(tx *store.Tx) error {
	for _, w := range q.workers {
		tx.AfterCommit(w.wake)
	}
	return tx.Exec(`UPDATE jobs SET run_at = 0, attempts = 0, failed = 0 WHERE run_at > 0`)
}

// Run runs jobs until ctx is cancelled.
func (q *Queue) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, w := range q.workers {
		running.Go(func() { w.run(ctx) })
	}
	running.Wait()
}

// Progress returns a channel that is closed the next time a job attempt ends.
func (q *Queue) Progress() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.progress
}

func (q *Queue) announceProgress() {
	q.mu.Lock()
	defer q.mu.Unlock()
	close(q.progress)
	q.progress = make(chan struct{})
}

// Stats summarises the unfinished jobs.
type Stats struct {
	Queued int
	Failed int
	Oldest time.Time // creation time of the oldest unfinished job; zero if there is none
}

// Stats counts the unfinished jobs.
func (q *Queue) Stats(ctx context.Context) (Stats, error) {
	return store.Read(ctx, q.db, func(tx *store.Tx) (s Stats, err error) {
		err = tx.Get(`SELECT count(*) FILTER (WHERE failed = 0), count(*) FILTER (WHERE failed = 1), min(created_at)
			FROM jobs`).Scan(&s.Queued, &s.Failed, &s.Oldest)
		return s, err
	})
}
