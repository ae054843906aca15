package store

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/fault"
)

var (
	_ raft.LogStore          = (*Store)(nil)
	_ raft.MonotonicLogStore = (*Store)(nil)
)

func key(index uint64) []byte  { return binary.BigEndian.AppendUint64(nil, index) }
func number(key []byte) uint64 { return binary.BigEndian.Uint64(key) }
func (s *Store) applied() uint64 {
	n := s.unapplied.mark()
	if s.cfg.Applied != nil {
		n = max(n, s.cfg.Applied())
	}
	return n
}

func (s *Store) committed() uint64 {
	if s.cfg.Committed == nil {
		return 0
	}
	return s.cfg.Committed()
}

// IsMonotonic tells Raft that the ledger's indices never have gaps.
func (s *Store) IsMonotonic() bool { return true }

// FirstIndex returns 1, or 0 if there is no entry.
func (s *Store) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return min(s.last, 1), nil
}

// LastIndex returns the index of the last entry, or 0 if there is none.
func (s *Store) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last, nil
}

// Last returns the last entry's index and term, or zeros if the ledger is empty.
func (s *Store) Last() (index, term uint64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last, s.lastTerm
}

// Floor returns the index up to which all entries are known to have been applied. The floor is stored in raft.db and
// lags the state machine by about one StoreLogs call. It protects applied entries from deletion while a lost tree is
// being rebuilt from index 0.
func (s *Store) Floor() uint64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.floor
}

// GetLog reads the entry at index into log. It returns raft.ErrLogNotFound for a missing entry and ledger_corrupt
// for a corrupt entry.
func (s *Store) GetLog(index uint64, log *raft.Log) error {
	l, err := s.Entry(index)
	if err == nil {
		*log = *l
	}
	return err
}

// Entry returns a copy of the entry at index. It returns the same errors as GetLog.
func (s *Store) Entry(index uint64) (own *raft.Log, err error) {
	err = s.Read(index, func(l *raft.Log) {
		l.Data, l.Extensions = bytes.Clone(l.Data), bytes.Clone(l.Extensions)
		own = l
	})
	return own, err
}

// Read calls fn with the entry at index, without copying it. The entry's bytes are valid only during the call. Read
// returns the same errors as GetLog.
func (s *Store) Read(index uint64, fn func(*raft.Log)) error { return s.read(index, decode, fn) }

// Peek is like Read, but does not verify the entry's checksum, which would touch every byte. The caller must verify the
// part that it uses by other means.
func (s *Store) Peek(index uint64, fn func(*raft.Log)) error { return s.read(index, decodeBody, fn) }

func (s *Store) read(index uint64, decode func(uint64, []byte) (*raft.Log, error), fn func(*raft.Log)) error {
	last, _ := s.LastIndex()
	if index == 0 || index > last {
		return raft.ErrLogNotFound
	}
	err := s.view(func(tx *bolt.Tx) error {
		b := tx.Bucket(logBucket)
		v := b.Get(key(index))
		if v != nil {
			l, err := decode(index, v)
			if err == nil {
				fn(l)
			}
			return err
		}
		// Distinguish a concurrent truncation from a gap in the ledger.
		if k, _ := b.Cursor().Last(); k == nil || number(k) < index {
			return raft.ErrLogNotFound
		}
		return corrupt(fmt.Sprintf("entry %d is missing", index))
	})
	if fault.Code(err) == "ledger_corrupt" && s.cfg.Damaged != nil {
		s.cfg.Damaged(index)
	}
	return err
}

// StoreLog stores one entry.
func (s *Store) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

// StoreLogs appends entries in one synced transaction. It may block first; see the package documentation. It fails
// with ledger_order, ledger_entry, disk_full or an error from Config.Check.
func (s *Store) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	s.wait()
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.RLock()
	last, term, floor := s.last, s.lastTerm, s.floor
	s.mu.RUnlock()
	values := make([][]byte, len(logs))
	total := 0
	before, beforeTerm := last, term
	for i, l := range logs {
		if err := s.check(l, last, term); err != nil {
			s.Counters.Refused.Add(1)
			return s.failed(err)
		}
		last, term = l.Index, l.Term
		values[i] = encode(l)
		total += len(values[i])
	}
	if s.cfg.Storing != nil {
		s.cfg.Storing(before, beforeTerm, logs)
	}
	// The floor must not exceed the index of the last stored entry, or Open would reject the file.
	floor = max(floor, min(s.applied(), logs[0].Index-1))
	err := s.update(func(tx *bolt.Tx) error {
		b := tx.Bucket(logBucket)
		b.FillPercent = 1 // keys only increase, so pages can be filled completely
		for i, l := range logs {
			if err := b.Put(key(l.Index), values[i]); err != nil {
				return fmt.Errorf("store ledger entry %d: %w", l.Index, err)
			}
		}
		// Storing the floor costs no extra page write, because its small bucket is inline in the parent page.
		return tx.Bucket(metaBucket).Put(floorKey, key(floor))
	})
	if err != nil {
		return s.failed(err)
	}
	s.mu.Lock()
	s.last, s.lastTerm, s.floor = last, term, floor
	s.mu.Unlock()
	for i, l := range logs {
		s.unapplied.stored(l.Index, len(values[i]))
	}
	s.Counters.Entries.Add(uint64(len(logs)))
	s.Counters.Bytes.Add(uint64(total))
	return nil
}

// check validates an entry, given the index and term of its predecessor.
func (s *Store) check(l *raft.Log, last, term uint64) error {
	if l.Index != last+1 || l.Term < term {
		return fault.New("ledger_order", "",
			fmt.Sprintf("entry %d of term %d can't follow entry %d of term %d", l.Index, l.Term, last, term))
	}
	if err := checkShape(l); err != nil {
		return err
	}
	if s.cfg.Check == nil {
		return nil
	}
	if err := s.cfg.Check(l); err != nil {
		return fmt.Errorf("refuse ledger entry %d: %w", l.Index, err)
	}
	return nil
}

// DeleteRange deletes entries lo to hi, which must extend to the end of the ledger. Raft uses it to remove a
// follower's conflicting tail. Deleting a committed or applied entry fails with ledger_rewrite.
func (s *Store) DeleteRange(lo, hi uint64) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.RLock()
	last, floor := s.last, s.floor
	s.mu.RUnlock()
	if lo > last || lo > hi {
		return nil
	}
	if kept := max(floor, s.applied(), s.committed()); lo <= kept {
		s.Counters.Refused.Add(1)
		return s.failed(fault.New("ledger_rewrite", "",
			fmt.Sprintf("cannot replace entries %d to %d: all entries up to %d are final", lo, hi, kept)).
			WithHint("the leader's ledger conflicts with this node's final entries; compare the nodes' checkpoints first"))
	}
	if hi < last {
		s.Counters.Refused.Add(1)
		return s.failed(fault.New("ledger_order", "",
			fmt.Sprintf("deleting entries %d to %d would leave a gap before entry %d", lo, hi, last)))
	}
	var term uint64
	err := s.update(func(tx *bolt.Tx) error {
		b := tx.Bucket(logBucket)
		if lo > 1 {
			l, err := decode(lo-1, b.Get(key(lo-1)))
			if err != nil {
				return err
			}
			term = l.Term
		}
		for i := lo; i <= last; i++ {
			if err := b.Delete(key(i)); err != nil {
				return fmt.Errorf("delete ledger entry %d: %w", i, err)
			}
		}
		return nil
	})
	if err != nil {
		return s.failed(err)
	}
	s.mu.Lock()
	s.last, s.lastTerm = lo-1, term
	s.mu.Unlock()
	s.unapplied.truncate(lo)
	s.Counters.Truncated.Add(last - lo + 1)
	return nil
}
