package scrub

import (
	"sync"

	"github.com/milepost-log/milepost/node/datadir"
)

// damageSet is the damage that a running node knows of and can live with for a
// while: entries of the ledger that another node may still mend.
type damageSet struct {
	mu      sync.Mutex
	entries map[uint64]datadir.Damage
	suspect chan uint64 // entries that somebody asked for in vain

	// inspecting is held from before something is read until what was found in it
	// has been judged and mended. Otherwise what one reader finds may be mended
	// for another one meanwhile, and then look like a tree that is wrong.
	inspecting sync.Mutex
}

func newDamageSet() *damageSet {
	return &damageSet{entries: map[uint64]datadir.Damage{}, suspect: make(chan uint64, 16)}
}

// report is told of an entry that can't be read; it never waits.
func (d *damageSet) report(index uint64) {
	select {
	case d.suspect <- index:
	default: // the scrub will come by
	}
}

// add notes damage and reports whether it is news.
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

// err is why nothing is cosigned: nil while no damage is known.
func (d *damageSet) err() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, x := range d.entries {
		return x.Fault()
	}
	return nil
}
