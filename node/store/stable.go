package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"
)

var _ raft.StableStore = (*Store)(nil)

// ErrNotFound is returned for a key that was never set. Raft recognises this error by its text, which must not
// change.
var ErrNotFound = errors.New("not found")

// Set durably stores a Raft value, such as the vote.
func (s *Store) Set(key, val []byte) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	return s.failed(s.update(func(tx *bolt.Tx) error {
		if err := tx.Bucket(stableBucket).Put(key, val); err != nil {
			return fmt.Errorf("set %q: %w", key, err)
		}
		return nil
	}))
}

// Get returns the value stored by Set, or ErrNotFound.
func (s *Store) Get(key []byte) ([]byte, error) {
	var val []byte
	err := s.view(func(tx *bolt.Tx) error {
		v := tx.Bucket(stableBucket).Get(key)
		if v == nil {
			return ErrNotFound
		}
		val = append([]byte{}, v...)
		return nil
	})
	return val, err
}

// SetUint64 durably stores a number, such as the current term.
func (s *Store) SetUint64(key []byte, val uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

// GetUint64 returns the number stored by SetUint64, or ErrNotFound.
func (s *Store) GetUint64(key []byte) (uint64, error) {
	v, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(v) != 8 {
		return 0, corrupt(fmt.Sprintf("the value of %q is not a number", key))
	}
	return number(v), nil
}

// Keys that the Raft library uses for its stable state.
var (
	currentTerm = []byte("CurrentTerm")
	voteTerm    = []byte("LastVoteTerm")
	voteFor     = []byte("LastVoteCand")
)

// Term returns the current Raft term, or 0 if none is stored.
func (s *Store) Term() (uint64, error) {
	term, err := s.GetUint64(currentTerm)
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	return term, err
}

// Abstain advances to term and records a vote for a non-existent candidate, so the node cannot vote in that term.
// Raft must not be running.
func (s *Store) Abstain(term uint64) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	number := binary.BigEndian.AppendUint64(nil, term)
	return s.failed(s.update(func(tx *bolt.Tx) error {
		b := tx.Bucket(stableBucket)
		return errors.Join(b.Put(currentTerm, number), b.Put(voteTerm, number), b.Put(voteFor, []byte("nobody")))
	}))
}
