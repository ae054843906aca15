package api

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	maxOwnEntries = 20_000 // no more vehicles are added to a response once this many entries have been read
	ownBatch      = 1000   // number of entries that a worker reads before it serves another caller
)

// postOwn returns a member's own records for a list of vehicles. This needs no grant.
func (srv *Server) postOwn(w http.ResponseWriter, r *http.Request, c Caller) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return ReadError(err)
	}
	var in client.OwnRequest
	if err := json.Unmarshal(body, &in); err != nil || len(in.Vehicles) == 0 || len(in.Vehicles) > client.MaxOwnVehicles {
		return fault.New("request_form", "vehicles", fmt.Sprintf("expected a list of 1 to %d VINs", client.MaxOwnVehicles))
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	if c.member == nil || !reader.Insider() {
		return fault.New("forbidden", "", "only a member's own systems and staff may list its records")
	}
	who, _ := srv.callerName(c, r)
	out := client.OwnAnswer{Records: []client.OwnRecord{}, Shared: []string{}, ShareUsed: map[string]int64{}}
	err = srv.Heads.View(func(h *heads.Head) error {
		var entries []uint64
		of := map[uint64]vehicleEntry{} // maps each log index to its vehicle and log time
		for _, v := range in.Vehicles {
			subject, err := record.ParseVehicle(v)
			if err != nil {
				return fault.New(fault.Code(err), "vehicles", err.Error()).WithHint(fault.Hint(err))
			}
			history, err := h.View.History(subject)
			if err != nil {
				return err
			}
			for _, e := range history {
				entries, of[e.Index] = append(entries, e.Index), vehicleEntry{v, e.Time}
			}
			if len(history) >= fsm.ShareFrom {
				if out.ShareUsed[v], err = srv.shareUsed(h.View, subject, c.member.Name); err != nil {
					return err
				}
			}
			if out.Vehicles++; len(entries) > maxOwnEntries {
				break
			}
		}
		slices.Sort(entries)
		for some := range slices.Chunk(entries, ownBatch) {
			var failed error
			if err := srv.inTurn(r.Context(), who, func() { failed = readOwn(&out, h.View, some, of, c.member.Name) }); err != nil {
				return err
			}
			if failed != nil {
				return failed
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(out.Shared)
	out.Shared = slices.Compact(out.Shared)
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// readOwn reads the given leaves and adds the records written by author to the response.
func readOwn(a *client.OwnAnswer, view *log.View, indices []uint64, of map[uint64]vehicleEntry, author string) error {
	return view.Leaves(indices, func(index uint64, leaf []byte) error {
		r, err := record.Open(leaf)
		if err != nil {
			return fmt.Errorf("record at log index %d: %w", index, err)
		}
		entry := of[index]
		if r.Author != author {
			a.Shared = append(a.Shared, entry.vehicle)
			return nil
		}
		a.Records = append(a.Records, client.OwnRecord{
			Vehicle: entry.vehicle, Index: index, LeafHash: verify.Hex(r.Hash), ID: r.ID, Type: r.Type,
			EventTime: record.FormatTime(r.EventTime), Precision: r.Precision, Time: entry.time, Body: r.Body.Bytes(),
		})
		return nil
	})
}

// vehicleEntry is the vehicle and the log time of a leaf.
type vehicleEntry struct {
	vehicle string
	time    int64
}

// shareUsed returns the number of bytes currently counted against an author's quota in one history.
func (srv *Server) shareUsed(view *log.View, subject, author string) (int64, error) {
	state, err := view.State(fsm.ShareState + subject + " " + author)
	if err != nil || len(state) != 16 {
		return 0, err
	}
	stored := fsm.Share{Used: int64(binary.BigEndian.Uint64(state)), At: int64(binary.BigEndian.Uint64(state[8:]))}
	current, _ := stored.Take(0, srv.Now().UnixMilli())
	return current.Used, nil
}
