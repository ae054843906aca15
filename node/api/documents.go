package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	maxMoving = 16          // documents under way at a node; each caller has a share
	stall     = time.Minute // after which a document that does not move on is given up
)

// openLeaf opens the record at a log index.
func openLeaf(view *log.View, index uint64) (*record.Record, error) {
	note, err := view.Leaf(index)
	if err != nil {
		return nil, err
	}
	return record.Open(note)
}

// moves takes a place for a document that is handed in or out.
func (srv *Server) moves(r *http.Request, c Caller) (done func(), err error) {
	who, _ := srv.callerName(c, r)
	if !srv.moving.Take(who, 1) {
		return nil, fault.New("overloaded", "", "too many documents are under way at this node").WithHint("try again in a moment")
	}
	return func() { srv.moving.Give(who, 1) }, nil
}

// putDocument takes a document from the author of its record, or a copy of one
// from another node.
func (srv *Server) putDocument(w http.ResponseWriter, r *http.Request, c Caller) error {
	done, err := srv.moves(r, c)
	if err != nil {
		return err
	}
	defer done()
	if size, err := strconv.ParseUint(r.Header.Get(client.SizeHeader), 10, 63); err == nil {
		ctx, cancel := context.WithTimeout(r.Context(), AnswerTimeout)
		defer cancel()
		if err := srv.WaitPublished(ctx, size, ErrLate); err != nil {
			return err
		}
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	var d *documents.Document
	err = srv.withLeaf(r, func(h *heads.Head, index uint64) (err error) {
		d, err = srv.mayHandIn(h, index, r.PathValue("digest"), func(author string) bool {
			return c.Node != nil || author == c.member.Name && !reader.Over && reader.Insider()
		})
		return err
	})
	if err != nil {
		return err
	}
	key, err := client.OpeningOf(r.Header)
	if err != nil {
		return err
	}
	if r.ContentLength >= 0 && !d.May(r.ContentLength) {
		return fault.New("document_other", "", "the document has "+strconv.FormatInt(d.Bytes, 10)+" bytes by its record, and "+strconv.FormatInt(r.ContentLength, 10)+" here").
			WithHint("the very file is needed")
	}
	control := http.NewResponseController(w)
	body := &patient{Reader: r.Body, control: control}
	out := client.HandedInAnswer{Nodes: []string{srv.ID}}
	if c.Node != nil {
		err = srv.Documents.Receive(d, key, body)
	} else {
		out.Nodes, err = srv.Documents.HandIn(r.Context(), d, key, &paced{body, srv})
	}
	if gone := srv.Gone(d.Name); gone != nil { // while it came in
		return errors.Join(gone, srv.Documents.Erase(d.Name))
	}
	if err != nil {
		return err
	}
	control.SetWriteDeadline(time.Now().Add(stall))
	slices.Sort(out.Nodes)
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// mayHandIn finds the document of a record, and refuses what nodes do not keep.
func (srv *Server) mayHandIn(h *heads.Head, index uint64, digest string, may func(author string) bool) (*documents.Document, error) {
	rec, err := openLeaf(h.View, index)
	if err != nil {
		return nil, err
	}
	if !may(rec.Author) {
		return nil, fault.New("forbidden", "", "documents are handed in by the author of their record, "+rec.Author)
	}
	d, err := documents.Find(rec, digest)
	if err != nil {
		return nil, err
	}
	if err := d.Keepable(); err != nil {
		return nil, err
	}
	if !srv.enabled(fsm.DocumentErased) {
		return nil, fault.New("not_allowed", "", "nodes keep documents once the rules of the log list "+fsm.DocumentErased+": they could never be erased").
			WithHint("docs/governance.md, Publish rules")
	}
	return d, srv.Gone(d.Name)
}

// HandIn takes a document of a member's record as PUT does, from within the process.
func (srv *Server) HandIn(ctx context.Context, member, leaf, digest string, key record.CommitmentKey, content io.Reader) (*client.HandedInAnswer, error) {
	var d *documents.Document
	err := srv.WithLeafOf(leaf, func(h *heads.Head, index uint64) (err error) {
		d, err = srv.mayHandIn(h, index, digest, func(author string) bool { return author == member })
		return err
	})
	if err != nil {
		return nil, err
	}
	nodes, err := srv.Documents.HandIn(ctx, d, key, content)
	if gone := srv.Gone(d.Name); gone != nil { // while it came in
		return nil, errors.Join(gone, srv.Documents.Erase(d.Name))
	}
	return &client.HandedInAnswer{Nodes: nodes}, err
}

// pace bounds what members hand in while records are written, which come first: a
// few photos go through as they are, a thousand of them at pacedBytes a second.
type pace struct {
	mu     sync.Mutex
	paid   time.Time // until when what came in is paid for
	looked time.Time
	size   uint64 // of the tree then
	busy   bool   // records were written in the second before
}

const (
	pacedBytes = 4 << 20
	pacedBurst = 8 * time.Second // so much of it may come at once
)

// wait is how long to rest after n more bytes, by the size of the tree.
func (p *pace) wait(n int, size uint64, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if since := now.Sub(p.looked); since >= time.Second {
		p.busy = float64(size-min(p.size, size)) > 10*since.Seconds()
		p.looked, p.size = now, size
	}
	if from := now.Add(-pacedBurst); p.paid.Before(from) {
		p.paid = from
	}
	p.paid = p.paid.Add(time.Duration(n) * time.Second / pacedBytes)
	if !p.busy {
		p.paid = minTime(p.paid, now)
		return 0
	}
	return max(0, p.paid.Sub(now))
}

func minTime(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// paced is a document that a member hands in.
type paced struct {
	io.Reader
	srv *Server
}

func (p *paced) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	size, _, _ := p.srv.Heads.State()
	time.Sleep(p.srv.pace.wait(n, size, time.Now()))
	return n, err
}

// patient gives each piece of a document its own deadline: a slow line may take
// long, and one that stands still ends.
type patient struct {
	io.Reader
	io.Writer
	control *http.ResponseController
}

func (p *patient) Read(b []byte) (int, error) {
	if err := p.control.SetReadDeadline(time.Now().Add(stall)); err != nil {
		return 0, err
	}
	return p.Reader.Read(b)
}

func (p *patient) Write(b []byte) (int, error) {
	if err := p.control.SetWriteDeadline(time.Now().Add(stall)); err != nil {
		return 0, err
	}
	return p.Writer.Write(b)
}

// readsDocuments decides whether the caller may open the documents of a record.
// The reading is to be written down: see usage.record.
func (srv *Server) readsDocuments(reader verify.Reader, h *heads.Head, rec *record.Record) (rd *reading, err error) {
	vehicles := rec.Vehicles()
	if len(vehicles) == 0 {
		srv.State.WithAuthority(func(a *verify.Authority) {
			_, err = a.MayHaveDocuments(reader, &verify.Vehicle{}, rec, func(string) bool { return false }, srv.Now())
		})
		return nil, err
	}
	for _, vehicle := range vehicles {
		if rd, err = srv.newReading(reader, h, vehicle); err != nil {
			return nil, err
		}
		if err = rd.documents(h, rec); err == nil {
			return rd, nil
		}
	}
	return nil, err
}

// documents decides whether the reader may open those of a record, and notes why.
func (rd *reading) documents(h *heads.Head, rec *record.Record) (err error) {
	rd.srv.State.WithAuthority(func(a *verify.Authority) {
		var by *verify.Grant
		by, err = a.MayHaveDocuments(rd.reader, rd.on, rec, fsm.Shared(h.View, rec.Author), rd.srv.Now())
		rd.note(by, rec.Type)
		if err == nil && by == nil && (rd.reader.Member == nil || rd.reader.Member.Name != rec.Author) {
			rd.right = cmp.Or(a.Right(rd.reader, rd.on, rd.srv.Now()), "party")
		}
	})
	return err
}

// getDocuments lists the documents that a record names.
func (srv *Server) getDocuments(w http.ResponseWriter, r *http.Request, c Caller) error {
	out := client.DocumentsAnswer{Record: r.PathValue("hash"), Documents: []client.DocumentAnswer{}, At: map[string]string{}}
	var names []documents.Name
	err := srv.withLeaf(r, func(h *heads.Head, index uint64) error {
		rec, err := openLeaf(h.View, index)
		if err != nil {
			return err
		}
		rd, err := srv.mayReadRecord(r, c, h, rec)
		if err != nil {
			return err
		}
		if rd != nil {
			if err := srv.usage.record(r.Context(), rd); err != nil {
				return err
			}
		}
		reader, err := srv.readerOf(r, c)
		if err != nil {
			return err
		}
		_, refused := srv.readsDocuments(reader, h, rec)
		for i, d := range documents.Of(rec) {
			names = append(names, d.Name)
			out.Documents = append(out.Documents, client.DocumentAnswer{Number: i + 1, Digest: d.Sum, Kind: d.Kind, Field: d.Field, MediaType: d.MediaType, Bytes: d.Bytes,
				State: client.DocumentMissing, Nodes: []string{}, MayOpen: refused == nil})
		}
		return nil
	})
	if err != nil {
		return err
	}
	if len(names) > 0 {
		known := srv.NodesNow()
		for i, nodes := range srv.Documents.Where(r.Context(), names...) {
			if srv.Documents.Has(names[i]) {
				nodes = append(nodes, srv.ID)
			}
			if len(nodes) > 0 {
				slices.Sort(nodes)
				out.Documents[i].State, out.Documents[i].Nodes = client.DocumentKept, nodes
			}
			if srv.Gone(names[i]) != nil {
				out.Documents[i].State, out.Documents[i].Nodes = client.DocumentErased, []string{}
			}
			for _, id := range out.Documents[i].Nodes {
				if v := known[id]; v != nil {
					out.At[id] = v.TLS.VKey + "@" + v.Address
				}
			}
		}
	}
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// getDocument hands a document out, or names the nodes that have it.
func (srv *Server) getDocument(w http.ResponseWriter, r *http.Request, c Caller) error {
	done, err := srv.moves(r, c)
	if err != nil {
		return err
	}
	defer done()
	if err := srv.notBehind(r.Context()); err != nil {
		return err
	}
	var d *documents.Document
	err = srv.withLeaf(r, func(h *heads.Head, index uint64) error {
		rec, err := openLeaf(h.View, index)
		if err != nil {
			return err
		}
		reader, err := srv.readerOf(r, c)
		if err != nil {
			return err
		}
		rd, err := srv.readsDocuments(reader, h, rec)
		if err != nil {
			return srv.stranger(c, reader, err)
		}
		if d, err = documents.Find(rec, r.PathValue("digest")); err == nil {
			err = srv.Gone(d.Name)
		}
		if err != nil || rd == nil {
			return err
		}
		return srv.usage.record(r.Context(), rd)
	})
	if err != nil {
		return err
	}
	f, err := srv.Documents.Whole(r.Context(), d)
	if errors.Is(err, fs.ErrNotExist) {
		return srv.elsewhere(r.Context(), d)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	header := w.Header()
	// Whatever its author says that it is: no browser is to run it.
	header.Set("Content-Type", InBytes)
	header.Set("Content-Disposition", "attachment")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Content-Length", strconv.FormatInt(f.Bytes, 10))
	if d.Salted {
		header.Set(client.OpeningHeader, base64.StdEncoding.EncodeToString(f.Key[:]))
	}
	if _, err := io.Copy(&patient{Writer: w, control: http.NewResponseController(w)}, f); err != nil {
		panic(http.ErrAbortHandler) // the status is out: its length tells the reader that the rest is missing
	}
	return nil
}

// elsewhere says which other nodes have a document.
func (srv *Server) elsewhere(ctx context.Context, d *documents.Document) error {
	nodes := srv.Documents.Where(ctx, d.Name)[0]
	if len(nodes) == 0 {
		return fault.New("no_document", "", "no node that answers has this document").
			WithHint("its author, " + d.Author + ", has not handed it in yet, or the nodes that have it are down")
	}
	return fault.New("not_here", "", "this node has no copy of the document; "+strings.Join(nodes, " and ")+" have one").WithHint("ask there")
}

// postHeld tells another node which documents are here.
func (srv *Server) postHeld(w http.ResponseWriter, r *http.Request, c Caller) error {
	var in client.HeldRequest
	if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
		return fault.New("request_form", "", "a list of documents is expected").Because(err)
	}
	WriteJSON(w, http.StatusOK, srv.Documents.Held(&in))
	return nil
}
