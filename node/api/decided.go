package api

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// decided answers, from the published head, what the state machine would not
// add: records that are on the log, and some that it is sure to refuse. A
// proposal stays in the ledger of every node for ever, whatever becomes of its
// records. Whatever else may depend on records under way is proposed: the state
// machine alone decides.
type decided struct {
	srv     *Server
	view    *log.View
	added   map[string]int       // entries that this submission adds to histories
	shares  map[string]fsm.Share // with this submission, by subject, a blank and author
	refused map[string]struct{}  // leaf hashes of this submission that go nowhere
}

// decide answers a submission's records as far as it can: nil for each that is
// to be proposed. size covers those that are present.
func (srv *Server) decide(recs []*record.Record, errs []error) (answers []*client.RecordAnswer, size uint64, err error) {
	answers = make([]*client.RecordAnswer, len(recs))
	err = srv.Heads.View(func(h *heads.Head) error {
		d := &decided{srv: srv, view: h.View, added: map[string]int{}, shares: map[string]fsm.Share{}, refused: map[string]struct{}{}}
		for i, r := range recs {
			if errs[i] != nil {
				if r != nil {
					d.refused[verify.Hex(r.Hash)] = struct{}{}
				}
				continue
			}
			a, refused, err := d.answer(r)
			if err != nil {
				return err
			}
			if refused != nil {
				answer := refusedAnswer(refused)
				a = &answer
				d.refused[verify.Hex(r.Hash)] = struct{}{}
			}
			if answers[i] = a; a != nil && a.Index != nil {
				size = max(size, *a.Index+1)
			}
		}
		return nil
	})
	if err == heads.ErrNone { // the log begins
		err = nil
	}
	return answers, size, err
}

func (d *decided) answer(r *record.Record) (there *client.RecordAnswer, refused, err error) {
	index, found, err := d.view.Lookup(r.Author, r.UUID)
	if err != nil {
		return nil, nil, err
	}
	if found {
		leaf, err := d.view.LeafHash(index)
		if err != nil {
			return nil, nil, err
		}
		if leaf != r.Hash && !sameText(d.view, index, r.Note) {
			return nil, fsm.Reused(r, index), nil
		}
		return &client.RecordAnswer{Status: "present", Index: &index, LeafHash: verify.Hex(leaf)}, nil, nil
	}
	for _, ref := range r.References() {
		if _, gone := d.refused[ref.Hash]; !gone {
			continue
		}
		other, err := d.on(ref.Hash)
		if err != nil {
			return nil, nil, err
		}
		if !other {
			d.srv.State.WithAuthority(func(a *verify.Authority) { refused = a.CheckReference(r, ref, nil) })
			return nil, refused, nil
		}
	}
	if refused, err = d.srv.checkAdmission(d.view, r); refused != nil || err != nil {
		return nil, refused, err
	}
	refused, err = d.room(r)
	return nil, refused, err
}

// on reports whether the record of a leaf hash is on the log.
func (d *decided) on(hash string) (bool, error) {
	raw, err := hex.DecodeString(hash)
	if err != nil || len(raw) != 32 {
		return false, nil
	}
	_, ok, err := d.view.Find([32]byte(raw))
	return ok, err
}

// Of an author's share of a long history, readings that devices send by
// themselves get no more than this: the rest is for who works on the car.
const telematicsShare = fsm.ShareBurst / 2

// room keeps telematics from using up their author's share of a vehicle's
// history, and refuses what is beyond the share before it is proposed.
func (d *decided) room(r *record.Record) (refused, err error) {
	at := d.srv.Now().UnixMilli()
	for _, subject := range r.Subjects {
		if !fsm.HasShares(r, subject) {
			continue
		}
		long, err := d.view.AtLeast(subject, fsm.ShareFrom-d.added[subject])
		if err != nil {
			return nil, err
		}
		if d.added[subject]++; !long {
			continue
		}
		key := subject + " " + r.Author
		before, known := d.shares[key]
		if !known {
			v, err := d.view.State(fsm.ShareState + key)
			if err != nil {
				return nil, err
			}
			if len(v) == 16 {
				before = fsm.Share{Used: int64(binary.BigEndian.Uint64(v)), At: int64(binary.BigEndian.Uint64(v[8:]))}
			}
		}
		after, ok := before.Take(int64(len(r.Note))+fsm.ShareEach, at)
		if ok && after.Used > telematicsShare && isTelematics(r) {
			d.added[subject]--
			return fault.New("history_share", "", fmt.Sprintf("telematics of %s have filled their part of %s: the rest is for the workshop", r.Author, subject)).
				WithHint("one reading a day is enough: send no more"), nil
		}
		if !ok {
			d.added[subject]--
			return fsm.NoShare(r, subject), nil
		}
		d.shares[key] = after
	}
	return nil, nil
}

func isTelematics(r *record.Record) bool {
	return r.Type == "odometer.reading/1" && r.Body.Get("source").Str == "telematics"
}
