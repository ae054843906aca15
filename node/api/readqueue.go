package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
)

const (
	maxPendingReads = 10_000
	// readsFile stores the queue in the data directory. The file does not exist while the queue is empty.
	readsFile = "reads.json"
)

var errTooManyReads = fault.New("overloaded", "", "too many reads are waiting to be logged on this node").
	WithHint("try again in a moment, or use another node")

// pendingRead is a read that needed no grant and has yet to be recorded on the log.
type pendingRead struct {
	VIN    string    `json:"vin"`
	Member string    `json:"member"`
	Right  string    `json:"right"`
	Size   uint64    `json:"size"`
	At     time.Time `json:"at"`

	synced bool // true once this read has been saved in the queue's file
}

// key identifies the vehicle, member and day. The state machine sets the same key once the read is on the log.
func (r *pendingRead) key() string {
	return fsm.ReadKeys + r.VIN + " " + r.Member + " " + r.At.Format(time.DateOnly)
}

// readQueue is the durable queue of pending reads. Reads from concurrent requests are saved together, in a single
// write of the queue's file.
type readQueue struct {
	path   string
	fileMu sync.Mutex // held while the file is written; acquired before mu

	mu      sync.Mutex
	pending map[string]pendingRead // keyed by pendingRead.key
}

// openReadQueue loads the queue. The queue is usable even if the file cannot be read.
func openReadQueue(path string) (*readQueue, error) {
	q := &readQueue{path: path, pending: map[string]pendingRead{}}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return q, nil
	}
	var reads []pendingRead
	if err == nil {
		err = json.Unmarshal(data, &reads)
	}
	for _, r := range reads {
		if _, err := record.ParseVIN(r.VIN); err == nil {
			r.synced = true
			q.pending[r.key()] = r
		}
	}
	return q, err
}

// add queues reads and returns once they are on disk. If add fails, the caller must not send the requested data. A
// read that could not be saved stays queued in memory, so it may reach the log even though the request was refused.
func (q *readQueue) add(reads ...pendingRead) error {
	if err := q.insert(reads); err != nil || q.allSynced(reads) {
		return err
	}
	q.fileMu.Lock()
	defer q.fileMu.Unlock()
	if q.allSynced(reads) { // another request saved them in the meantime
		return nil
	}
	return q.save()
}

// insert queues all of the reads in memory, or none of them.
func (q *readQueue) insert(reads []pendingRead) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	added := map[string]pendingRead{}
	for _, r := range reads {
		if _, queued := q.pending[r.key()]; !queued {
			added[r.key()] = r
		}
	}
	if len(q.pending)+len(added) > maxPendingReads {
		return errTooManyReads
	}
	maps.Copy(q.pending, added)
	return nil
}

// allSynced reports whether each read is in the file, or has left the queue because it is on the log.
func (q *readQueue) allSynced(reads []pendingRead) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !slices.ContainsFunc(reads, func(r pendingRead) bool {
		stored, queued := q.pending[r.key()]
		return queued && !stored.synced
	})
}

// remove drops reads that no longer need to be submitted.
func (q *readQueue) remove(reads []pendingRead) error {
	if len(reads) == 0 {
		return nil
	}
	q.fileMu.Lock()
	defer q.fileMu.Unlock()
	q.mu.Lock()
	for _, r := range reads {
		delete(q.pending, r.key())
	}
	q.mu.Unlock()
	return q.save()
}

// list returns the pending reads, oldest first.
func (q *readQueue) list() []pendingRead {
	q.mu.Lock()
	reads := slices.Collect(maps.Values(q.pending))
	q.mu.Unlock()
	slices.SortFunc(reads, func(a, b pendingRead) int { return cmp.Or(a.At.Compare(b.At), strings.Compare(a.VIN, b.VIN)) })
	return reads
}

// save replaces the file atomically. The caller holds fileMu, so no read leaves the queue meanwhile.
func (q *readQueue) save() error {
	reads := q.list()
	if len(reads) == 0 {
		if err := os.Remove(q.path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	data, err := json.Marshal(reads)
	if err == nil {
		err = durable.WriteFile(q.path, data, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save pending reads: %w", store.WriteError(err))
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range reads {
		r.synced = true
		q.pending[r.key()] = r
	}
	return nil
}
