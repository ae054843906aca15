package outbox

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
)

// documentsDir holds documents until they are uploaded. Each file is named <leaf hash>-<hex digest> and contains the
// document's opening key followed by its content.
const documentsDir = "documents"

const keySize = int64(len(record.CommitmentKey{}))

// AddWith queues a signed record with its documents. The documents are stored first, so a queued record never lacks
// them. In addition to the codes of Add, errors can be document_other, too_large or not_allowed.
func (q *Queue) AddWith(note []byte, uploads ...documents.Paper) (hash string, err error) {
	if _, err := q.cfg.Check(note); err != nil {
		return "", err
	}
	if err := q.Keep(uploads...); err != nil {
		return "", err
	}
	hashes, err := q.Add(note)
	if err != nil {
		return "", err
	}
	return hashes[0], nil
}

// Keep stores documents in the outbox. Each document stays there until its record is acknowledged and the upload has
// succeeded.
func (q *Queue) Keep(uploads ...documents.Paper) error {
	if len(uploads) == 0 {
		return nil
	}
	// Outboxes that were created by older versions do not have this directory.
	err := q.disk.mkdir(q.path(documentsDir))
	for i := range uploads {
		if err == nil {
			err = q.keep(&uploads[i])
		}
	}
	if err != nil {
		return err
	}
	return errors.Join(q.disk.syncDir(q.path(documentsDir)), q.disk.syncDir(q.path()))
}

// Note returns the signed bytes of a pending, acknowledged or refused record. It fails with no_record if the outbox
// has no such record.
func (q *Queue) Note(leafHash string) ([]byte, error) {
	for {
		it, err := q.Find(leafHash)
		if err != nil {
			return nil, err
		}
		dir, name := map[string]string{Acknowledged: sentDir, Refused: refusedDir}[it.State], leafHash+recordSuffix
		if it.State == Pending {
			dir, name = pendingDir, it.Queued.UTC().Format(queuedLayout)+"-"+name
		}
		note, err := q.disk.read(q.path(dir, name), maxRecordFile)
		// If the file of a pending record is missing, a flush has just moved it, so the loop tries again.
		if it.State != Pending || !errors.Is(err, fs.ErrNotExist) {
			return note, err
		}
	}
}

func (q *Queue) keep(p *documents.Paper) error {
	name := p.Leaf + "-" + p.Sum
	if q.has(documentsDir, name) {
		return nil
	}
	if err := p.Keepable(); err != nil {
		return err
	}
	content, err := p.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	return putFrom(q.disk, q.path(documentsDir, name), io.MultiReader(bytes.NewReader(p.Key[:]), p.Checked(p.Key, content)))
}

// Documents returns the number of pending documents of one record, or of all records if leafHash is "".
func (q *Queue) Documents(leafHash string) (n int, err error) {
	names, err := q.disk.list(q.path(documentsDir))
	for _, name := range names {
		if leaf, _, ok := splitDocument(name); ok && (leafHash == "" || leaf == leafHash) {
			n++
		}
	}
	return n, err
}

func splitDocument(name string) (leaf, sum string, ok bool) {
	leaf, sum, ok = strings.Cut(name, "-")
	return leaf, sum, ok && isHash(leaf) && isHash(sum)
}

// Late is returned by a flush that submitted all records but could not upload all documents.
type Late struct{ error }

func (l Late) Unwrap() error { return l.error }

// uploadProgress tracks the document uploads of one flush.
type uploadProgress struct {
	tried map[string]bool // names of the files whose upload has been attempted
	sent  int
	late  error // error of the first failed upload, wrapped in Late
}

// uploadDocuments uploads the documents of acknowledged records. A refused document stays queued and does not block
// others. Records have priority over documents: if a new record is queued, the function returns early and its result
// "more" is true.
func (q *Queue) uploadDocuments(ctx context.Context, log Log, h *uploadProgress) (more bool, err error) {
	to, ok := log.(documents.Taker)
	names, err := q.disk.list(q.path(documentsDir))
	if !ok || err != nil {
		return false, err
	}
	pending, err := q.pendingNames()
	if err != nil {
		return false, err
	}
	queued := hashesOf(pending)
	for _, name := range names {
		leaf, sum, ok := splitDocument(name)
		// This is also false for an acknowledged record whose file has been deleted from sentDir.
		acknowledged := q.has(sentDir, leaf+recordSuffix)
		if !ok || h.tried[name] || queued[leaf] || !acknowledged && q.has(refusedDir, leaf+recordSuffix) {
			continue
		}
		if pending, err = q.pendingNames(); err != nil {
			return false, err
		}
		for hash := range hashesOf(pending) {
			if !queued[hash] {
				return true, nil
			}
		}
		h.tried[name] = true
		path := q.path(documentsDir, name)
		err := q.uploadDocument(ctx, to, leaf, sum)
		done := err == nil || fault.Code(err) == "document_erased"
		switch {
		case done:
			h.sent++
		case fault.Code(err) == "no_record" && !acknowledged: // a crash occurred before the record was queued
			info, serr := q.disk.stat(path)
			done = serr == nil && q.cfg.Now().Sub(info.mod) > staleAfter
		case h.late == nil:
			h.late = Late{fault.New(fault.Code(err), path,
				fmt.Sprintf("the record is acknowledged, but this document was not uploaded: %v", err)).
				WithHint("nothing is lost: flush again")}
		}
		if done {
			if err := q.disk.remove(path); err != nil {
				return false, err
			}
		}
		if err != nil && client.IsDown(err) || ctx.Err() != nil {
			return false, nil
		}
	}
	return false, nil
}

func (q *Queue) uploadDocument(ctx context.Context, to documents.Taker, leaf, sum string) error {
	path := q.path(documentsDir, leaf+"-"+sum)
	info, err := q.disk.stat(path)
	if err != nil {
		return err
	}
	p := documents.Paper{Document: documents.Document{Name: documents.Name{Leaf: leaf, Sum: sum}}, Size: info.size - keySize}
	p.Open = func() (io.ReadCloser, error) {
		f, err := q.disk.open(path)
		if err != nil {
			return nil, err
		}
		if _, err := io.ReadFull(f, p.Key[:]); err != nil {
			return nil, errors.Join(damaged(path).Because(err), f.Close())
		}
		return f, nil
	}
	_, err = p.Send(ctx, to)
	return err
}
