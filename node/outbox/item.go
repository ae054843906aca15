package outbox

import (
	"encoding/json"
	"errors"
	"io/fs"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// States of a record.
const (
	Pending      = "pending"      // stored only on this disk
	Acknowledged = "acknowledged" // covered by a checkpoint that the quorum has cosigned
	Refused      = "refused"      // refused by the log
)

// Item is one record of a queue.
type Item struct {
	State    string            `json:"status"`
	LeafHash string            `json:"leaf_hash"`
	Queued   time.Time         `json:"queued"`
	Index    *uint64           `json:"index,omitempty"` // log index, if acknowledged
	Error    *client.ErrorBody `json:"error,omitempty"` // reason, if refused

	EventTime string   `json:"event_time,omitempty"`
	Type      string   `json:"type,omitempty"`
	Subjects  []string `json:"subjects,omitempty"`
}

// answerText returns the JSON that is stored next to an acknowledged or refused record.
func (it Item) answerText() ([]byte, error) {
	text, err := json.MarshalIndent(it, "", "  ")
	return append(text, '\n'), err
}

// describe sets the fields that come from the record. They stay empty if the record is malformed.
func (it *Item) describe(note []byte) {
	if r, err := record.Open(note); err == nil {
		it.EventTime, it.Type, it.Subjects = record.FormatTime(r.EventTime), r.Type, r.Subjects
	}
}

// Find returns the state of a record, or fails with no_record.
func (q *Queue) Find(leafHash string) (Item, error) {
	if !isHash(leafHash) {
		return Item{}, fault.New("no_record", "", "a leaf hash has 64 hex digits")
	}
	if q.has(sentDir, leafHash+recordSuffix) {
		return q.answered(sentDir, leafHash)
	}
	names, err := q.pendingNames()
	if err != nil {
		return Item{}, err
	}
	for _, n := range names {
		if _, h, _ := splitName(n); h == leafHash {
			return q.waiting(n)
		}
	}
	// Check refusedDir last, because a refused record may have been queued again.
	for _, dir := range []string{sentDir, refusedDir} {
		if q.has(dir, leafHash+recordSuffix) {
			return q.answered(dir, leafHash)
		}
	}
	return Item{}, fault.New("no_record", "", "the outbox has no record with this leaf hash")
}

func (q *Queue) waiting(name string) (Item, error) {
	queued, h, _ := splitName(name)
	it := Item{State: Pending, LeafHash: h, Queued: queued}
	note, err := q.disk.read(q.path(pendingDir, name), maxRecordFile)
	it.describe(note)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil // a flush has just moved the file
	}
	return it, err
}

// answered reads the stored response for a sent or refused record.
func (q *Queue) answered(dir, hash string) (it Item, err error) {
	path := q.path(dir, hash+answerSuffix)
	text, err := q.disk.read(path, maxAnswerFile)
	if err == nil {
		err = json.Unmarshal(text, &it)
	}
	want := map[string]string{sentDir: Acknowledged, refusedDir: Refused}[dir]
	if err != nil || it.State != want || it.LeafHash != hash || (want == Acknowledged) != (it.Index != nil) ||
		(want == Refused) != (it.Error != nil) {
		return it, damaged(path).Because(err)
	}
	return it, nil
}

func damaged(path string) *fault.Error {
	return fault.New("outbox_damaged", path, "this outbox file is corrupt").
		WithHint("keep a copy and check the disk; resubmit an intact record with `milepost record submit FILE.record`")
}

// Pending lists the pending records, oldest first.
func (q *Queue) Pending() ([]Item, error) {
	names, err := q.pendingNames()
	items := make([]Item, 0, len(names))
	for _, n := range names {
		_, h, _ := splitName(n)
		if q.has(sentDir, h+recordSuffix) {
			continue // the record was acknowledged, but a crash left its pending file behind
		}
		it, ierr := q.waiting(n)
		items, err = append(items, it), errors.Join(err, ierr)
	}
	return items, err
}

// Refused lists the refused records that have not been queued again. If some stored responses are unreadable, it
// returns the readable items together with an error.
func (q *Queue) Refused() ([]Item, error) { return q.all(refusedDir) }

// Sent lists the acknowledged records.
func (q *Queue) Sent() ([]Item, error) { return q.all(sentDir) }

func (q *Queue) all(dir string) (items []Item, err error) {
	hashes, err := q.hashes(dir)
	if err != nil {
		return nil, err
	}
	names, err := q.pendingNames()
	queued := hashesOf(names)
	for _, h := range hashes {
		if dir == refusedDir && (queued[h] || q.has(sentDir, h+recordSuffix)) {
			continue
		}
		if it, ierr := q.answered(dir, h); ierr == nil {
			items = append(items, it)
		} else {
			err = errors.Join(err, ierr)
		}
	}
	return items, err
}

// Acknowledged returns the number of acknowledged records.
func (q *Queue) Acknowledged() (int, error) {
	hashes, err := q.hashes(sentDir)
	return len(hashes), err
}

func (q *Queue) hashes(dir string) (hashes []string, err error) {
	names, err := q.disk.list(q.path(dir))
	for _, n := range names {
		if h, ok := strings.CutSuffix(n, recordSuffix); ok && isHash(h) {
			hashes = append(hashes, h)
		}
	}
	return hashes, err
}
