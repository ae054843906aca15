package api

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// screening uses the published tree to filter out duplicates, and records that are certain to be refused, before
// they are proposed. This saves space, because a proposal stays in every ledger permanently even if its records are
// refused. If a record's outcome could depend on proposals in flight, the record is passed on and the state machine
// decides.
type screening struct {
	srv     *Server
	view    *log.View
	added   map[string]int       // number of entries that this submission adds, keyed by subject
	shares  map[string]fsm.Share // quota used, including this submission; the key is "subject author"
	refused map[string]struct{}  // leaf hashes of this submission's refused records
}

// screen returns an outcome for each duplicate or refused record, and nil for each other record. It also returns the
// smallest tree size that includes all of the records that were already on the log.
func (srv *Server) screen(recs []*record.Record, errs []error) (answers []*client.RecordAnswer, size uint64, err error) {
	answers = make([]*client.RecordAnswer, len(recs))
	err = srv.Heads.View(func(h *heads.Head) error {
		d := &screening{srv: srv, view: h.View, added: map[string]int{}, shares: map[string]fsm.Share{}, refused: map[string]struct{}{}}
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
	if err == heads.ErrNone { // the log is being bootstrapped
		err = nil
	}
	return answers, size, err
}

func (d *screening) answer(r *record.Record) (there *client.RecordAnswer, refused, err error) {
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
		other, err := d.onLog(ref.Hash)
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
	refused, err = d.checkQuota(r)
	return nil, refused, err
}

// onLog reports whether the log has a record with this leaf hash.
func (d *screening) onLog(hash string) (bool, error) {
	raw, err := hex.DecodeString(hash)
	if err != nil || len(raw) != 32 {
		return false, nil
	}
	_, ok, err := d.view.Find([32]byte(raw))
	return ok, err
}

// telematicsShare limits how much of an author's quota may be spent on telematics readings. The rest is reserved for
// workshop records. Quotas apply only to long histories.
const telematicsShare = fsm.ShareBurst / 2

// checkQuota refuses a record that exceeds its author's quota in a history, or the telematics part of that quota.
func (d *screening) checkQuota(r *record.Record) (refused, err error) {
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
			return fault.New("history_share", "", fmt.Sprintf("telematics readings from %s have used their quota in %s; the rest is reserved for workshop records", r.Author, subject)).
				WithHint("send at most one reading per day"), nil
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
	return rectype.IsReading(r.Type) && r.Body.Get("source").Str == "telematics"
}
