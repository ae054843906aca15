package datadir

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// walk incrementally compares a tree with its ledger. `node check` runs the steps back to back; a running node's
// scrub pauses between them. The walk recomputes leaf hashes, tiles, histories, and the state of governance, members
// and cases. It leaves record signatures to Audit, because the cosigned root already authenticates the bytes.
type walk struct {
	node   string
	ledger *store.Store
	found  func(Damage)

	auth    *verify.Authority // governance and member state, recomputed from the records
	Cases   *caseStates       // case states, recomputed from the records
	whole   bool              // true if no record was skipped, so that the recomputed state is complete
	created int               // number of vehicles with a vehicle.created record
	config  []byte            // latest Raft configuration, prefixed with its index

	entry, Leaf    uint64 // next ledger entry and next leaf
	term           uint64
	records, seals uint64
	histories      int
	lastKey        []byte // key of the last history checked
}

// errWalkEnds means that corruption, which has already been reported, prevents the walk from continuing.
var errWalkEnds = errors.New("the rest cannot be read")

func NewWalk(node, origin string, ledger *store.Store, found func(Damage)) *walk {
	return &walk{node: node, ledger: ledger, found: found, auth: verify.NewSuccessor(origin), Cases: &caseStates{held: map[string][]byte{}}, whole: true, entry: 1}
}

func (w *walk) bad(d Damage, format string, args ...any) {
	d.Node, d.What = w.node, fmt.Sprintf(format, args...)
	w.found(d)
}

func (w *walk) badTree(err error) { w.bad(Damage{File: TreeFile}, "%v", err) }

// LedgerStep checks the next part of the ledger. The budget is the approximate number of bytes to read. LedgerStep
// returns true once the walk has reached the last entry that was applied to the view.
func (w *walk) LedgerStep(v *log.View, budget int) (done bool, read int, err error) {
	applied, _, err := v.Applied()
	if err != nil {
		w.badTree(err)
		return false, 0, errWalkEnds
	}
	for w.entry <= applied {
		if read >= budget {
			return false, read, nil
		}
		n, err := w.next(v)
		if err != nil {
			return false, read, err
		}
		read += n
		if err := w.Cases.err; err != nil {
			return false, read, fmt.Errorf("spill case states to disk: %w", err)
		}
	}
	return true, read, nil
}

// next checks one ledger entry and its leaves.
func (w *walk) next(v *log.View) (read int, err error) {
	i := w.entry
	w.entry++
	var b *log.Batch
	for b == nil && w.Leaf < v.Size {
		if b, err = v.Batch(w.Leaf); err != nil {
			w.badTree(err)
			return 0, errWalkEnds
		}
		if b.First != w.Leaf {
			w.bad(Damage{File: TreeFile, Leaf: &b.First}, "the batch begins at leaf %d, but the previous batch ends before %d", b.First, w.Leaf)
			return 0, errWalkEnds
		}
		if b.Entry < i {
			w.bad(Damage{File: TreeFile, Leaf: &b.First, Entry: b.Entry}, "the batch refers to a ledger entry that is too early")
			w.Leaf, w.whole, b = b.Seal+1, false, nil
		}
	}
	if b != nil && b.Entry != i {
		b = nil // the entry produced no leaves
	}
	e, err := w.ledger.Entry(i)
	if err != nil {
		w.BadEntry(v, i, b, err)
		if b != nil {
			w.Leaf, w.whole = b.Seal+1, false
		}
		return 0, nil
	}
	if e.Term < w.term {
		w.bad(Damage{File: LedgerFile, Entry: i}, "the entry has term %d, but the previous entry has term %d", e.Term, w.term)
	}
	w.term = e.Term
	if e.Type == raft.LogConfiguration {
		w.config = append(binary.BigEndian.AppendUint64(nil, i), e.Data...)
	}
	if e.Type == raft.LogCommand {
		batch, err := fsm.DecodeBatch(e.Data)
		if err != nil {
			w.bad(Damage{File: LedgerFile, Entry: i}, "%v", err)
		} else if b != nil {
			w.leaves(v, b, batch)
		}
	} else if b != nil {
		w.bad(Damage{File: TreeFile, Leaf: &b.First, Entry: i}, "the batch refers to a ledger entry without records")
		w.whole = false
	}
	if b != nil {
		w.Leaf = b.Seal + 1
	}
	return len(e.Data) + 64, nil
}

// BadEntry reports a corrupt ledger entry. If the entry can still be parsed, the report identifies the affected
// records.
func (w *walk) BadEntry(v *log.View, i uint64, b *log.Batch, cause error) {
	d := Damage{File: LedgerFile, Entry: i}
	if b == nil {
		w.bad(d, "%v", cause)
		return
	}
	_, l, err := w.ledger.Salvage(i)
	var notes [][]byte
	if err == nil && l != nil {
		if batch, err := fsm.DecodeBatch(l.Data); err == nil {
			notes = batch.Notes
		}
	}
	if notes == nil {
		w.bad(d, "the entry's records, leaves %d to %d, cannot be parsed: %v", b.First, b.Seal-1, cause)
		return
	}
	named := 0
	for leaf := b.First; leaf < b.Seal; leaf++ {
		pos := b.Pos(leaf)
		want, err := v.LeafHash(leaf)
		if err != nil || pos < len(notes) && verify.LeafHash(notes[pos]) == want {
			continue
		}
		named++
		d.Leaf, d.Position, d.LeafHash = &leaf, &pos, verify.Hex(want)
		if pos < len(notes) {
			d.Record = describe(notes[pos])
		}
		w.bad(d, "the record does not match its leaf hash in the tree")
	}
	if named == 0 {
		w.bad(d, "the entry is corrupt, but its records, leaves %d to %d, are intact: %v", b.First, b.Seal-1, cause)
	}
}

// describe identifies a record for a report. It returns "" if the note cannot be parsed.
func describe(note []byte) string {
	r, err := record.Open(note)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%s by %s, id %s", r.Type, r.Author, r.ID)
}

// leaves compares an entry's records with the tree's leaves.
func (w *walk) leaves(v *log.View, b *log.Batch, batch *fsm.Batch) {
	for leaf := b.First; leaf < b.Seal; leaf++ {
		pos := b.Pos(leaf)
		if err := w.record(v, b, leaf, pos, batch); err != nil {
			w.bad(Damage{File: TreeFile, Leaf: &leaf, Entry: b.Entry, Position: &pos}, "%v", err)
			w.whole = false
		}
	}
	want, err := v.LeafHash(b.Seal)
	switch {
	case err != nil:
		w.badTree(err)
	case want != v.SealHash(b):
		seal := b.Seal
		w.bad(Damage{File: TreeFile, Leaf: &seal, LeafHash: verify.Hex(want)}, "the recomputed seal has a different leaf hash, %s", verify.Hex(v.SealHash(b)))
	}
	w.seals++
	if err := v.CheckTiles(b.First, b.Seal+1); err != nil {
		w.badTree(err)
	}
}

// record checks one leaf. Corruption in tree.db is returned as an error, whereas corruption in the ledger is reported
// directly as a finding.
func (w *walk) record(v *log.View, b *log.Batch, leaf uint64, pos int, batch *fsm.Batch) error {
	stored, err := v.LeafHash(leaf)
	if err != nil {
		return err
	}
	if pos >= len(batch.Notes) {
		return fmt.Errorf("the leaf's position is outside its ledger entry of %d records", len(batch.Notes))
	}
	note := batch.Notes[pos]
	if hash := verify.LeafHash(note); hash != stored {
		w.whole = false
		d := Damage{File: TreeFile, Leaf: &leaf, Entry: b.Entry, Position: &pos, LeafHash: verify.Hex(hash), Record: describe(note)}
		switch {
		case !Included(v, leaf, stored):
			w.bad(d, "the leaf hash in tree.db, %s, is not included in the tree's root", verify.Hex(stored))
		case slices.ContainsFunc(batch.Notes, func(n []byte) bool { return verify.LeafHash(n) == stored }):
			w.bad(d, "tree.db has the wrong ledger position for the leaf")
		default:
			d.File, d.LeafHash = LedgerFile, verify.Hex(stored)
			w.bad(d, "the ledger holds another record there, with leaf hash %s and a valid checksum, which suggests tampering", verify.Hex(hash))
		}
		return nil
	}
	r, err := record.Open(note)
	if err != nil {
		return fmt.Errorf("the leaf is not a valid record: %w", err)
	}
	w.records++
	switch at, ok, err := v.Lookup(r.Author, r.UUID); {
	case err != nil:
		return err
	case !ok || at != leaf:
		return fmt.Errorf("the ID index does not point to the leaf")
	}
	switch _, ok, err := v.Find(stored); {
	case err != nil:
		return err
	case !ok:
		return fmt.Errorf("the leaf hash index does not point to the leaf")
	}
	if r.Type == rectype.VehicleCreated {
		w.created++
		if s, err := v.State(fsm.CreatedState + r.Subject("vehicle")); err != nil || len(s) == 0 {
			return fmt.Errorf("tree.db does not record that the vehicle was created")
		}
	}
	if w.whole {
		at := verify.Place{Index: leaf, Time: b.Time}
		w.applyToCase(v, r, at)
		w.auth.Apply(r, at)
	}
	return nil
}

// applyToCase applies a record to its case, as the state machine did. It ignores refusals, which Audit reports.
func (w *walk) applyToCase(v *log.View, r *record.Record, at verify.Place) {
	if r.Def.Case == "" || w.auth.Governance == nil || w.auth.Members[r.Author] == nil {
		return
	}
	f := w.auth.CaseFacts(r, at)
	f.Find = func(_, hash string) (found cases.Found) {
		raw, err := hex.DecodeString(hash)
		if err != nil || len(raw) != 32 {
			return found
		}
		index, ok, err := v.Find([32]byte(raw))
		if err == nil && ok && index < at.Index {
			found.Index = index
			if found.Time, err = v.Time(index); err == nil {
				var leaf []byte
				leaf, err = v.Leaf(index)
				found.Record, _ = record.Open(leaf) // Record is nil if the leaf is a seal
			}
		}
		if err != nil {
			w.whole = false // the error is reported when the unreadable leaf itself is checked
		}
		return found
	}
	cases.Apply(w.Cases, r, f)
}

// Included reports whether a leaf hash is included in a view's root.
func Included(v *log.View, leaf uint64, hash [32]byte) bool {
	p, err := v.Inclusion(leaf)
	if err != nil {
		return false
	}
	hashes := make([][]byte, len(p))
	for i := range p {
		hashes[i] = p[i][:]
	}
	return proof.VerifyInclusion(rfc6962.DefaultHasher, leaf, v.Size, hash[:], hashes, v.Root[:]) == nil
}

// HistoryStep checks the next n histories.
func (w *walk) HistoryStep(v *log.View, n int) (done bool, err error) {
	last, seen, err := v.CheckHistories(w.lastKey, n, func(first uint64, known bool, err error) {
		d := Damage{File: TreeFile}
		if known {
			if note, err := v.Leaf(first); err == nil {
				d.Record = describe(note)
			}
			d.Leaf = &first
		}
		w.bad(d, "%v", err)
	})
	if err != nil {
		w.badTree(err)
		return false, errWalkEnds
	}
	w.lastKey, w.histories = last, w.histories+seen
	return last == nil, nil
}

// End checks the tree's root, right edge and stored state. Call it once the walk has reached the view's position.
// Corruption is reported as a finding, so an error means that the check could not run.
func (w *walk) End(v *log.View) error {
	if w.Leaf != v.Size {
		w.bad(Damage{File: TreeFile}, "the leaves from %d onwards have no ledger entry", w.Leaf)
	}
	if err := v.CheckRoot(); err != nil {
		w.badTree(err)
	}
	switch c, err := v.Configuration(); {
	case err != nil:
		w.badTree(err)
	case len(w.config) > 0 && string(c) != string(w.config):
		w.bad(Damage{File: TreeFile}, "the stored Raft configuration is not the latest in the ledger")
	}
	if index, term, err := v.Applied(); err != nil {
		w.badTree(err)
	} else if e, err := w.ledger.Entry(index); err == nil && e.Term != term {
		w.bad(Damage{File: TreeFile}, "the tree applied ledger entry %d in term %d, but the ledger has term %d", index, term, e.Term)
	}
	if !w.whole {
		return nil // the state cannot be recomputed; the cause has been reported
	}
	for _, s := range w.auth.Subjects() {
		w.state(v, fsm.AuthorityState+s, w.auth.Encode(s))
	}
	cases := map[string]int{} // number of states under each key prefix
	err := w.Cases.each(func(key string, state []byte) {
		w.state(v, key, state)
		cases[key[:strings.Index(key, "/")+1]]++
	})
	if err != nil {
		return err
	}
	for _, c := range []struct {
		prefix string
		want   int
	}{
		{fsm.AuthorityState, len(w.auth.Subjects())}, {fsm.CreatedState, w.created},
		{fsm.CaseState, cases[fsm.CaseState]}, {fsm.TargetState, cases[fsm.TargetState]},
	} {
		if n, err := v.CountStates(c.prefix); err != nil {
			w.badTree(err)
		} else if n != c.want {
			w.bad(Damage{File: TreeFile}, "the tree has %d states under %s, but the ledger gives %d", n, c.prefix, c.want)
		}
	}
	return nil
}

// state compares a stored state with its recomputed value.
func (w *walk) state(v *log.View, key string, want []byte) {
	if kept, err := v.State(key); err != nil {
		w.badTree(err)
	} else if string(kept) != string(want) {
		w.bad(Damage{File: TreeFile}, "the state of %s does not match the ledger", strings.TrimPrefix(key, fsm.AuthorityState))
	}
}
