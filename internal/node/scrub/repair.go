package scrub

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"sort"
	"strconv"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// repairEvery is how often a node with a damaged ledger asks the others again.
const repairEvery = 10 * time.Second

// RunRepairs looks after ledger entries that somebody asked for in vain, Raft or
// a reader, and asks again for those that could not be mended. Meanwhile the
// node cosigns nothing, and does not lead: it could not bring others up to
// date.
func (s *Scrubber) RunRepairs(ctx context.Context) {
	tick := time.NewTicker(repairEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case entry := <-s.damage.suspect:
			s.damage.inspecting.Lock()
			if s.unreadable(entry) {
				s.inspect(ctx, entry)
			}
			s.damage.inspecting.Unlock()
		case <-tick.C:
			s.damage.inspecting.Lock()
			s.repairAll(ctx)
			s.damage.inspecting.Unlock()
		}
		if s.Err() != nil && s.cfg.Raft.Leads() {
			s.cfg.Raft.HandOver(ctx)
		}
	}
}

// inspect names what is damaged in an entry, and mends it, if it is news.
// The caller holds judging.
func (s *Scrubber) inspect(ctx context.Context, entry uint64) {
	s.damage.mu.Lock()
	_, known := s.damage.entries[entry]
	s.damage.mu.Unlock()
	if known {
		return // mendAll comes by
	}
	view := s.cfg.Tree.View()
	if view == nil {
		return
	}
	var found []datadir.Damage
	w := datadir.NewWalk(s.cfg.ID, s.cfg.Origin, s.cfg.Ledger, func(d datadir.Damage) { found = append(found, d) })
	b, err := batchOfEntry(view, entry)
	if err == nil {
		_, cause := s.cfg.Ledger.Stored(entry)
		w.BadEntry(view, entry, b, cause)
	}
	view.Release()
	s.assess(ctx, found)
}

// repairAll tries to mend what is known to be damaged. The caller holds judging.
func (s *Scrubber) repairAll(ctx context.Context) {
	repaired := map[uint64]bool{}
	for _, d := range s.damage.list() {
		if repaired[d.Entry] {
			continue
		}
		repaired[d.Entry] = true
		by, err := s.repair(ctx, d.Entry)
		if err != nil {
			s.cfg.Log.Error("a damaged ledger entry could not be mended; nothing is cosigned until it is", "entry", d.Entry, "err", err, "hint", fault.Hint(err))
			continue
		}
		s.damage.repaired(d.Entry)
		s.cfg.Metrics.DamageMended.Inc()
		s.cfg.Log.Warn("a damaged ledger entry was mended", "entry", d.Entry, "peer", by, "damage", d.String())
	}
	s.cfg.Metrics.Damaged.Set(float64(len(s.damage.list())))
}

// termsAround bounds the term of an entry that was applied: terms never fall.
func (s *Scrubber) termsAround(entry uint64) (minTerm, maxTerm uint64) {
	term := func(i uint64) uint64 {
		if stored, _, err := s.cfg.Ledger.Salvage(i); err == nil {
			if l, err := store.Parse(i, stored); err == nil {
				return l.Term
			}
		}
		return 0 // damaged too
	}
	last, maxTerm := s.cfg.Tree.Applied()
	if entry == last {
		return maxTerm, maxTerm
	}
	for i := entry - 1; i > 0 && minTerm == 0; i-- {
		minTerm = term(i)
	}
	for i := entry + 1; i < last; i++ {
		if t := term(i); t > 0 {
			return minTerm, t
		}
	}
	return minTerm, maxTerm
}

// repair fetches an entry from the other nodes in turn, until one is proven to
// be what was stored here once, and writes it in the damaged one's place.
func (s *Scrubber) repair(ctx context.Context, entry uint64) (from string, err error) {
	if !s.unreadable(entry) {
		return "this node itself", nil // a second read gave it: the disk mended it, or someone else
	}
	damaged, _, err := s.cfg.Ledger.Salvage(entry)
	if err != nil {
		return "", err
	}
	h := s.cfg.Heads.Current()
	if h == nil {
		return "", fault.New("no_head", "", "there is no signed tree head to hold it against")
	}
	defer h.View.Release()
	minTerm, maxTerm := s.termsAround(entry)
	err = fault.New("unreachable", "", "no other node gave the entry")
	for _, p := range s.cfg.Links() {
		ctx, cancel := context.WithTimeout(ctx, api.AnswerTimeout)
		stored, gerr := p.Client.Get(ctx, "/v1/ledger/"+strconv.FormatUint(entry, 10))
		cancel()
		if gerr == nil {
			gerr = verifyReplacement(h.View, entry, damaged, stored, minTerm, maxTerm)
		}
		if gerr == nil {
			gerr = s.cfg.Ledger.Repair(entry, stored)
		}
		if gerr == nil {
			_, gerr = s.cfg.Ledger.Entry(entry)
		}
		if gerr == nil {
			return p.ID, nil
		}
		err = fmt.Errorf("from %s: %w", p.ID, gerr)
	}
	return "", err
}

// batchOfEntry finds the batch that was made of a ledger entry; nil if none
// was, for batches follow each other as their entries do.
func batchOfEntry(v *log.View, entry uint64) (b *log.Batch, err error) {
	at := sort.Search(int(v.Size), func(i int) bool {
		x, berr := v.Batch(uint64(i))
		if berr != nil {
			err = berr
			return true
		}
		return x.Entry >= entry
	})
	if err != nil || uint64(at) == v.Size {
		return nil, err
	}
	if b, err = v.Batch(uint64(at)); err != nil || b.Entry != entry {
		return nil, err
	}
	return b, nil
}

// verifyReplacement holds an entry that another node gave against the tree under a
// signed head. Its records must have the leaf hashes there, which binds their
// every byte, and its time must give the seal's. What the tree does not bind
// (header, lengths, records that were refused or were there before) must be
// what is stored here in the damaged entry; where that is what is damaged, the
// checksum stored here must fit, the term lie between those of the entries
// around it, and no such record be among it: a checksum can be forged.
func verifyReplacement(v *log.View, entry uint64, damaged, stored []byte, minTerm, maxTerm uint64) error {
	refuse := func(format string, args ...any) error {
		return fault.New("ledger_repair", "", fmt.Sprintf("entry %d of the ledger cannot be repaired in place: ", entry)+fmt.Sprintf(format, args...)).
			WithHint(heads.ReplaceNode)
	}
	l, err := store.Parse(entry, stored)
	if err != nil {
		return err
	}
	if len(damaged) != len(stored) {
		return refuse("what is stored here has %d bytes, the other's %d", len(damaged), len(stored))
	}
	if l.Type != raft.LogCommand {
		return refuse("it holds no records, and the tree does not say what it held")
	}
	batch, err := fsm.DecodeBatch(l.Data)
	if err != nil {
		return err
	}
	b, err := batchOfEntry(v, entry)
	if err != nil {
		return err
	}
	if b == nil {
		return refuse("no record of it is under a signed tree head")
	}
	places := noteRanges(l.Data, len(stored)-store.SumSize-len(l.Data))
	mine, theirs := bytes.Clone(damaged), bytes.Clone(stored)
	for leaf := b.First; leaf < b.Seal; leaf++ {
		pos := b.Pos(leaf)
		if pos >= len(batch.Notes) {
			return refuse("the other's has %d records", len(batch.Notes))
		}
		hash := verify.LeafHash(batch.Notes[pos])
		if kept, err := v.LeafHash(leaf); err != nil || kept != hash || !datadir.Included(v, leaf, hash) {
			return refuse("the other's record for leaf %d is not the one under the signed tree head", leaf)
		}
		clear(mine[places[pos][0]:places[pos][1]])
		clear(theirs[places[pos][0]:places[pos][1]])
	}
	before := int64(0)
	if b.First > 0 {
		in, err := v.Batch(b.First - 1)
		if err != nil {
			return err
		}
		before = in.Time
	}
	if max(batch.Time, before) != b.Time {
		return refuse("the other's has another time")
	}
	body := len(stored) - store.SumSize
	if bytes.Equal(mine[:body], theirs[:body]) {
		return nil
	}
	if l.Term < minTerm || l.Term > maxTerm {
		return refuse("the other's is of term %d, the entries around it are of terms %d to %d", l.Term, minTerm, maxTerm)
	}
	if uint64(len(batch.Notes)) == b.Seal-b.First && store.SameSum(damaged, stored) {
		return nil
	}
	return refuse("the damage is in what the tree does not bind")
}

// noteRanges says where in a stored entry its records lie; data, which
// decodeBatch has read, begins at base.
func noteRanges(data []byte, base int) (out [][2]int) {
	at := 9
	n, used := binary.Uvarint(data[at:])
	at += used
	for range n {
		l, used := binary.Uvarint(data[at:])
		at += used
		out = append(out, [2]int{base + at, base + at + int(l)})
		at += int(l)
	}
	return out
}
