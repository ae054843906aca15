package api

import (
	"context"
	"crypto/sha256"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Gone returns an error with the code document_erased if this node knows that the document was erased.
func (srv *Server) Gone(n documents.Name) error {
	view := srv.Heads.Newest()
	if view == nil {
		return heads.ErrNone
	}
	defer view.Release()
	by, err := view.State(fsm.ErasedState + n.Leaf + "/" + n.Sum)
	if err == nil && by != nil {
		err = fault.New("document_erased", "", "the document is erased: record "+string(by)+" ordered the erasure")
	}
	return err
}

// requireCurrentErasures fails if this node could be unaware of a recent erasure. That is the case until the node
// has caught up after starting, and whenever its checkpoint is stale. The first successful call deletes the
// documents that were erased while the node was down.
func (srv *Server) requireCurrentErasures(ctx context.Context) error {
	if !srv.erased.caughtUp.Load() {
		ctx, cancel := context.WithTimeout(ctx, AnswerTimeout)
		defer cancel()
		if err := srv.Settled(ctx, false); err != nil {
			return err
		}
		if err := srv.Heads.View(srv.erased.sweep); err != nil {
			return err
		}
		srv.erased.caughtUp.Store(true)
	}
	srv.Refresh(ctx)
	return srv.Heads.View(func(h *heads.Head) error {
		if srv.Now().Sub(h.Time) > time.Minute {
			return ErrLate
		}
		return nil
	})
}

// erasures deletes erased documents from this node, and confirms each deletion on the log on behalf of the node's
// member.
type erasures struct {
	memberSigner
	caughtUp atomic.Bool
	deleted  sync.Map // state keys of the erasures applied since the node started
	size     uint64   // tree size at the last complete scan
}

// erasure is an erasure that this node has not confirmed yet.
type erasure struct {
	documents.Name
	history string
	at      int64 // log time of the erasure record, in ms
}

func (e *erasures) run(ctx context.Context) {
	tick := lifecycle.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := e.process(ctx); err != nil && ctx.Err() == nil && !IsOutage(err) {
			e.srv.Log.Warn("cannot delete an erased document or confirm its deletion", "err", err)
		}
	}
}

// process deletes the documents of outstanding erasures and confirms the deletions. It does nothing unless the tree
// has grown since the last scan.
func (e *erasures) process(ctx context.Context) error {
	var due []erasure
	size := e.size
	err := e.srv.Heads.View(func(h *heads.Head) error {
		if h.Size == e.size {
			return nil
		}
		size = h.Size
		if err := e.sweep(h); err != nil {
			return err
		}
		return h.View.States(fsm.ErasedState, func(key string, by []byte) error {
			document := strings.TrimPrefix(key, fsm.ErasedState)
			confirmed, err := h.View.State(fsm.ErasedAtState + document + "/" + e.srv.ID)
			if err != nil || confirmed != nil {
				return err
			}
			d, err := erasedDocument(h.View, key)
			if err != nil {
				return err
			}
			_, index, err := recordAt(h.View, string(by))
			if err != nil {
				return err
			}
			at, err := h.View.Time(index)
			due = append(due, erasure{d.Name, d.History, at})
			return err
		})
	})
	if err == nil && len(due) > 0 {
		err = e.confirm(ctx, due[:min(len(due), maxOwnBatch)])
	}
	if err == nil && len(due) <= maxOwnBatch {
		e.size = size
	}
	return err
}

// sweep deletes the local copy of every erased document. It repeats deletions that this node has already confirmed,
// because restoring an older backup may have brought the files back.
func (e *erasures) sweep(h *heads.Head) error {
	return h.View.States(fsm.ErasedState, func(key string, _ []byte) error {
		if _, done := e.deleted.Load(key); done {
			return nil
		}
		d, err := erasedDocument(h.View, key)
		if err != nil {
			return err
		}
		if err := e.srv.Documents.Erase(d.Name); err != nil {
			return err
		}
		e.deleted.Store(key, true)
		return nil
	})
}

// erasedDocument returns the document to which an erasure's state key refers.
func erasedDocument(view *log.View, key string) (*documents.Document, error) {
	leaf, digest, _ := strings.Cut(strings.TrimPrefix(key, fsm.ErasedState), "/")
	rec, _, err := recordAt(view, leaf)
	if err != nil {
		return nil, err
	}
	return documents.Find(rec, digest)
}

// recordAt looks up a record by its leaf hash and returns it with its log index.
func recordAt(view *log.View, leaf string) (*record.Record, uint64, error) {
	hash, err := parseHash(leaf)
	if err != nil {
		return nil, 0, err
	}
	index, found, err := view.Find(hash)
	if err != nil {
		return nil, 0, err
	}
	if !found || view.IsSeal(index+1) {
		return nil, 0, fault.New("no_record", "", "no record has this leaf hash")
	}
	r, err := openLeaf(view, index)
	return r, index, err
}

// confirm records on the log that this node has no copy of the documents.
func (e *erasures) confirm(ctx context.Context, due []erasure) error {
	if err := e.identify(); err != nil || e.signer == nil {
		return err
	}
	var notes [][]byte
	now := e.srv.Now().UTC()
	for _, d := range due {
		// Deriving the ID from the document and the node prevents duplicate confirmations.
		h := sha256.Sum256([]byte("milepost/document-erased-id@v1\n" + d.Leaf + "\n" + d.Sum + "\n" + e.srv.ID))
		text, err := record.Draft{
			Author: e.member, Origin: e.srv.Origin, Type: fsm.DocumentErased, Subjects: []string{d.history},
			ID: record.FormatUUID(record.UUIDv7(d.at, [16]byte(h[:16]))), Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), Precision: "second",
			Body: jcs.Make(jcs.Field{Name: "basis", Value: jcs.Text("erased")}, jcs.Field{Name: "digest", Value: jcs.Text(d.Sum)},
				jcs.Field{Name: "node", Value: jcs.Text(e.srv.ID)}, jcs.Field{Name: "record", Value: jcs.Text(d.Leaf)}),
		}.Text()
		if err != nil {
			return err
		}
		note, err := record.Sign(text, e.signer)
		if err != nil {
			return err
		}
		notes = append(notes, note)
	}
	ctx, cancel := context.WithTimeout(ctx, AnswerTimeout)
	defer cancel()
	answer, err := e.srv.Accept(ctx, e.member, notes)
	if err != nil {
		return err
	}
	for _, a := range answer.Records {
		if a.Error != nil && a.Error.Code != "document_erased" && a.Error.Code != "id_reused" {
			// Reload the signing key next time, because the member may have rotated it.
			e.signer = nil
			return fault.New(a.Error.Code, "", a.Error.Error)
		}
	}
	return nil
}
