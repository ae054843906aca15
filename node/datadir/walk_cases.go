package datadir

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/verify/cases"
)

// maxHeldStates limits the number of case states held in memory. Each state takes about 800 bytes, and a single
// recall can open a million cases.
const maxHeldStates = 32 << 10

// caseStates is a cases.Store with the same keys and encoding as tree.db. It spills to a temporary file, which is
// deleted on close.
type caseStates struct {
	Dir  string // directory for the file; empty for the default
	most int    // limit on states in memory; 0 for maxHeldStates
	held map[string][]byte
	rest *bolt.DB // the temporary file; nil until the first spill
	err  error    // file error, after which the states are unreliable
}

var restBucket = []byte("states")

func (m *caseStates) Case(subject, id string) *cases.State {
	c, _ := cases.DecodeState(m.get(fsm.CaseState + subject + "/" + id))
	return c
}

func (m *caseStates) SetCase(subject string, c *cases.State) {
	m.set(fsm.CaseState+subject+"/"+c.ID, cases.Encode(c))
}

func (m *caseStates) Target(vehicle, hash string) *cases.Standing {
	t, _ := cases.DecodeStanding(m.get(fsm.TargetState + vehicle + "/" + hash))
	return t
}

func (m *caseStates) SetTarget(vehicle string, t *cases.Standing) {
	m.set(fsm.TargetState+vehicle+"/"+t.Hash, cases.Encode(t))
}

func (m *caseStates) get(key string) []byte {
	v := m.held[key]
	if v == nil && m.rest != nil && m.err == nil {
		m.err = m.rest.View(func(tx *bolt.Tx) error {
			v = bytes.Clone(tx.Bucket(restBucket).Get([]byte(key)))
			return nil
		})
	}
	return v
}

func (m *caseStates) set(key string, v []byte) {
	if m.held[key] = v; len(m.held) >= cmp.Or(m.most, maxHeldStates) && m.err == nil {
		m.err = m.spill()
	}
}

// spill moves the states in memory to the file.
func (m *caseStates) spill() error {
	if m.rest == nil {
		f, err := os.CreateTemp(m.Dir, ".milepost-cases-")
		if err != nil {
			return err
		}
		f.Close()
		m.rest, err = bolt.Open(f.Name(), 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, NoFreelistSync: true, Timeout: time.Second})
		// Unlink the open file if the operating system allows it, so that a crash leaves no temporary file behind.
		os.Remove(f.Name())
		if err != nil {
			return err
		}
	}
	return m.rest.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(restBucket)
		if err != nil {
			return err
		}
		for _, key := range slices.Sorted(maps.Keys(m.held)) {
			if err := b.Put([]byte(key), m.held[key]); err != nil {
				return err
			}
		}
		clear(m.held)
		return nil
	})
}

// each calls fn for every state in key order.
func (m *caseStates) each(fn func(key string, state []byte)) error {
	if m.rest == nil {
		for _, key := range slices.Sorted(maps.Keys(m.held)) {
			fn(key, m.held[key])
		}
		return m.err
	}
	if m.err = errors.Join(m.err, m.spill()); m.err != nil {
		return m.err
	}
	return m.rest.View(func(tx *bolt.Tx) error {
		return tx.Bucket(restBucket).ForEach(func(k, v []byte) error { fn(string(k), v); return nil })
	})
}

func (m *caseStates) Close() {
	if m.rest != nil {
		path := m.rest.Path()
		m.rest.Close()
		os.Remove(path)
	}
}
