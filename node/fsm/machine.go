package fsm

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/sigcache"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Key prefixes of the state that is committed together with the tree.
const (
	AuthorityState = "authority/" // followed by a subject
	CreatedState   = "created/"   // followed by a vehicle subject; set once vehicle.created is recorded
)

// Machine is the replicated state machine: the tree and the write permissions, derived only from the ledger. One
// goroutine applies entries, through ApplyBatch (Raft) or Take (audit). Flush is the only other writer.
type Machine struct {
	tree   *log.Log
	origin string

	mu   sync.RWMutex // guards Auth, which only the applying goroutine modifies
	Auth *verify.Authority
	Sigs *sigcache.Cache

	Program Program

	ahead   ahead
	writing sync.Mutex // held while the tree is written
	broken  error      // first fatal error; owned by the applying goroutine

	Own     sync.Map        // this node's verified proposals, keyed by the memory address of their data
	Applied func(*log.View) // called with each new view once it is on disk
	// Begin is called before a group of entries is applied, and receives the last entry of the group.
	Begin func(*raft.Log)
	// Sealed is called just before a transaction is written, unless the transaction changes Auth.
	Sealed  func(*log.Tx)
	Writes  func() func()                             // called before a write; returns a function to call afterwards
	Settled func(uint64)                              // called with the latest Raft index that is applied and on disk
	Fatal   func(error)                               // called with an error that must stop the node
	Changed func([]string)                            // called with the governance and member subjects that changed
	Skipped func(entry uint64, pos int, reason error) // called for each rejected record
	Bound   atomic.Uint64                             // newest Raft index applied and on disk
}

// Outcome is the result of applying one record.
type Outcome struct {
	Index   uint64
	Hash    [32]byte
	Present bool // the same record was already on the log
	Err     error
}

// BatchResult is the result of applying one ledger entry.
type BatchResult struct {
	Records []Outcome
	Size    uint64 // size of a tree that includes all of the entry's accepted records
	root    [32]byte
}

// Proposal is a batch that this node proposed. Its records have already been parsed and their signatures verified.
type Proposal struct {
	Batch   *Batch
	Records []*record.Record
	After   <-chan struct{} // closed once the previous batch is enqueued in Raft or has failed
	Handed  func()          // called once this batch is enqueued
}

// Program describes the capabilities of a milepost version. The zero value describes the current version, and tests
// use other values to simulate other versions.
type Program struct {
	Level   int64    // highest supported feature level; 0 selects verify.FeatureLevel
	Types   []string // additional supported record types
	Lawless bool     // accept records that violate the case rules
}

func (p Program) Knows() int64 { return cmp.Or(p.Level, verify.FeatureLevel) }

func Open(tree *log.Log, origin string) (*Machine, error) {
	return OpenOf(tree, origin, Program{})
}

func OpenOf(tree *log.Log, origin string, p Program) (*Machine, error) {
	s := &Machine{tree: tree, origin: origin, Sigs: NewSigCache(), Program: p}
	s.Auth = verify.NewSuccessor(origin)
	s.Applied, s.Begin, s.Changed, s.Skipped = func(*log.View) {}, func(*raft.Log) {}, func([]string) {}, func(uint64, int, error) {}
	s.Sealed = func(*log.Tx) {}
	s.Settled, s.Writes = func(uint64) {}, func() func() { return func() {} }
	s.Fatal = func(err error) { panic(err) }
	err := tree.States(AuthorityState, func(key string, value []byte) error {
		return s.Auth.Decode(strings.TrimPrefix(key, AuthorityState), value)
	})
	if err != nil {
		return nil, fmt.Errorf("authority in tree.db: %w", err)
	}
	if err := s.checkRulesSupported(); err != nil {
		return nil, err
	}
	index, _ := tree.Applied()
	s.Bound.Store(index)
	return s, nil
}

// checkRulesSupported fails if the log uses a record type or feature level that this version does not support. If the node
// continued, its tree would diverge from the other nodes' trees.
func (s *Machine) checkRulesSupported() error {
	g := s.Auth.Governance
	if g == nil {
		return nil
	}
	if g.Level > s.Program.Knows() {
		return fault.New("newer_needed", "", fmt.Sprintf("the log is at feature level %d, but this version only supports %d", g.Level, s.Program.Knows())).WithHint("install a newer milepost")
	}
	for _, t := range g.Rules.Types {
		if !s.KnowsType(t) {
			return fault.New("newer_needed", "", "the log uses "+t+", which this version does not support").WithHint("install a newer milepost")
		}
	}
	return nil
}

func (s *Machine) KnowsType(t string) bool {
	return record.Lookup(t) != nil || slices.Contains(s.Program.Types, t)
}

// WithAuthority calls fn with the current governance and member state, which fn must not retain or modify.
func (s *Machine) WithAuthority(fn func(*verify.Authority)) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	fn(s.Auth)
}

// ApplyBatch implements raft.BatchingFSM and applies all entries in one transaction. After a failure it calls Fatal,
// applies nothing more and returns that error for every entry.
func (s *Machine) ApplyBatch(entries []*raft.Log) []any {
	if s.broken == nil {
		s.Begin(entries[len(entries)-1])
		var results []any
		err := log.Guard(func() (err error) { results, err = s.Take(entries); return err })
		if err == nil {
			return results
		}
		s.broken = fmt.Errorf("apply ledger entries %d to %d: %w", entries[0].Index, entries[len(entries)-1].Index, err)
		s.Fatal(s.broken)
	}
	failed := make([]any, len(entries))
	for i := range failed {
		failed[i] = s.broken
	}
	return failed
}

// Apply implements raft.FSM; Raft calls ApplyBatch instead.
func (s *Machine) Apply(l *raft.Log) any { return s.ApplyBatch([]*raft.Log{l})[0] }

// Snapshot and Restore are never called: the ledger is never compacted.
func (s *Machine) Snapshot() (raft.FSMSnapshot, error) {
	return nil, fmt.Errorf("snapshots are never taken")
}
func (s *Machine) Restore(io.ReadCloser) error { return fmt.Errorf("snapshots are never restored") }

func (s *Machine) Take(entries []*raft.Log) ([]any, error) {
	work := make([]*Proposal, len(entries))
	if err := s.openAll(entries, work); err != nil {
		return nil, err
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	defer s.Writes()()
	tx, err := s.tree.Begin()
	if err != nil {
		return nil, err
	}
	defer tx.Rollback() // no effect after Commit
	results := make([]any, len(entries))
	var changed []string
	for i, e := range entries {
		if e.Type == raft.LogConfiguration {
			tx.SetConfiguration(append(binary.BigEndian.AppendUint64(nil, e.Index), e.Data...))
		} else if results[i], err = s.applyEntry(tx, e, work[i], &changed); err != nil {
			return nil, err
		}
		tx.SetApplied(e.Index, e.Term)
	}
	for _, subject := range changed {
		tx.PutState(AuthorityState+subject, s.Auth.Encode(subject))
	}
	if len(changed) == 0 {
		s.Sealed(tx)
	}
	view, err := tx.Commit()
	if err != nil {
		return nil, store.WriteError(err)
	}
	// The entries are now durable. If the node crashes before this point, they are replayed from the ledger with the
	// same result.
	s.Bound.Store(entries[len(entries)-1].Index)
	s.Settled(entries[len(entries)-1].Index)
	if len(changed) > 0 {
		s.Changed(changed)
	}
	if view != nil {
		s.Applied(view)
	}
	return results, nil
}

// Flush empties the tree's journal, and prevents further entries from being applied until resume is called. The
// caller must call resume even after an error.
func (s *Machine) Flush() (resume func(), err error) {
	s.writing.Lock()
	defer s.Writes()()
	return s.writing.Unlock, store.WriteError(s.tree.Flush())
}

func (s *Machine) applyEntry(tx *log.Tx, e *raft.Log, p *Proposal, changed *[]string) (*BatchResult, error) {
	res := &BatchResult{Records: make([]Outcome, len(p.Records))}
	t := max(p.Batch.Time, tx.SealTime())
	added := false
	for i, r := range p.Records {
		o := &res.Records[i]
		if r == nil {
			_, o.Err = record.Open(p.Batch.Notes[i])
		} else if err := s.applyRecord(tx, e.Index, i, r, t, o, changed); err != nil {
			return nil, err
		}
		if o.Err != nil {
			s.Skipped(e.Index, i, o.Err)
		}
		added = added || o.Err == nil && !o.Present
	}
	if added {
		tx.SetOrigin(s.Auth.Origin)
		sealed, err := tx.Seal(p.Batch.Time)
		if err != nil {
			return nil, err
		}
		res.Size, res.root = sealed.Size, sealed.Root
	}
	return res, nil
}

// applyRecord validates one record and appends it if it is valid. A rejection is stored in the outcome; a returned
// error is fatal.
func (s *Machine) applyRecord(tx *log.Tx, ledgerIndex uint64, pos int, r *record.Record, t int64, o *Outcome, changed *[]string) error {
	o.Hash = r.Hash
	index, found, err := tx.Lookup(r.Author, r.UUID)
	if err != nil {
		return err
	}
	if found {
		return s.again(tx, r, index, o)
	}
	at := verify.Place{Index: tx.Size(), Time: t}
	if o.Err = s.check(r, at); o.Err != nil {
		return nil
	}
	if p := verify.PredecessorOf(r); p != nil {
		size, root := tx.Head()
		if size != at.Index { // the genesis is not the first new record in its batch
			o.Err = fault.New("predecessor", "body.predecessor.size", fmt.Sprintf("the predecessor's leaves end at size %d", size))
		} else {
			o.Err = p.CheckRoot(root)
		}
		if o.Err != nil {
			return nil
		}
	}
	read := readState(r)
	if o.Err = RefuseRead(s.Auth, r, func(key string) bool { return tx.State(key) != nil }); o.Err != nil {
		return nil
	}
	vehicle := r.Subject("vehicle")
	if r.Type == rectype.VehicleCreated && tx.State(CreatedState+vehicle) != nil {
		o.Err = fault.New("created_twice", "type", vehicle+" already has a vehicle.created record")
		return nil
	}
	for _, ref := range r.References() {
		if o.Err, err = s.checkReference(tx, r, ref); err != nil || o.Err != nil {
			return err
		}
	}
	// A node's operator must be a member. Only nodes enforce this rule. Offline verifiers cannot check it, because a
	// proof file contains the membership histories of record authors only.
	if m := r.Body.Get("member").Str; r.Type == rectype.NodeAdded && s.Auth.Members[m] == nil {
		o.Err = fault.New("no_member", "body.member", m+" is not an admitted member and cannot operate a node").WithHint("admit the member first: docs/guides/operator/governance.md")
		return nil
	}
	shares, refused, err := sharesOf(tx, r, t)
	if o.Err = refused; err != nil || refused != nil {
		return err
	}
	if o.Err, err = s.applyToCase(tx, r, at); err != nil || o.Err != nil {
		return err
	}
	erased, refused, err := s.erased(tx, r, t)
	if o.Err = refused; err != nil || refused != nil {
		return err
	}
	if o.Index, err = tx.Add(ledgerIndex, pos, log.Record{Hash: r.Hash, Author: r.Author, ID: r.UUID, Subjects: r.Subjects}); err != nil {
		return err
	}
	if r.Type == rectype.VehicleCreated {
		tx.PutState(CreatedState+vehicle, []byte{1})
	}
	if read != "" {
		tx.PutState(read, []byte{1})
	}
	for _, state := range erased {
		tx.PutState(state, []byte(verify.Hex(r.Hash)))
	}
	if err := noteGrant(tx, r, o.Index); err != nil {
		return err
	}
	for key, value := range shares {
		tx.PutState(key, value)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	subject := s.Auth.Apply(r, at)
	if subject != "" && !slices.Contains(*changed, subject) { // write each subject's state only once
		*changed = append(*changed, subject)
	}
	if subject == record.Governance {
		// Stop before committing anything under rules that this version does not support.
		return s.checkRulesSupported()
	}
	return nil
}

// again sets the outcome of a record if the log already has a record with the same author and ID.
func (s *Machine) again(tx *log.Tx, r *record.Record, index uint64, o *Outcome) error {
	hash, err := tx.LeafHash(index)
	if err != nil {
		return err
	}
	if hash != r.Hash {
		// A different hash may only mean that the record was signed again, so compare the signed text.
		leaf, err := tx.Leaf(index)
		if err != nil {
			return err
		}
		if n, err := certs.ParseNote(leaf, record.MaxBytes, record.MaxSignatures); err != nil || n.Text != r.Text {
			o.Err = Reused(r, index)
			return nil
		}
	}
	o.Index, o.Hash, o.Present = index, hash, true
	return nil
}

// checkReference checks that the record to which r refers is on the log and that the reference is allowed.
func (s *Machine) checkReference(tx *log.Tx, r *record.Record, ref record.Reference) (refused, err error) {
	hash, err := hex.DecodeString(ref.Hash)
	if err != nil {
		return nil, err
	}
	index, ok, err := tx.Find([32]byte(hash))
	if err != nil {
		return nil, err
	}
	var other *record.Record
	if ok {
		if other, err = openLeaf(tx, index); err != nil {
			return nil, err
		}
	}
	return s.Auth.CheckReference(r, ref, other), nil
}

// openLeaf parses the record at a log index. It returns nil if the leaf is a seal.
func openLeaf(tx *log.Tx, index uint64) (*record.Record, error) {
	leaf, err := tx.Leaf(index)
	if err != nil {
		return nil, err
	}
	r, _ := record.Open(leaf)
	return r, nil
}

// NewSigCache returns a signature verifier like Machine.Sigs.
func NewSigCache() *sigcache.Cache { return sigcache.New() }
