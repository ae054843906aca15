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

// ahead holds entries that are being parsed and verified before they are committed.
type ahead struct {
	mu      sync.Mutex
	entries map[uint64]opening // keyed by ledger index
	newest  chan struct{}      // closed once the latest entry has been processed
}

// opening holds an entry and a function that parses and verifies it at most once.
type opening struct {
	data []byte
	open func() (*Proposal, error)
}

// maxAhead limits the number of entries that are verified before they are committed. Each entry occupies about 2 MB
// of memory, and may never be committed.
const maxAhead = 16

// Expect starts verifying the signatures in entries that are being stored, so that verification overlaps with the
// disk write. It does not affect any outcome.
func (s *Machine) Expect(entries []*raft.Log) {
	a := &s.ahead
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.entries == nil {
		a.entries = map[uint64]opening{}
	}
	for index := range a.entries {
		// Drop results that were never used. This happens when a new leader replaces the entry with an entry that
		// has no records.
		if index <= s.Bound.Load() {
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
				<-before // process entries in order, because the oldest is needed first
			}
			o.open()
		})
	}
}

// openAll parses and verifies entries concurrently, which speeds up the replay of many small entries.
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

// opened returns an entry's parsed and verified records, or nil for a Raft-internal entry.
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
	// Compare the data, because a new leader may have replaced the entry at this index.
	if ok && bytes.Equal(o.data, e.Data) {
		return o.open()
	}
	return s.open(e)
}

// own returns the already verified proposal if this node proposed the entry. It recognises the entry by the memory
// address of its data, which a peer cannot forge.
func (s *Machine) own(e *raft.Log) *Proposal {
	if len(e.Data) == 0 {
		return nil
	}
	v, _ := s.Own.Load(&e.Data[0])
	p, _ := v.(*Proposal)
	return p
}

// open decodes an entry, then parses its records and verifies their signatures in parallel.
func (s *Machine) open(e *raft.Log) (*Proposal, error) {
	b, err := DecodeBatch(e.Data)
	if err != nil {
		return nil, fmt.Errorf("entry %d: %w", e.Index, err)
	}
	p := &Proposal{Batch: b, Records: make([]*record.Record, len(b.Notes))}
	const chunk = 32
	from := func(lo int) error {
		for i := lo; i < min(lo+chunk, len(b.Notes)); i++ {
			p.Records[i], _ = record.Open(b.Notes[i]) // a nil record is rejected when the entry is applied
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

// checked marks a record whose single signature matches its author's key. A key's name and ID are never reused, so
// the mark stays valid. Whether the key is still authorised is decided when the record is applied.
type checked struct{ public, sig []byte }

// Precheck verifies an ordinary record's signature in advance and reports whether it is valid.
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

// check authorises a record, skipping a signature that Precheck has verified.
func (s *Machine) check(r *record.Record, at verify.Place) error {
	mark, ok := r.Checked.(checked)
	return s.Auth.Check(r, at, func(public, text, sig []byte) bool {
		if ok && bytes.Equal(mark.public, public) && bytes.Equal(mark.sig, sig) {
			return true
		}
		return s.Sigs.Verify(public, text, sig)
	})
}
