package fsm

import (
	"testing"

	"github.com/hashicorp/raft"
)

func entryOf(index uint64, note string) *raft.Log {
	return &raft.Log{Index: index, Type: raft.LogCommand, Data: (&Batch{Notes: [][]byte{[]byte(note)}}).Encode()}
}

// A speculatively parsed entry is used only if the identical entry is committed.
func TestEntriesOpenedAhead(t *testing.T) {
	t.Parallel()
	var s Machine
	s.Expect([]*raft.Log{entryOf(1, "kept"), entryOf(2, "lost")})
	s.Expect([]*raft.Log{entryOf(2, "of the next leader")})
	early, _ := s.ahead.entries[1].open()
	if p, err := s.opened(entryOf(1, "kept")); err != nil || p != early {
		t.Errorf("entry 1 was opened twice: %v", err)
	}
	if p, err := s.opened(entryOf(2, "of the next leader")); err != nil || string(p.Batch.Notes[0]) != "of the next leader" {
		t.Errorf("entry 2: %+v, %v", p, err)
	}
	for i := range uint64(100) {
		s.Expect([]*raft.Log{entryOf(3+i, "never committed")})
	}
	if n := len(s.ahead.entries); n != maxAhead {
		t.Errorf("%d entries are cached", n)
	}
	s.Bound.Store(200)
	if s.Expect([]*raft.Log{entryOf(201, "later")}); len(s.ahead.entries) != 1 {
		t.Errorf("%d entries are still cached after they were replaced", len(s.ahead.entries))
	}
}
