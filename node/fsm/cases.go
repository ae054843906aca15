package fsm

import (
	"bytes"
	"encoding/hex"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// These are the prefixes of the keys under which case state is stored. In each key, a subject and a leaf hash follow
// the prefix.
const (
	CaseState   = "case/"
	TargetState = "target/"
)

// applyToCase updates the case to which a record belongs, if any. It runs before the record is appended.
func (s *Machine) applyToCase(tx *log.Tx, r *record.Record, at verify.Place) (refused, err error) {
	if r.Def.Case == "" {
		return nil, nil
	}
	c := &caseStore{tx: tx, time: at.Time}
	f := s.Auth.CaseFacts(r, at)
	f.Find = c.find
	if refused = cases.Apply(c, r, f); s.Program.Lawless {
		refused = nil
	}
	return refused, c.err
}

// caseStore stores cases in the tree's transaction.
type caseStore struct {
	tx   *log.Tx
	time int64 // log time of the batch that the transaction is adding, in milliseconds
	err  error // first storage or decoding error
}

func (c *caseStore) Case(subject, id string) *cases.State {
	return stored(c, CaseState+subject+"/"+id, cases.DecodeState)
}

func (c *caseStore) SetCase(subject string, s *cases.State) {
	c.tx.PutState(CaseState+subject+"/"+s.ID, cases.Encode(s))
}

func (c *caseStore) Target(vehicle, hash string) *cases.Standing {
	return stored(c, TargetState+vehicle+"/"+hash, cases.DecodeStanding)
}

func (c *caseStore) SetTarget(vehicle string, t *cases.Standing) {
	c.tx.PutState(TargetState+vehicle+"/"+t.Hash, cases.Encode(t))
}

func stored[T any](c *caseStore, key string, decode func([]byte) (*T, error)) *T {
	b := c.tx.State(key)
	if b == nil {
		return nil
	}
	v, err := decode(b)
	if err != nil && c.err == nil {
		c.err = err
	}
	return v
}

// find looks up a record by leaf hash in the whole log. The caller checks the record's subjects.
func (c *caseStore) find(_, hash string) (found cases.Found) {
	raw, err := hex.DecodeString(hash)
	if err != nil || len(raw) != 32 {
		return found
	}
	index, ok, err := c.tx.Find([32]byte(raw))
	if err == nil && ok {
		var e verify.Entry
		if e, err = c.tx.Entry(index); err == nil {
			found = cases.Found{Index: index, Time: e.Time}
			if found.Time == 0 { // the record is in the current batch, which is not sealed yet
				found.Time = c.time
			}
			found.Record, err = openLeaf(c.tx, index)
		}
	}
	if err != nil && c.err == nil {
		c.err = err
	}
	return found
}

// Casework loads the cases of the given subjects from a view into book.
func Casework(view *log.View, book *cases.Memory, subjects ...string) error {
	for _, subject := range subjects {
		err := view.States(CaseState+subject+"/", func(_ string, value []byte) error {
			c, err := cases.DecodeState(value)
			if err == nil {
				book.SetCase(subject, c)
			}
			return err
		})
		if err != nil {
			return err
		}
		err = view.States(TargetState+subject+"/", func(_ string, value []byte) error {
			t, err := cases.DecodeStanding(value)
			if err == nil {
				book.SetTarget(subject, t)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// PartsIn returns the participants in a history's cases at the given time (Unix milliseconds), for use in read
// checks. It skips recalls, because taking part in a recall grants no access.
func PartsIn(view *log.View, subject string, asOf int64) (parts []cases.Part, err error) {
	err = view.States(CaseState+subject+"/", func(_ string, value []byte) error {
		if bytes.Contains(value, OfRecall) {
			return nil
		}
		c, err := cases.DecodeState(value)
		if err != nil {
			return err
		}
		last, err := view.Time(c.LastIndex)
		parts = append(parts, c.Part(asOf, last))
		return err
	})
	return parts, err
}

// OfRecall is a byte sequence that occurs only in the stored state of recall cases.
var OfRecall = []byte(`"kind":"recall"`)
