package outbox

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	pendingDir  = "pending"
	sentDir     = "sent"
	refusedDir  = "refused"
	requestsDir = "requests"

	headFile     = "outbox.json"
	lockFile     = "lock"
	headFormat   = "milepost/outbox@v1"
	queuedLayout = "20060102T150405.000Z" // makes pending file names sort in queue order

	recordSuffix, answerSuffix, receiptSuffix = ".record", ".json", ".receipt"

	maxAnswerFile = 64 << 10
	maxRecordFile = 1 << 20 // larger than any valid record, so that corrupt files can be read and preserved
)

// Queue is an outbox: the records of one member for one log. It is safe for
// concurrent use, and several processes may use one directory.
type Queue struct {
	cfg  Config
	disk disk

	mu   sync.Mutex
	last string // latest time used in a file name; guarded by mu
}

// head is the content of outbox.json.
type head struct {
	Format string `json:"format"`
	Origin string `json:"origin"`
	Member string `json:"member"`
}

// Config identifies a queue.
type Config struct {
	Dir    string
	Origin string // origin of the log
	Member string // author of the queued records
	Now    func() time.Time

	disk disk // nil for osDisk; tests inject crashes here
}

// Create opens a queue, creating it if necessary. It fails with outbox_other if the queue belongs to another log or
// member, and with file or disk_full if it cannot be written.
func Create(cfg Config) (*Queue, error) {
	q, err := Open(cfg)
	if !errors.Is(err, fs.ErrNotExist) {
		return q, err
	}
	q = newQueue(cfg)
	for _, dir := range []string{"", pendingDir, sentDir, refusedDir, requestsDir} {
		if err := q.disk.mkdir(q.path(dir)); err != nil {
			return nil, err
		}
	}
	text, err := json.Marshal(q.head())
	if err != nil {
		return nil, err
	}
	if err := put(q.disk, q.path(headFile), append(text, '\n')); err != nil {
		return nil, err
	}
	// Sync the parent too, because the queue's directory may be new.
	return q, errors.Join(q.disk.syncDir(q.path()), q.disk.syncDir(filepath.Dir(q.path())))
}

// Open opens an existing queue without writing, so it works on read-only media. It returns fs.ErrNotExist if there
// is no queue.
func Open(cfg Config) (*Queue, error) {
	q := newQueue(cfg)
	text, err := q.disk.read(q.path(headFile), 4096)
	if err != nil {
		return nil, err
	}
	var have head
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&have); err != nil || have.Format != headFormat {
		return nil, fault.New("outbox_other", q.path(headFile), "the file does not describe an outbox").
			WithHint("specify another directory")
	}
	if have != q.head() {
		return nil, fault.New("outbox_other", cfg.Dir,
			fmt.Sprintf("this outbox belongs to %.100q and the log %.200q", have.Member, have.Origin)).
			WithHint("specify another directory, or another member with --as")
	}
	return q, nil
}

func newQueue(cfg Config) *Queue {
	q := &Queue{cfg: cfg, disk: cfg.disk}
	if q.cfg.Now == nil {
		q.cfg.Now = time.Now
	}
	if q.disk == nil {
		q.disk = osDisk{}
	}
	return q
}

func (q *Queue) head() head { return head{headFormat, q.cfg.Origin, q.cfg.Member} }

// Dir returns the queue's directory.
func (q *Queue) Dir() string { return q.cfg.Dir }

func (q *Queue) path(elem ...string) string {
	return filepath.Join(append([]string{q.cfg.Dir}, elem...)...)
}

// Check parses a record and verifies that it belongs in this outbox. Errors have the codes of record.Open, or
// unknown_type, origin or author.
func (cfg Config) Check(note []byte) (*record.Record, error) {
	r, err := record.Open(note)
	switch {
	case err != nil:
		return nil, err
	case r.Def == nil:
		return nil, record.ErrUnknownType(r.Type)
	case r.Origin != cfg.Origin:
		return nil, fault.New("origin", "",
			fmt.Sprintf("the record is for the log %s, but the outbox is for %s", r.Origin, cfg.Origin))
	case r.Author != cfg.Member:
		return nil, fault.New("author", "",
			fmt.Sprintf("the record is by %s, but the outbox belongs to %s", r.Author, cfg.Member)).
			WithHint("each member has a separate outbox")
	}
	return r, nil
}

// Add queues signed records durably and returns their leaf hashes. It validates all of the records before writing
// any. It skips records that are already pending or acknowledged, but queues a refused record again. If Add fails,
// some records may have been queued, and it is safe to repeat the call.
func (q *Queue) Add(notes ...[]byte) (hashes []string, err error) {
	for _, note := range notes {
		r, err := q.cfg.Check(note)
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, verify.Hex(r.Hash))
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	names, err := q.pendingNames()
	if err != nil {
		return nil, err
	}
	queued := hashesOf(names)
	if len(names) > 0 {
		at, _, _ := splitName(names[len(names)-1])
		q.last = max(q.last, at.Format(queuedLayout))
	}
	for i, h := range hashes {
		if queued[h] || q.has(sentDir, h+recordSuffix) {
			continue
		}
		queued[h] = true
		if err := put(q.disk, q.path(pendingDir, q.newName(h)), notes[i]); err != nil {
			return nil, err
		}
	}
	// Sync even if nothing was added, because an earlier call may have been interrupted before its sync.
	return hashes, q.disk.syncDir(q.path(pendingDir))
}

// newName returns a file name that sorts after all earlier names, even if the clock has gone backwards. The order
// matters because a record must be submitted after any records that it refers to.
func (q *Queue) newName(hash string) string {
	at := q.cfg.Now().UTC().Format(queuedLayout)
	if at <= q.last {
		last, _ := time.Parse(queuedLayout, q.last)
		at = last.Add(time.Millisecond).Format(queuedLayout)
	}
	q.last = at
	return at + "-" + hash + recordSuffix
}

// hashesOf returns the set of leaf hashes in the names of pending files.
func hashesOf(names []string) map[string]bool {
	hashes := map[string]bool{}
	for _, n := range names {
		_, h, _ := splitName(n)
		hashes[h] = true
	}
	return hashes
}

// pendingNames lists the files of pending records, oldest first. It ignores other files.
func (q *Queue) pendingNames() ([]string, error) {
	names, err := q.disk.list(q.path(pendingDir))
	return slices.DeleteFunc(names, func(n string) bool { _, _, ok := splitName(n); return !ok }), err
}

// splitName parses the name of a pending file.
func splitName(name string) (queued time.Time, hash string, ok bool) {
	at, rest, _ := strings.Cut(name, "-")
	hash, ok = strings.CutSuffix(rest, recordSuffix)
	queued, err := time.Parse(queuedLayout, at)
	return queued, hash, ok && err == nil && queued.Format(queuedLayout) == at && isHash(hash)
}

// isHash reports whether s consists of 64 lower-case hex digits.
func isHash(s string) bool { return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == "" }

func (q *Queue) has(dir, name string) bool {
	_, err := q.disk.stat(q.path(dir, name))
	return err == nil
}

// hashOf returns the leaf hash of a note in hex.
func hashOf(note []byte) string { return fmt.Sprintf("%x", rfc6962.DefaultHasher.HashLeaf(note)) }
