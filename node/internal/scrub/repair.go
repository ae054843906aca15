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

// repairEvery is the interval between attempts to repair a corrupt entry.
const repairEvery = 10 * time.Second

// RunRepairs inspects suspect entries and retries failed repairs until ctx ends. While an entry is corrupt, the node
// gives up leadership, because it could not replicate that entry.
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

// inspect diagnoses a newly found corrupt entry and tries to repair it. The caller holds s.damage.inspecting.
func (s *Scrubber) inspect(ctx context.Context, entry uint64) {
	s.damage.mu.Lock()
	_, known := s.damage.entries[entry]
	s.damage.mu.Unlock()
	if known {
		return // repairAll will retry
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

// repairAll tries to repair every known corrupt entry. The caller holds s.damage.inspecting.
func (s *Scrubber) repairAll(ctx context.Context) {
	repaired := map[uint64]bool{}
	for _, d := range s.damage.list() {
		if repaired[d.Entry] {
			continue
		}
		repaired[d.Entry] = true
		by, err := s.repair(ctx, d.Entry)
		if err != nil {
			s.cfg.Log.Error("cannot repair corrupt ledger entry; cosigning is suspended", "entry", d.Entry, "err", err,
				"hint", fault.Hint(err))
			continue
		}
		s.damage.repaired(d.Entry)
		s.cfg.Metrics.DamageMended.Inc()
		s.cfg.Log.Warn("repaired corrupt ledger entry", "entry", d.Entry, "peer", by, "damage", d.String())
	}
	s.cfg.Metrics.Damaged.Set(float64(len(s.damage.list())))
}

// termsAround derives the possible terms of an applied entry from its neighbours, since terms never decrease.
func (s *Scrubber) termsAround(entry uint64) (minTerm, maxTerm uint64) {
	term := func(i uint64) uint64 {
		if stored, _, err := s.cfg.Ledger.Salvage(i); err == nil {
			if l, err := store.Parse(i, stored); err == nil {
				return l.Term
			}
		}
		return 0 // this neighbour is also corrupt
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

// repair requests an entry from each peer in turn and stores the first copy that verifies.
func (s *Scrubber) repair(ctx context.Context, entry uint64) (from string, err error) {
	if !s.unreadable(entry) {
		return "this node itself", nil // the entry has become readable again
	}
	damaged, _, err := s.cfg.Ledger.Salvage(entry)
	if err != nil {
		return "", err
	}
	h := s.cfg.Heads.Current()
	if h == nil {
		return "", fault.New("no_head", "", "there is no published checkpoint to verify a replacement against")
	}
	defer h.View.Release()
	minTerm, maxTerm := s.termsAround(entry)
	err = fault.New("unreachable", "", "no peer supplied the entry")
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

// batchOfEntry finds the batch created from a ledger entry, or nil if there is none. Batches are ordered by entry.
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

// verifyReplacement checks a peer's copy of an entry against the published tree. The records must match the leaf
// hashes, and the time must match the seal.
//
// The tree does not cover the entry's header, its length fields, or any rejected and duplicate records. Those bytes
// are accepted if they are the same in the local copy and the peer's copy. If they differ, the peer's copy must
// match the locally stored checksum, and its term must be between minTerm and maxTerm. In that case the copy must
// also contain no rejected or duplicate record, because a dishonest peer could alter such a record without changing
// the checksum.
func verifyReplacement(v *log.View, entry uint64, damaged, stored []byte, minTerm, maxTerm uint64) error {
	refuse := func(format string, args ...any) error {
		return fault.New("ledger_repair", "",
			fmt.Sprintf("entry %d of the ledger cannot be repaired in place: ", entry)+fmt.Sprintf(format, args...)).
			WithHint(heads.ReplaceNode)
	}
	l, err := store.Parse(entry, stored)
	if err != nil {
		return err
	}
	if len(damaged) != len(stored) {
		return refuse("the local copy has %d bytes and the peer's copy has %d", len(damaged), len(stored))
	}
	if l.Type != raft.LogCommand {
		return refuse("the entry holds no records, so the tree cannot verify it")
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
		return refuse("no published checkpoint covers any of its records")
	}
	places := noteRanges(l.Data, len(stored)-store.SumSize-len(l.Data))
	mine, theirs := bytes.Clone(damaged), bytes.Clone(stored)
	for leaf := b.First; leaf < b.Seal; leaf++ {
		pos := b.Pos(leaf)
		if pos >= len(batch.Notes) {
			return refuse("the peer's copy has only %d records", len(batch.Notes))
		}
		hash := verify.LeafHash(batch.Notes[pos])
		if kept, err := v.LeafHash(leaf); err != nil || kept != hash || !datadir.Included(v, leaf, hash) {
			return refuse("the peer's record for leaf %d does not match the published checkpoint", leaf)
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
		return refuse("the peer's copy has a different time")
	}
	body := len(stored) - store.SumSize
	if bytes.Equal(mine[:body], theirs[:body]) {
		return nil
	}
	if l.Term < minTerm || l.Term > maxTerm {
		return refuse("the peer's copy has term %d, but the neighbouring entries have terms %d to %d", l.Term, minTerm, maxTerm)
	}
	if uint64(len(batch.Notes)) == b.Seal-b.First && store.SameSum(damaged, stored) {
		return nil
	}
	return refuse("the corrupt bytes are not covered by the tree")
}

// noteRanges returns the byte range of each record in a stored entry. data is a valid batch that starts at offset
// base.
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
