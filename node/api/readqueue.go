package api

import (
	"bytes"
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
	// readsFile stores the queue in the data directory. Each line is a JSON list of reads. The first line is written
	// atomically, and later lines are appended. The file does not exist while the queue is empty.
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
	path string

	fileMu     sync.Mutex // held while the file is written; acquired before mu
	appendable bool       // the file is known to end with a complete line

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
		reads, err = parseReads(data)
	}
	for _, r := range reads {
		if _, err := record.ParseVIN(r.VIN); err == nil {
			r.synced = true
			q.pending[r.key()] = r
		}
	}
	return q, err
}

// parseReads returns the reads of every valid line. An invalid last line is not an error if it was appended: the write
// was then interrupted, and the request received no data.
func parseReads(data []byte) (all []pendingRead, err error) {
	lines := bytes.Split(data, []byte("\n"))
	for i, line := range lines {
		var reads []pendingRead
		switch lineErr := json.Unmarshal(line, &reads); {
		case lineErr == nil:
			all = append(all, reads...)
		case i == 0 || i < len(lines)-1:
			err = fmt.Errorf("line %d: %w", i+1, lineErr)
		}
	}
	return all, err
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
	if q.appendable && q.appendUnsynced() == nil {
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
	q.appendable = false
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
	q.appendable = true
	q.markSynced(reads)
	return nil
}

// appendUnsynced adds a line with the reads that are not in the file yet. The caller holds fileMu, and must call save
// after an error.
func (q *readQueue) appendUnsynced() error {
	var reads []pendingRead
	q.mu.Lock()
	for _, r := range q.pending {
		if !r.synced {
			reads = append(reads, r)
		}
	}
	q.mu.Unlock()
	data, err := json.Marshal(reads)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(q.path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(append([]byte("\n"), data...))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	q.markSynced(reads)
	return nil
}

func (q *readQueue) markSynced(reads []pendingRead) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range reads {
		r.synced = true
		q.pending[r.key()] = r
	}
}
