package api

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/fleet"
)

// getOpenings returns the values, such as costs, to which a vehicle's records contain commitments. A value is
// included only if the caller may read it and this node stores it.
func (srv *Server) getOpenings(w http.ResponseWriter, r *http.Request, c Caller) error {
	subject, err := vehicleParam(r)
	if err != nil {
		return err
	}
	if err := srv.requireCurrentErasures(r.Context()); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	var due []documents.Document
	err = srv.Heads.View(func(h *heads.Head) error {
		rd, refused := srv.openVehicle(reader, c, h, subject, nil)
		if refused != nil && (c.member == nil || !fleet.MayRefuse(fault.Code(refused))) {
			return refused
		}
		// Continue despite the refusal, because a party to a case may still read the values that were filed in that
		// case.
		if refused != nil {
			if rd, err = srv.newReading(reader, h, subject); err != nil {
				return err
			}
		}
		if due, err = rd.values(h, subject, r.URL.Query().Get("field")); err != nil {
			return err
		}
		if len(due) == 0 && refused != nil {
			return refused
		}
		return srv.usage.record(r.Context(), rd)
	})
	if err != nil {
		return err
	}
	out := client.OpeningsAnswer{Openings: []client.OpeningAnswer{}, At: []string{}}
	var missing []documents.Name
	for _, d := range due {
		o, err := srv.opening(r.Context(), &d)
		switch {
		case errors.Is(err, fs.ErrNotExist), fault.Code(err) == "document_damaged", fault.Code(err) == "no_document_key": // another node may have an intact copy
			missing = append(missing, d.Name)
		case err != nil:
			srv.Log.Warn("cannot read a committed value", "record", d.Leaf, "document", d.Sum, "err", err)
		default:
			out.Openings = append(out.Openings, *o)
		}
	}
	known, have := srv.NodesNow(), map[string]bool{}
	for some := range slices.Chunk(missing, heldBatch) {
		for _, nodes := range srv.Documents.Where(r.Context(), some...) {
			for _, id := range nodes {
				if v := known[id]; v != nil && !have[id] {
					have[id], out.At = true, append(out.At, v.TLS.VKey+"@"+v.Address)
				}
			}
		}
	}
	slices.Sort(out.At)
	WriteJSON(w, http.StatusOK, out)
	return nil
}

const heldBatch = 1000 // documents per request to a peer

// values lists the committed values that the reader may open. An empty field selects all fields.
func (rd *reading) values(h *heads.Head, subject, field string) (due []documents.Document, err error) {
	for _, s := range []string{subject, "workshop/" + rd.on.VIN} {
		err := fsm.EachRecord(h.View, s, func(_ verify.Entry, rec *record.Record) error {
			if !slices.ContainsFunc(rec.Commitments(), func(c record.Committed) bool { return field == "" || c.Field == field }) || rd.documents(h, rec) != nil {
				return nil
			}
			for _, d := range documents.Of(rec) {
				if d.Field != "" && (field == "" || d.Field == field) && rd.srv.Gone(d.Name) == nil {
					due = append(due, d)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return due, nil
}

// opening reads a committed value from the local store.
func (srv *Server) opening(ctx context.Context, d *documents.Document) (*client.OpeningAnswer, error) {
	f, err := srv.Documents.Whole(ctx, d)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	value, err := io.ReadAll(f)
	o := d.Opening(f.Key, string(value))
	return &client.OpeningAnswer{Commitment: o.Commitment, Field: o.Field, Key: record.FormatDigest(o.Key[:]), Record: o.Record, Value: o.Value}, err
}
