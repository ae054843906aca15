//go:build unix

package torture

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// upload is an acknowledged document.
type upload struct {
	car, leaf, digest string
	holders           []string  // nodes named in the acknowledgement
	started, acked    time.Time // times of the first attempt and of the acknowledgement
	erased            bool
}

// diskLoss records that a fault destroyed everything that a node stored during a period.
type diskLoss struct {
	node     string
	from, to time.Time
}

// documentLedger is the evidence about documents.
type documentLedger struct {
	mu      sync.Mutex
	uploads []upload
	losses  []diskLoss
}

func (l *documentLedger) lose(node string, since time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.losses = append(l.losses, diskLoss{node, since, time.Now()})
}

// bothCopiesDestroyed reports whether the test itself destroyed every acknowledged copy of a document. A document
// survives the loss of one disk, but not the loss of both disks before it has been copied again.
func (l *documentLedger) bothCopiesDestroyed(u upload) bool {
	return !slices.ContainsFunc(u.holders, func(id string) bool {
		return !slices.ContainsFunc(l.losses, func(loss diskLoss) bool {
			return loss.node == id && loss.from.Before(u.acked) && loss.to.After(u.started)
		})
	})
}

// upload submits a record with a document and uploads the document. It erases every eighth document afterwards.
// Only one client runs it.
func (c *clients) upload(r *mathrand.Rand, _ int) {
	ledger := &c.w.documents
	number := len(ledger.uploads)
	content := make([]byte, 1+r.IntN(100_000))
	rand.Read(content)
	sum := sha256.Sum256(content)
	u := upload{car: vin(200, number), digest: verify.Hex(sum), started: time.Now()}
	note := c.reading(u.car, record.Attachment{
		Bytes: int64(len(content)), Digest: record.FormatDigest(sum[:]), Kind: "photo", MediaType: "image/jpeg",
	})
	if u.leaf = verify.Hex(verify.LeafHash(note)); !c.deliver(r, [][]byte{note}) {
		return
	}
	acknowledged := c.w.await(c.retryCtx, "the upload for "+u.car, func(ctx context.Context) error {
		cl, _ := c.any(r)
		ack, err := cl.PutDocument(ctx, u.leaf, u.digest, record.CommitmentKey{}, int64(len(content)), bytes.NewReader(content), 0)
		if err == nil {
			u.holders, u.acked = ack.Nodes, time.Now()
		}
		return err
	})
	if !acknowledged {
		return
	}
	if len(u.holders) < 2 {
		c.w.seen.addViolation(fmt.Sprintf("the document of %s was acknowledged with copies on %v", u.car, u.holders))
	}
	if number%8 == 1 {
		body := jcs.Make().With("basis", jcs.Text("request")).With("digest", jcs.Text(u.digest)).With("record", jcs.Text(u.leaf))
		u.erased = c.deliver(r, [][]byte{c.sign("document.erased/1", u.car, body)})
	}
	ledger.mu.Lock()
	ledger.uploads = append(ledger.uploads, u)
	ledger.mu.Unlock()
	pause(c.stop, 100*time.Millisecond)
}

// await retries an attempt until it succeeds. If ctx ends first, it records a violation and returns false.
func (w *world) await(ctx context.Context, what string, attempt func(context.Context) error) bool {
	for {
		once, cancel := context.WithTimeout(ctx, 8*time.Second)
		err := attempt(once)
		cancel()
		if err == nil {
			return true
		}
		if ctx.Err() != nil {
			w.seen.addViolation(fmt.Sprintf("timed out waiting for %s: %v", what, err))
			return false
		}
		pause(ctx, 100*time.Millisecond)
	}
}

// checkDocuments runs after the faults have ended. Every acknowledged document must download intact. Every erased
// document must be refused, deleted and confirmed by every node.
func (w *world) checkDocuments(ctx context.Context) {
	var intact, erased, retained, destroyed, lost int
	for _, u := range w.documents.uploads {
		switch {
		case u.erased:
			erased++
			for _, id := range w.ids() {
				w.await(ctx, "the erasure for "+u.car+" on "+id, func(ctx context.Context) error { return w.checkErased(ctx, id, u) })
			}
		case slices.ContainsFunc(w.ids(), func(id string) bool { return w.stores(id, u) && w.serves(ctx, id, u) }):
			intact++
		case slices.ContainsFunc(u.holders, func(id string) bool { return !slices.Contains(w.ids(), id) && w.stores(id, u) }):
			retained++ // the node was removed while unreachable; `node import-documents` retrieves the copy
		case w.documents.bothCopiesDestroyed(u):
			destroyed++
		default:
			lost++
			w.seen.addViolation(fmt.Sprintf("the document of %s, acknowledged by %v, is lost", u.car, u.holders))
		}
	}
	if intact == 0 {
		w.seen.addViolation("no document was downloaded")
	}
	w.logf("documents: %d intact, %d erased, %d only on a removed node, %d with both copies destroyed by faults, %d lost",
		intact, erased, retained, destroyed, lost)
}

// soleCopies counts the acknowledged documents whose only copy is on one of the given nodes.
func (w *world) soleCopies(on ...string) (count int) {
	w.documents.mu.Lock()
	uploads := slices.Clone(w.documents.uploads)
	w.documents.mu.Unlock()
	ids := w.ids()
	for _, u := range uploads {
		holders := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !w.stores(id, u) })
		if !u.erased && len(holders) == 1 && slices.Contains(on, holders[0]) {
			count++
		}
	}
	return count
}

// awaitSecondCopies gives the nodes a limited time to replicate the sole copies on the given nodes, and returns the
// number that remain.
func (w *world) awaitSecondCopies(ctx context.Context, on ...string) (sole int) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	for sole = w.soleCopies(on...); sole > 0 && ctx.Err() == nil; sole = w.soleCopies(on...) {
		pause(ctx, 500*time.Millisecond)
	}
	return sole
}

// stores reports whether a node's disk has a file for the document.
func (w *world) stores(id string, u upload) bool {
	paths, _ := filepath.Glob(filepath.Join(w.cluster.DataPath(id), "documents", "*", u.leaf+"-*"))
	return len(paths) > 0
}

func (w *world) serves(ctx context.Context, id string, u upload) bool {
	return w.await(ctx, "the document of "+u.car+" from "+id, func(ctx context.Context) error { return w.download(ctx, id, u) })
}

func (w *world) download(ctx context.Context, id string, u upload) error {
	return w.client(id).Document(ctx, u.leaf, u.digest, func(_ record.CommitmentKey, in io.Reader) error {
		content, err := io.ReadAll(in)
		if err == nil && verify.Hex(sha256.Sum256(content)) != u.digest {
			w.seen.addViolation(fmt.Sprintf("%s served the wrong content for %s", id, u.car))
		}
		return err
	})
}

func (w *world) checkErased(ctx context.Context, id string, u upload) error {
	switch err := w.download(ctx, id, u); {
	case err == nil:
		w.seen.addViolation(fmt.Sprintf("%s served the erased document of %s", id, u.car))
		return nil
	case fault.Code(err) != "document_erased":
		return err
	case w.stores(id, u):
		return fmt.Errorf("%s still has the file", id)
	}
	history, _, err := w.client(id).History(ctx, record.VehicleSubject(u.car), nil)
	confirms := func(e client.HistoryEntry) bool { return strings.Contains(e.Note, `"node":"`+id+`"`) }
	if err == nil && !slices.ContainsFunc(history.Entries, confirms) {
		err = fmt.Errorf("%s has not confirmed the erasure", id)
	}
	return err
}

// awaitReadRecords waits until the nodes have logged all reads, so that the tree stops growing.
func (w *world) awaitReadRecords(ctx context.Context) {
	for _, id := range w.ids() {
		w.await(ctx, "the read records", func(context.Context) error {
			if _, err := os.Stat(filepath.Join(w.cluster.DataPath(id), "reads.json")); err == nil {
				return fmt.Errorf("%s has pending reads", id)
			}
			return nil
		})
	}
}
