package jobs

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	pollInterval = time.Second
	maxPause     = 8 * time.Second // longest wait between attempts during an outage
	maxAttempts  = 12              // with doubling delays, a job fails after about half an hour
)

type outageError struct{ error }

func (e outageError) Unwrap() error { return e.error }

// Unavailable wraps a handler's error to indicate that a service needed by the handler is down.
func Unavailable(err error) error { return outageError{err} }

// worker runs the jobs of one kind, one at a time.
type worker struct {
	queue   *Queue
	kind    string
	handler Handler
	wakeup  chan struct{}
}

type job struct {
	id         int64
	key        string
	generation int64
	attempts   int
	due        bool
}

func (w *worker) wake() {
	select {
	case w.wakeup <- struct{}{}:
	default:
	}
}

func (w *worker) run(ctx context.Context) {
	pause := pollInterval
	for {
		delayed, err := w.drain(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			pause = pollInterval
		default:
			if pause == pollInterval {
				w.queue.logger.Warn("desk jobs are paused", "kind", w.kind, "err", err)
			}
			pause = min(2*pause, maxPause)
		}
		var poll <-chan time.Time // an empty queue is not polled, because each new job wakes its worker
		if delayed || err != nil {
			poll = time.After(pause)
		}
		select {
		case <-ctx.Done():
		case <-w.wakeup:
		case <-poll:
		}
	}
}

// drain runs the jobs that are due, and reports whether others are due later. It stops early on an outage or a
// database error.
func (w *worker) drain(ctx context.Context) (delayed bool, err error) {
	for {
		next, err := store.Read(ctx, w.queue.db, w.next)
		if errors.Is(err, store.ErrNotFound) {
			return false, nil
		}
		if err != nil || !next.due {
			return true, err
		}
		if err := w.attempt(ctx, next); err != nil {
			return true, err
		}
	}
}

func (w *worker) next(tx *store.Tx) (j job, err error) {
	err = tx.Get(`SELECT id, key, generation, attempts, run_at <= ? FROM jobs
		WHERE kind = ? AND failed = 0 ORDER BY run_at, id LIMIT 1`, tx.Now(), w.kind).
		Scan(&j.id, &j.key, &j.generation, &j.attempts, &j.due)
	return j, err
}

// attempt runs a job and stores the outcome. It discards the outcome if the job was enqueued again while running.
func (w *worker) attempt(ctx context.Context, j job) error {
	defer w.queue.announceProgress()
	db := w.queue.db
	failure := w.handler(ctx, j.key)
	if failure == nil {
		return db.Update(ctx, func(tx *store.Tx) error {
			return tx.Exec(`DELETE FROM jobs WHERE id = ? AND generation = ?`, j.id, j.generation)
		})
	}
	// After an outage, move the job to the back of the queue, because other jobs may be unaffected.
	runAt, outage := db.Now(), errors.As(failure, new(outageError))
	if !outage {
		runAt = runAt.Add(time.Second << j.attempts)
		j.attempts++
	}
	failed := j.attempts >= maxAttempts
	err := db.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE jobs SET run_at = ?, attempts = ?, failed = ?, last_error = ?
			WHERE id = ? AND generation = ?`, runAt, j.attempts, failed, failure.Error(), j.id, j.generation)
	})
	if outage {
		return failure
	}
	if failed && err == nil {
		w.queue.logger.Error("desk job failed", "kind", w.kind, "key", j.key, "err", failure)
	}
	return err
}
