package api

import (
	"context"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
)

// Strict makes a read linearisable if it has ?consistency=strict. The response then reflects every record that any
// node acknowledged before the request.
func (srv *Server) Strict(r *http.Request) error {
	switch c := r.URL.Query().Get("consistency"); c {
	case "":
		return nil
	case "strict":
	default:
		return fault.New("request_form", "consistency", fmt.Sprintf("unknown value %q; the only option is strict", c))
	}
	srv.ChargeStranger(r) // a strict read adds a permanent ledger entry
	ctx, cancel := context.WithTimeout(r.Context(), AnswerTimeout)
	defer cancel()
	return srv.Settled(ctx, r.Header.Get(client.ForwardedHeader) != "")
}

// ChargeStranger counts an expensive request more heavily against the rate limit if its caller is anonymous.
func (srv *Server) ChargeStranger(r *http.Request) {
	if who, stranger := srv.callerName(srv.callerOf(r), r); stranger {
		srv.rates.Refuse(who, stranger, fair.StrictCosts)
	}
}

func parseHash(text string) (h [32]byte, err error) {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != 32 || hex.EncodeToString(raw) != text {
		return h, fault.New("request_form", "hash", "expected a leaf hash of 64 lower-case hexadecimal digits")
	}
	return [32]byte(raw), nil
}

// withLeaf finds the record named by {hash} in the published checkpoint.
func (srv *Server) withLeaf(r *http.Request, fn func(h *heads.Head, index uint64) error) error {
	if err := srv.Strict(r); err != nil {
		return err
	}
	return srv.WithLeafOf(r.PathValue("hash"), fn)
}

// WithLeafOf looks up a record by its leaf hash, then calls fn with the published checkpoint and the record's index.
func (srv *Server) WithLeafOf(leafHash string, fn func(h *heads.Head, index uint64) error) error {
	hash, err := parseHash(leafHash)
	if err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		index, ok, err := h.View.Find(hash)
		if err != nil {
			return err
		}
		if !ok || h.View.IsSeal(index+1) {
			return fault.New("no_record", "", "the log has no record with this leaf hash").
				WithHint("if the record was just submitted, try again in a moment")
		}
		return fn(h, index)
	})
}

func (srv *Server) getRecord(w http.ResponseWriter, r *http.Request, c Caller) error {
	return srv.withLeaf(r, func(h *heads.Head, index uint64) error {
		note, err := h.View.Leaf(index)
		if err != nil {
			return err
		}
		rec, err := record.Open(note)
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
		w.Header().Set("Milepost-Index", strconv.FormatUint(index, 10))
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		return WriteText(w, client.Plain, note)
	})
}

func (srv *Server) getReceipt(w http.ResponseWriter, r *http.Request, c Caller) error {
	return srv.withLeaf(r, func(h *heads.Head, index uint64) error {
		data, err := Receipt(h.View, index, h.Note)
		if err != nil {
			return err
		}
		return WriteText(w, client.Plain, data)
	})
}

func (srv *Server) getPolicy(w http.ResponseWriter, r *http.Request, c Caller) error {
	return WriteText(w, client.Plain, []byte(srv.Policy().Text()))
}

func (srv *Server) getTime(w http.ResponseWriter, r *http.Request, c Caller) error {
	return WriteText(w, client.Plain, []byte(srv.Now().UTC().Format(time.RFC3339Nano)+"\n"))
}
