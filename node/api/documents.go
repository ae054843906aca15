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
	maxTransfers = 16          // concurrent uploads and downloads, shared fairly between callers
	stallTimeout = time.Minute // a transfer is aborted after this long without progress
)

// openLeaf parses the record at a log index.
func openLeaf(view *log.View, index uint64) (*record.Record, error) {
	note, err := view.Leaf(index)
	if err != nil {
		return nil, err
	}
	return record.Open(note)
}

// beginTransfer reserves a slot for an upload or download.
func (srv *Server) beginTransfer(r *http.Request, c Caller) (done func(), err error) {
	who, _ := srv.callerName(c, r)
	if !srv.transfers.Take(who, 1) {
		return nil, fault.New("overloaded", "", "too many document transfers are in progress on this node").WithHint("try again in a moment")
	}
	return func() { srv.transfers.Give(who, 1) }, nil
}

// putDocument accepts an upload from the record's author, or a replica from another node.
func (srv *Server) putDocument(w http.ResponseWriter, r *http.Request, c Caller) error {
	done, err := srv.beginTransfer(r, c)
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
		d, err = srv.checkUpload(h, index, r.PathValue("digest"), func(author string) bool {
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
		return fault.New("document_other", "", "the record specifies "+strconv.FormatInt(d.Bytes, 10)+" bytes, but the upload has "+strconv.FormatInt(r.ContentLength, 10)+" bytes").
			WithHint("upload the exact file that the record names")
	}
	control := http.NewResponseController(w)
	body := &deadlineStream{Reader: r.Body, control: control}
	out := client.HandedInAnswer{Nodes: []string{srv.ID}}
	if c.Node != nil {
		err = srv.Documents.Receive(d, key, body)
	} else {
		out.Nodes, err = srv.Documents.HandIn(r.Context(), d, key, &throttledReader{body, srv})
	}
	if gone := srv.Gone(d.Name); gone != nil { // erased during the upload
		return errors.Join(gone, srv.Documents.Erase(d.Name))
	}
	if err != nil {
		return err
	}
	control.SetWriteDeadline(time.Now().Add(stallTimeout))
	slices.Sort(out.Nodes)
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// checkUpload finds the document in its record and checks that the node may store it.
func (srv *Server) checkUpload(h *heads.Head, index uint64, digest string, may func(author string) bool) (*documents.Document, error) {
	rec, err := openLeaf(h.View, index)
	if err != nil {
		return nil, err
	}
	if !may(rec.Author) {
		return nil, fault.New("forbidden", "", "only the record's author may upload its documents: "+rec.Author)
	}
	d, err := documents.Find(rec, digest)
	if err != nil {
		return nil, err
	}
	if err := d.Keepable(); err != nil {
		return nil, err
	}
	if !srv.enabled(fsm.DocumentErased) {
		return nil, fault.New("not_allowed", "", "nodes store no documents until the log's rules enable "+fsm.DocumentErased+", because they could not be erased").
			WithHint("docs/guides/operator/governance.md, Publish rules")
	}
	return d, srv.Gone(d.Name)
}

// HandIn is the in-process equivalent of uploading a document with PUT.
func (srv *Server) HandIn(ctx context.Context, member, leaf, digest string, key record.CommitmentKey, content io.Reader) (*client.HandedInAnswer, error) {
	var d *documents.Document
	err := srv.WithLeafOf(leaf, func(h *heads.Head, index uint64) (err error) {
		d, err = srv.checkUpload(h, index, digest, func(author string) bool { return author == member })
		return err
	})
	if err != nil {
		return nil, err
	}
	nodes, err := srv.Documents.HandIn(ctx, d, key, content)
	if gone := srv.Gone(d.Name); gone != nil { // erased during the upload
		return nil, errors.Join(gone, srv.Documents.Erase(d.Name))
	}
	return &client.HandedInAnswer{Nodes: nodes}, err
}

// readsDocuments checks that the reader may open a record's documents. The caller must log the returned read with
// usage.record.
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

// documents checks that the reader may open a record's documents, and notes which right or grant allows it.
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

// getDocument serves a document, or reports which nodes have it.
func (srv *Server) getDocument(w http.ResponseWriter, r *http.Request, c Caller) error {
	done, err := srv.beginTransfer(r, c)
	if err != nil {
		return err
	}
	defer done()
	if err := srv.requireCurrentErasures(r.Context()); err != nil {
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
			return srv.explainRefusal(c, reader, err)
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
		return srv.notHere(r.Context(), d)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	header := w.Header()
	// Ignore the author's media type, so that a browser never executes the content.
	header.Set("Content-Type", InBytes)
	header.Set("Content-Disposition", "attachment")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Content-Length", strconv.FormatInt(f.Bytes, 10))
	if d.Salted {
		header.Set(client.OpeningHeader, base64.StdEncoding.EncodeToString(f.Key[:]))
	}
	if _, err := io.Copy(&deadlineStream{Writer: w, control: http.NewResponseController(w)}, f); err != nil {
		// The status has already been sent, so abort the response. The client detects the truncation from
		// Content-Length.
		panic(http.ErrAbortHandler)
	}
	return nil
}

// notHere returns an error that lists the nodes with a copy of a document.
func (srv *Server) notHere(ctx context.Context, d *documents.Document) error {
	nodes := srv.Documents.Where(ctx, d.Name)[0]
	if len(nodes) == 0 {
		return fault.New("no_document", "", "no reachable node has this document").
			WithHint("its author, " + d.Author + ", has not uploaded it yet, or the nodes that store it are down")
	}
	return fault.New("not_here", "", "this node has no copy of the document; it is stored on "+strings.Join(nodes, " and ")+" instead").WithHint("request the document there")
}

// postHeld reports to a peer which documents this node stores.
func (srv *Server) postHeld(w http.ResponseWriter, r *http.Request, c Caller) error {
	var in client.HeldRequest
	if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
		return fault.New("request_form", "", "expected a list of documents").Because(err)
	}
	WriteJSON(w, http.StatusOK, srv.Documents.Held(&in))
	return nil
}
