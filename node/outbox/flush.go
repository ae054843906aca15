package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

const (
	// Batches are small, because the connection may be slow or unreliable.
	batchRecords = 64
	batchBytes   = 256 << 10

	staleAfter = 24 * time.Hour // age at which a temporary file is considered abandoned
)

// Log is the destination for records, such as a *client.Client or a *node.Node.
type Log interface {
	// SubmitEach submits records and returns a result for each, even if there is only one. After an error, the
	// outcome of all of them is unknown.
	SubmitEach(ctx context.Context, notes ...[]byte) (*client.SubmitAnswer, error)
	// Receipt returns the C2SP tlog-proof of a record.
	Receipt(ctx context.Context, leafHash string) ([]byte, error)
}

// FlushOptions configure a flush.
type FlushOptions struct {
	Again    bool         // also resubmit refused records
	Receipts bool         // store the receipt next to each record
	Settled  func([]Item) // called when results are durable; may be nil
}

// Flushed is the result of a flush.
type Flushed struct {
	Accepted int // newly acknowledged records
	Present  int // records that were already on the log, usually after a lost response
	Refused  []Item

	Documents int // uploaded documents
}

// Flush submits the pending records in batches, oldest first. After an error, the remaining records stay pending and
// Flush can be called again. It needs no signing key. It fails with outbox_busy if another process is flushing. It
// returns a Late error if all records were submitted but some documents could not be uploaded.
func (q *Queue) Flush(ctx context.Context, log Log, opt FlushOptions) (out Flushed, err error) {
	release, err := q.hold()
	if err != nil {
		return out, err
	}
	defer release()
	if err := q.tidy(); err != nil {
		return out, err
	}
	if opt.Again {
		if err := q.again(); err != nil {
			return out, err
		}
	}
	uploads := uploadProgress{tried: map[string]bool{}}
	for {
		b, err := q.nextBatch()
		if b == nil {
			return out, err
		}
		if len(b.items) == 0 {
			more, herr := q.uploadDocuments(ctx, log, &uploads)
			out.Documents = uploads.sent
			if more && herr == nil {
				continue
			}
			return out, cmp.Or(err, herr, uploads.late)
		}
		if err := q.send(ctx, log, b); err != nil {
			return out, err
		}
		if err := q.settle(b); err != nil {
			return out, err
		}
		for i, it := range b.items {
			switch {
			case it.State == Refused:
				out.Refused = append(out.Refused, it)
			case b.present[i]:
				out.Present++
			default:
				out.Accepted++
			}
		}
		if opt.Settled != nil {
			opt.Settled(b.items)
		}
		if opt.Receipts {
			if err := q.storeReceipts(ctx, log, b.items); err != nil {
				return out, err
			}
		}
	}
}

// hold locks the queue against other flushes.
func (q *Queue) hold() (release func() error, err error) {
	release, err = q.disk.lock(q.path(lockFile))
	if err == nil && release == nil {
		err = fault.New("outbox_busy", q.cfg.Dir, "another process is flushing this outbox").
			WithHint("a node that runs with --workshop or --watch-folder flushes it automatically")
	}
	return release, err
}

// tidy removes the files that a crash can leave behind: temporary files, and pending copies of acknowledged records.
func (q *Queue) tidy() error {
	for _, dir := range []string{pendingDir, sentDir, refusedDir, requestsDir, documentsDir} {
		names, err := q.disk.list(q.path(dir))
		if err != nil {
			return err
		}
		for _, n := range names {
			if !strings.HasPrefix(n, partial) {
				continue
			}
			if info, err := q.disk.stat(q.path(dir, n)); err == nil && q.cfg.Now().Sub(info.mod) > staleAfter {
				if err := q.disk.remove(q.path(dir, n)); err != nil {
					return err
				}
			}
		}
	}
	names, err := q.pendingNames()
	if err != nil {
		return err
	}
	synced := false
	for _, n := range names {
		_, h, _ := splitName(n)
		if !q.has(sentDir, h+recordSuffix) {
			continue
		}
		if !synced { // make the copy in sentDir durable before deleting the pending copy
			if err := q.disk.syncDir(q.path(sentDir)); err != nil {
				return err
			}
			synced = true
		}
		if err := q.disk.remove(q.path(pendingDir, n)); err != nil {
			return err
		}
	}
	return nil
}

// again returns refused records to their original positions in the queue.
func (q *Queue) again() error {
	refused, err := q.Refused()
	if err != nil {
		return err
	}
	for _, it := range refused {
		note, err := q.disk.read(q.path(refusedDir, it.LeafHash+recordSuffix), maxRecordFile)
		if err != nil {
			return err
		}
		name := it.Queued.UTC().Format(queuedLayout) + "-" + it.LeafHash + recordSuffix
		if err := put(q.disk, q.path(pendingDir, name), note); err != nil {
			return err
		}
	}
	return q.disk.syncDir(q.path(pendingDir))
}

// batch holds the records of one submission.
type batch struct {
	names   []string // names of the pending files
	notes   [][]byte
	items   []Item
	present map[int]bool
}

func (b *batch) unanswered() (at []int, notes [][]byte) {
	for i, it := range b.items {
		if it.State == Pending {
			at, notes = append(at, i), append(notes, b.notes[i])
		}
	}
	return at, notes
}

// nextBatch returns the oldest pending records. A record whose content does not match the hash in its name is marked
// as refused. Unreadable files are skipped, and reported when nothing else is pending.
func (q *Queue) nextBatch() (*batch, error) {
	names, err := q.pendingNames()
	if err != nil {
		return nil, err
	}
	b := &batch{present: map[int]bool{}}
	taken, size := map[string]bool{}, 0
	var unread error
	for _, n := range names {
		note, err := q.disk.read(q.path(pendingDir, n), maxRecordFile)
		if errors.Is(err, fs.ErrNotExist) {
			continue // on a system without locks, a concurrent flush may have moved the file
		}
		if err != nil {
			unread = errors.Join(unread, err)
			continue
		}
		queued, h, _ := splitName(n)
		if len(b.names) == batchRecords || len(b.names) > 0 && size+len(note) > batchBytes {
			break
		}
		it := Item{State: Pending, LeafHash: h, Queued: queued}
		it.describe(note)
		switch {
		case hashOf(note) != h:
			e := damaged(q.path(pendingDir, n))
			it.State, it.Error = Refused, &client.ErrorBody{Code: e.Code, Error: e.Error(), Hint: e.Hint}
		case taken[h]: // two processes queued the same record concurrently
			if err := q.disk.remove(q.path(pendingDir, n)); err != nil {
				return nil, err
			}
			continue
		}
		taken[h] = true
		size += len(note)
		b.names, b.notes, b.items = append(b.names, n), append(b.notes, note), append(b.items, it)
	}
	if len(b.items) == 0 {
		return b, unread
	}
	return b, nil
}

// send submits a batch and sets the state of its items.
func (q *Queue) send(ctx context.Context, log Log, b *batch) error {
	at, notes := b.unanswered()
	if len(notes) == 0 {
		return nil
	}
	ans, err := log.SubmitEach(ctx, notes...)
	if err != nil {
		return err
	}
	if len(ans.Records) != len(notes) {
		return fault.New("unexpected", "",
			fmt.Sprintf("the response covers %d records instead of %d", len(ans.Records), len(notes)))
	}
	for i, a := range ans.Records {
		it := &b.items[at[i]]
		switch {
		case (a.Status == "accepted" || a.Status == "present") && a.Index != nil && a.LeafHash == it.LeafHash:
			it.State, it.Index = Acknowledged, a.Index
			b.present[at[i]] = a.Status == "present"
		case a.Status == "refused" && a.Error != nil:
			it.State, it.Error = Refused, a.Error
		default:
			return fault.New("unexpected", "", "the response for record "+it.LeafHash+" is invalid")
		}
	}
	return nil
}

// settle moves each record to sentDir or refusedDir. It first writes and syncs the log's response, and then a copy
// of the record. Only then does it remove the pending file. A crash at any earlier point causes a harmless
// resubmission.
func (q *Queue) settle(b *batch) error {
	place := map[string]string{Acknowledged: sentDir, Refused: refusedDir}
	answer := func(_ int, it Item) (string, []byte, error) {
		text, err := it.answerText()
		return it.LeafHash + answerSuffix, text, err
	}
	note := func(i int, it Item) (string, []byte, error) { return it.LeafHash + recordSuffix, b.notes[i], nil }
	for _, what := range []func(int, Item) (string, []byte, error){answer, note} {
		used := map[string]bool{}
		for i, it := range b.items {
			name, data, err := what(i, it)
			if err != nil {
				return err
			}
			if err := put(q.disk, q.path(place[it.State], name), data); err != nil {
				return err
			}
			used[place[it.State]] = true
		}
		for dir := range used {
			if err := q.disk.syncDir(q.path(dir)); err != nil {
				return err
			}
		}
	}
	for i, it := range b.items {
		gone := []string{q.path(pendingDir, b.names[i])}
		if it.State == Acknowledged { // also remove the files of any earlier refusal
			gone = append(gone, q.path(refusedDir, it.LeafHash+recordSuffix), q.path(refusedDir, it.LeafHash+answerSuffix))
		}
		for _, path := range gone {
			if err := q.disk.remove(path); err != nil {
				return err
			}
		}
	}
	return nil
}

// storeReceipts fetches and stores the receipts of acknowledged records. A failed request is ignored, because a
// receipt can be fetched at any time.
func (q *Queue) storeReceipts(ctx context.Context, log Log, items []Item) error {
	var g errgroup.Group
	g.SetLimit(8)
	texts := make([][]byte, len(items))
	for i, it := range items {
		if it.State == Acknowledged {
			g.Go(func() error {
				texts[i], _ = log.Receipt(ctx, it.LeafHash)
				return nil
			})
		}
	}
	g.Wait()
	for i, it := range items {
		if len(texts[i]) > 0 {
			if err := put(q.disk, q.path(sentDir, it.LeafHash+receiptSuffix), texts[i]); err != nil {
				return err
			}
		}
	}
	return nil
}
