package store

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ncruces/go-sqlite3"
)

const (
	purgeWait  = 100 * time.Millisecond // how long one attempt blocks writers while it waits for readers
	purgeRetry = 3 * time.Second
)

// purger empties the write-ahead log, which may contain erased data. That is impossible during a long read, such as a
// backup. The purger then retries on a timer, so that other writes do not wait for it.
type purger struct {
	db *DB

	mu     sync.Mutex  // held during an attempt
	retry  *time.Timer // set while a retry is scheduled
	closed bool
}

// request purges immediately, unless a retry is already scheduled.
func (p *purger) request() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.retry == nil {
		p.attempt()
	}
}

// attempt schedules another attempt if it fails. The caller holds mu.
func (p *purger) attempt() {
	if p.retry = nil; p.closed {
		return
	}
	err := withConn(context.Background(), p.db.writer, func(conn *sqlite3.Conn) error {
		if err := conn.BusyTimeout(purgeWait); err != nil {
			return err
		}
		_, _, err := conn.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE)
		return errors.Join(err, conn.BusyTimeout(busyTimeout))
	})
	if err != nil {
		p.retry = time.AfterFunc(purgeRetry, func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.attempt()
		})
	}
}

// close cancels any retry. The next Open purges again.
func (p *purger) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed = true; p.retry != nil {
		p.retry.Stop()
	}
}
