package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// What the tests of package node_test, which may use node/embed, need from
// the inside: lies, short cuts, and a look at what is on disk.

// Lies is what a test may have a node do.
type Lies struct {
	ClockUnchecked bool
	Rounds         func() bool                               // whether it has heads cosigned; nil for always
	Propose        func() error                              // becomes of a batch instead of being proposed, if not nil
	Status         func(*client.Status)                      // becomes of what it says of itself
	Submit         func(notes [][]byte) *client.SubmitAnswer // what it says of records that it does nothing with; nil for the truth
	MaxTree        int                                       // bytes of tree.db
	Lawless        bool                                      // lets into the log what no case allows
	Transport      func(raft.Transport) raft.Transport
	LedgerEntry    func([]byte) []byte // becomes of an entry that another node asks for
	Shameless      bool                // goes on though its tree is contradicted
	Cosign         func([]certs.Sig) []certs.Sig
	Level          int64    // newest feature level that it knows
	Types          []string // record types that it knows beside the program's
	Reach          func(*setback.Reach) error
}

// Lie makes a node lie.
func (c *Config) Lie(l Lies) {
	c.hooks = &testHooks{program: fsm.Program{Level: l.Level, Types: l.Types, Lawless: l.Lawless}, clockUnchecked: l.ClockUnchecked, rounds: l.Rounds, maxTree: l.MaxTree, propose: l.Propose, submit: l.Submit, status: l.Status, transport: l.Transport, ledgerEntry: l.LedgerEntry,
		shameless: l.Shameless, cosign: l.Cosign, reach: l.Reach}
}

// Views is how many views of the tree are held.
func (n *Node) Views() int { return n.tree.Views() }

// Unapplied returns the bytes of ledger entries that the node takes to be
// stored and not yet applied.
func (n *Node) Unapplied() int { return n.ledger.Unapplied() }

// ErrNoLeader is what a proposal meets when leadership was just lost.
var ErrNoLeader error = api.ErrNoLeader

// SightEvery shortens the time between two looks at the other nodes.
func (c *Config) SightEvery(d time.Duration) { c.lookEvery = d }

// StuckAfter shortens the time after which a leader without majority ends.
func (c *Config) StuckAfter(d time.Duration) { c.stuckAfter = d }

// Disk has the node take a disk for as full as measure says, and look at it
// every so often.
func (c *Config) Disk(every time.Duration, measure func(path string) (free, size uint64, err error)) {
	c.roomEvery, c.measure = every, measure
}

// Hang has the node look for calls of databases that hang at the given ticks
// only, and fn called at the start of each call.
func (c *Config) Hang(ticks <-chan time.Time, fn func(file string)) { c.hangTicks, c.hang = ticks, fn }

// Wall is the machine's clock as it stands on the wall.
func (c *Config) Wall(now func() time.Time) { c.wall = now }

// AnswerForRaft returns the election guard's response to a Raft message, if the guard intercepts it.
func (n *Node) AnswerForRaft(message any) (resp any, err error, ok bool) {
	return n.election.Intercept(message)
}

// Decided reports whether n has heard enough to take part in elections.
func (n *Node) Decided() bool { return n.election.Progress().Decided }

// Heard counts the other nodes that have said how far they are since this one
// started.
func (n *Node) Heard() int { return n.election.Progress().Responses }

// MayStand reports whether n would stand for election.
func (n *Node) MayStand() bool { return n.election.MayCampaign() }

// AskedReaches is how often n has begun to ask the others how far they are.
func (n *Node) AskedReaches() uint64 { return n.election.Progress().Surveys }

// RateClock is what the rates of requests go by.
func (c *Config) RateClock(now func() time.Time) { c.rateClock = now }

// Released reports whether everything that the node had opened is closed.
func (n *Node) Released() bool {
	select {
	case <-n.life.Released():
		return true
	default:
		return false
	}
}

// Occupy takes places for records under way in a caller's name, if it may
// have so many; Vacate gives them back.
func (n *Node) Occupy(who string, records int) bool { return n.api.Places.Take(who, records) }
func (n *Node) Vacate(who string, records int)      { n.api.Places.Give(who, records) }

// Force has the ledger take records that nobody has checked, as a lying
// leader would, and returns what the state machine made of each.
func (n *Node) Force(at time.Time, notes ...[]byte) ([]error, error) {
	return n.ProposeEntry(EncodeBatch(at, notes...))
}

// ProposeEntry is Force with bytes of any kind.
func (n *Node) ProposeEntry(data []byte) ([]error, error) {
	r := n.raft.Raft()
	if r == nil {
		return nil, api.ErrNoLeader
	}
	f := r.Apply(data, time.Second)
	if err := f.Error(); err != nil {
		return nil, err
	}
	res, ok := f.Response().(*fsm.BatchResult)
	if !ok {
		return nil, fmt.Errorf("the answer is %v", f.Response())
	}
	errs := make([]error, len(res.Records))
	for i, o := range res.Records {
		errs[i] = o.Err
	}
	return errs, nil
}

// EncodeBatch writes a ledger entry.
func EncodeBatch(at time.Time, notes ...[]byte) []byte {
	return (&fsm.Batch{Time: at.UnixMilli(), Notes: notes}).Encode()
}

// TreeHead is the newest seal's.
func (n *Node) TreeHead() (size uint64, root [32]byte) {
	if v := n.heads.Newest(); v != nil {
		defer v.Release()
		return v.Size, v.Root
	}
	return 0, root
}

// Ledger returns the last index of the ledger and of what is committed.
func (n *Node) Ledger() (last, committed uint64) {
	last, _ = n.ledger.LastIndex()
	return last, n.raft.CommitIndex()
}

// EntryWithin is the index and term of an entry with records between two others
// of the same term, or 0.
func (n *Node) EntryWithin() (index, term uint64) {
	last, _ := n.ledger.LastIndex()
	var above uint64 // the term of the entry after
	for i := last; i > 0; i-- {
		e, err := n.ledger.Entry(i)
		if err != nil {
			panic(err)
		}
		if index > 0 && e.Term == term {
			return index, term
		}
		if index = 0; e.Type == raft.LogCommand && above == e.Term {
			index, term = i, e.Term
		}
		above = e.Term
	}
	return 0, 0
}

// AwaitLedgerWrite returns once any write of the ledger that was under way has
// ended: there is one at a time, and this is the next.
func (n *Node) AwaitLedgerWrite() error { return n.ledger.Set([]byte("test"), nil) }

// Entry is the index and term of an entry of the ledger; 0 is the last one.
func (n *Node) Entry(index uint64) (at, term uint64) {
	if index == 0 {
		index, _ = n.ledger.LastIndex()
	}
	e, err := n.ledger.Entry(index)
	if err != nil {
		panic(err)
	}
	return e.Index, e.Term
}

// Authority is all that the node holds of who may write what: members, their
// keys and roles, nodes, governors, rules, in one text.
func (n *Node) Authority() string {
	var b strings.Builder
	n.state.WithAuthority(func(a *verify.Authority) {
		for _, s := range a.Subjects() {
			fmt.Fprintf(&b, "%s %s\n", s, a.Encode(s))
		}
	})
	return b.String()
}

// LeadershipTo asks the leader that n is to hand over to another node.
func (n *Node) LeadershipTo(id string) error {
	r := n.raft.Raft()
	if r == nil {
		return api.ErrNoLeader
	}
	c, err := n.cluster.Node(id)
	if err != nil {
		return err
	}
	return r.LeadershipTransferToServer(raft.ServerID(id), raft.ServerAddress(c.Address)).Error()
}

// TakeGovernance shows the node a proof file of the governance history.
func (n *Node) TakeGovernance(data []byte) error { return n.registry.AcceptProof(data) }

// Consistency is the proof from a size to the newest seal.
func (n *Node) Consistency(from uint64) [][32]byte {
	v := n.heads.Newest()
	defer v.Release()
	if from == 0 || from > v.Size {
		return nil
	}
	hashes, err := v.Consistency(from)
	if err != nil {
		panic(err)
	}
	return hashes
}

// CosignBody is the body of add-checkpoint.
func CosignBody(old uint64, proof [][32]byte, checkpoint []byte) []byte {
	return peers.FormatCosignRequest(&peers.CosignRequest{Old: old, Proof: proof, Checkpoint: checkpoint})
}

// RootAt is the root of this node's tree at a size.
func (n *Node) RootAt(size uint64) ([32]byte, error) {
	v := n.heads.Newest()
	if v == nil {
		return [32]byte{}, api.ErrStopping
	}
	defer v.Release()
	return v.RootAt(size)
}

// Find looks a record up in the newest tree.
func (n *Node) Find(hash [32]byte) (index uint64, ok bool, err error) {
	v := n.heads.Newest()
	if v == nil {
		return 0, false, api.ErrStopping
	}
	defer v.Release()
	return v.Find(hash)
}

// SealTime is the log time of the newest seal.
func (n *Node) SealTime() (time.Time, error) {
	v := n.heads.Newest()
	if v == nil {
		return time.Time{}, api.ErrStopping
	}
	defer v.Release()
	return time.UnixMilli(v.Seal.Time), nil
}

// AskCosign makes the add-checkpoint call; proof is asked for the consistency
// proof from the size that the node says it cosigned last.
func AskCosign(ctx context.Context, c *client.Client, checkpoint []byte, proof func(old uint64) [][32]byte) ([]byte, error) {
	req := &peers.CosignRequest{Checkpoint: checkpoint}
	data, err := c.Do(ctx, "POST", "/add-checkpoint", nil, peers.FormatCosignRequest(req))
	var old client.ErrOldSize
	if errors.As(err, &old) {
		req.Old, req.Proof = old.Size, proof(old.Size)
		data, err = c.Do(ctx, "POST", "/add-checkpoint", nil, peers.FormatCosignRequest(req))
	}
	return data, err
}

// PushHead tells a node of a tree head.
func PushHead(ctx context.Context, c *client.Client, head []byte) error {
	_, err := c.Do(ctx, "POST", "/v1/heads", nil, head)
	return err
}

// ReadsWaiting counts the reads without a grant that are not written down yet.
func (n *Node) ReadsWaiting() int { return n.api.ReadsWaiting() }

// AccessHistory is what this node holds of who may read about a vehicle.
func (n *Node) AccessHistory(vin string) (records []*record.Record) {
	view := n.heads.Newest()
	defer view.Release()
	err := fsm.EachRecord(view, "access/"+vin, func(_ verify.Entry, r *record.Record) error {
		records = append(records, r)
		return nil
	})
	if err != nil {
		panic(err)
	}
	return records
}

// ForgeProof is a proof file of this node's own tree, whoever signed that.
func (n *Node) ForgeProof(subject string, sign func(size uint64, root [32]byte) []byte) ([]byte, error) {
	v := n.heads.Newest()
	if v == nil {
		return nil, api.ErrStopping
	}
	defer v.Release()
	f, err := api.ProofFile(v, []string{subject}, sign(v.Size, v.Root), nil, nil)
	if err != nil {
		return nil, err
	}
	return f.Bytes(), nil
}

// Kept counts what a node keeps in memory of heads that are not its own, and
// the lines of what it refused of others.
func (n *Node) Kept() (pending, foreign, refused int) {
	pending, foreign = n.exchange.Retained()
	return pending, foreign, len(n.peers.Rejections())
}

// StoreEntries puts entries into the raft.db of a node that is down, after its
// last one and of that one's term, as a program that knows more than this one
// would have.
func StoreEntries(dir string, data ...[]byte) error {
	s, err := store.Open(filepath.Join(dir, "raft.db"), store.Config{})
	if err != nil {
		return err
	}
	defer s.Close()
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	e, err := s.Entry(last)
	if err != nil {
		return err
	}
	for i, d := range data {
		if err := s.StoreLog(&raft.Log{Index: last + uint64(i) + 1, Term: e.Term, Type: raft.LogCommand, Data: d}); err != nil {
			return err
		}
	}
	return nil
}

// StreamBackup is what the node's own backups are made from.
func (n *Node) StreamBackup(take func(io.Reader) error) error { return n.streamBackup(take) }
