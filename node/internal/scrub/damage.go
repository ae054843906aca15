package scrub

import (
	"sync"

	"github.com/milepost-log/milepost/node/datadir"
)

// damageSet holds the corrupt ledger entries that are awaiting repair.
type damageSet struct {
	mu      sync.Mutex
	entries map[uint64]datadir.Damage
	suspect chan uint64 // indices of ledger entries that could not be read

	// inspecting is held from the start of a check until any corruption found has been handled. Otherwise a
	// concurrent repair could make a corrupt ledger entry look like a corrupt tree.
	inspecting sync.Mutex
}

func newDamageSet() *damageSet {
	return &damageSet{entries: map[uint64]datadir.Damage{}, suspect: make(chan uint64, 16)}
}

// report queues an unreadable entry for inspection. It never blocks.
func (d *damageSet) report(index uint64) {
	select {
	case d.suspect <- index:
	default: // the queue is full, but the next scrub pass will find the entry
	}
}

// add inserts a corrupt entry into the set, and reports whether the entry is new.
func (d *damageSet) add(x datadir.Damage) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, known := d.entries[x.Entry]
	d.entries[x.Entry] = x
	return !known
}

func (d *damageSet) repaired(entry uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.entries, entry)
}

func (d *damageSet) list() (out []datadir.Damage) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.entries {
		out = append(out, x)
	}
	return out
}

// err describes one of the corrupt entries, or returns nil if there are none.
func (d *damageSet) err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.entries {
		return x.Fault()
	}
	return nil
}
