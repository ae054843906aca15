package fsm

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// ahead are the entries that are opened before their turn.
type ahead struct {
	mu      sync.Mutex
	entries map[uint64]opening // by their index in the ledger
	newest  chan struct{}      // closed once the newest of them is opened
}

// opening is an entry whose records are opened once, by whoever asks first.
type opening struct {
	data []byte
	open func() (*Proposal, error)
}

// maxAhead bounds the memory that they take, about 2 MB each, and the work that
// a leader can cause with entries that it never commits.
const maxAhead = 16

// Expect begins to open entries that are being stored. Their signatures are
// then checked while the disks write, and not between two transactions.
// Nothing is decided by it.
func (s *Machine) Expect(entries []*raft.Log) {
	a := &s.ahead
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.entries == nil {
		a.entries = map[uint64]opening{}
	}
	for index := range a.entries {
		if index <= s.Bound.Load() { // an entry without records took its place
			delete(a.entries, index)
		}
	}
	for _, e := range entries {
		if _, taken := a.entries[e.Index]; taken || len(a.entries) == maxAhead || e.Type != raft.LogCommand || s.own(e) != nil {
			continue
		}
		o := opening{e.Data, sync.OnceValues(func() (*Proposal, error) { return s.open(e) })}
		before, done := a.newest, make(chan struct{})
		a.entries[e.Index], a.newest = o, done
		fair.Go(func() {
			defer close(done)
			if before != nil {
				<-before // the oldest entry is needed first
			}
			o.open()
		})
	}
}

// openAll opens entries side by side: a ledger that is read again has many small ones.
func (s *Machine) openAll(entries []*raft.Log, work []*Proposal) (err error) {
	if len(entries) == 1 {
		work[0], err = s.opened(entries[0])
		return err
	}
	var g errgroup.Group
	g.SetLimit(fair.Workers())
	for i, e := range entries {
		g.Go(func() (err error) { work[i], err = s.opened(e); return err })
	}
	return g.Wait()
}

// opened returns the records of an entry with their signatures checked, or nil
// for an entry of Raft's own.
func (s *Machine) opened(e *raft.Log) (*Proposal, error) {
	if e.Type != raft.LogCommand {
		return nil, nil
	}
	if p := s.own(e); p != nil {
		return p, nil
	}
	s.ahead.mu.Lock()
	o, ok := s.ahead.entries[e.Index]
	delete(s.ahead.entries, e.Index)
	s.ahead.mu.Unlock()
	if ok && bytes.Equal(o.data, e.Data) { // another leader may have replaced it
		return o.open()
	}
	return s.open(e)
}

// own returns what this node proposed itself, and has checked already. The
// identity of the data tells that, never a field inside it, which anyone could set.
func (s *Machine) own(e *raft.Log) *Proposal {
	if len(e.Data) == 0 {
		return nil
	}
	v, _ := s.Own.Load(&e.Data[0])
	p, _ := v.(*Proposal)
	return p
}

// open decodes an entry, opens its records and checks their signatures, in parallel.
func (s *Machine) open(e *raft.Log) (*Proposal, error) {
	b, err := DecodeBatch(e.Data)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", e.Index, err)
	}
	p := &Proposal{Batch: b, Records: make([]*record.Record, len(b.Notes))}
	const chunk = 32
	from := func(lo int) error {
		for i := lo; i < min(lo+chunk, len(b.Notes)); i++ {
			p.Records[i], _ = record.Open(b.Notes[i]) // nil: refused in its turn, with its reason
			s.Precheck(p.Records[i])
		}
		return nil
	}
	if len(b.Notes) <= chunk {
		return p, from(0)
	}
	var g errgroup.Group
	g.SetLimit(fair.Workers())
	for lo := 0; lo < len(b.Notes); lo += chunk {
		g.Go(func() error { return from(lo) })
	}
	return p, g.Wait()
}

// checked marks a record whose one signature fits its author's key. A key is
// registered once for ever under its name and ID, so that the mark stays
// true whatever happens before the record is applied; whether the key counts
// there is decided then.
type checked struct{ public, sig []byte }

// Precheck checks an ordinary record's signature ahead of its turn.
func (s *Machine) Precheck(r *record.Record) bool {
	if r == nil || len(r.Sigs) != 1 {
		return false
	}
	s.mu.RLock()
	k := s.Auth.Key(r)
	s.mu.RUnlock()
	if k == nil || !s.Sigs.Verify(k.Public, r.Signed(), r.Sigs[0].Bytes) {
		return false
	}
	r.Checked = checked{k.Public, r.Sigs[0].Bytes}
	return true
}

// check asks the authority, trusting the mark of precheck.
func (s *Machine) check(r *record.Record, at verify.Place) error {
	mark, ok := r.Checked.(checked)
	return s.Auth.Check(r, at, func(public, text, sig []byte) bool {
		if ok && bytes.Equal(mark.public, public) && bytes.Equal(mark.sig, sig) {
			return true
		}
		return s.Sigs.Verify(public, text, sig)
	})
}
