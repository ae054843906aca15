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
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Internal access for package node_test: fault injection, shorter intervals and inspection of stored data.

// Lies lists the faults that a test can inject into a node.
type Lies struct {
	ClockUnchecked bool
	Rounds         func() bool                               // enables cosigning rounds; nil means always
	Propose        func() error                              // runs before each proposal; an error fails the batch
	Status         func(*client.Status)                      // alters the status response
	Submit         func(notes [][]byte) *client.SubmitAnswer // fakes the leader's response, unless it returns nil
	MaxTree        int                                       // size limit of tree.db in bytes
	Lawless        bool                                      // accepts records that violate the case rules
	Transport      func(raft.Transport) raft.Transport
	LedgerEntry    func([]byte) []byte // alters ledger entries returned to peers
	Shameless      bool                // keeps running after a fork is detected
	Cosign         func([]certs.Sig) []certs.Sig
	Level          int64    // highest supported feature level
	Types          []string // additional supported record types
	Reach          func(*setback.Reach) error
}

// Lie injects faults into a node.
func (c *Config) Lie(l Lies) {
	c.hooks = &testHooks{program: fsm.Program{Level: l.Level, Types: l.Types, Lawless: l.Lawless}, clockUnchecked: l.ClockUnchecked, rounds: l.Rounds, maxTree: l.MaxTree, propose: l.Propose, submit: l.Submit, status: l.Status, transport: l.Transport, ledgerEntry: l.LedgerEntry,
		shameless: l.Shameless, cosign: l.Cosign, reach: l.Reach}
}

// Views counts the open views of the tree.
func (n *Node) Views() int { return n.tree.Views() }

// Unapplied returns the node's count of ledger bytes that are stored but not applied.
func (n *Node) Unapplied() int { return n.ledger.Unapplied() }

// ErrNoLeader is the error of a proposal after leadership was lost.
var ErrNoLeader error = api.ErrNoLeader

// SightEvery sets the interval between polls of peers.
func (c *Config) SightEvery(d time.Duration) { c.lookEvery = d }

// StuckAfter sets how long a leader may fail to commit before it stops.
func (c *Config) StuckAfter(d time.Duration) { c.stuckAfter = d }

// Disk replaces the measurement of free space and sets its interval.
func (c *Config) Disk(every time.Duration, measure func(path string) (free, size uint64, err error)) {
	c.diskCheckEvery, c.measure = every, measure
}

// Hang drives the disk watchdog with ticks, and calls fn at the start of each database call.
func (c *Config) Hang(ticks <-chan time.Time, fn func(file string)) { c.hangTicks, c.hang = ticks, fn }

// Wall replaces the wall clock.
func (c *Config) Wall(now func() time.Time) { c.wall = now }

// AnswerForRaft returns the election guard's response to a Raft message, if the guard intercepts it.
func (n *Node) AnswerForRaft(message any) (resp any, err error, ok bool) {
	return n.election.Intercept(message)
}

// Decided reports whether enough peers have responded for n to vote.
func (n *Node) Decided() bool { return n.election.Progress().Decided }

// Heard counts the peers that have reported their progress since n started.
func (n *Node) Heard() int { return n.election.Progress().Responses }

// MayStand reports whether n would stand for election.
func (n *Node) MayStand() bool { return n.election.MayCampaign() }

// AskedReaches counts the progress surveys that n has started.
func (n *Node) AskedReaches() uint64 { return n.election.Progress().Surveys }

// RateClock replaces the clock used for rate limits.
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

// Occupy reserves part of a caller's quota of records in flight, if available. Vacate releases it.
func (n *Node) Occupy(who string, records int) bool { return n.api.Places.Take(who, records) }
func (n *Node) Vacate(who string, records int)      { n.api.Places.Give(who, records) }

// Force proposes records without validation, as a dishonest leader would, and returns the outcome of each.
func (n *Node) Force(at time.Time, notes ...[]byte) ([]error, error) {
	return n.ProposeEntry(EncodeBatch(at, notes...))
}

// ProposeEntry is like Force for arbitrary bytes.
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
		return nil, fmt.Errorf("unexpected response %v", f.Response())
	}
	errs := make([]error, len(res.Records))
	for i, o := range res.Records {
		errs[i] = o.Err
	}
	return errs, nil
}

// EncodeBatch encodes a ledger entry.
func EncodeBatch(at time.Time, notes ...[]byte) []byte {
	return (&fsm.Batch{Time: at.UnixMilli(), Notes: notes}).Encode()
}

// TreeHead returns the size and root at the latest seal.
func (n *Node) TreeHead() (size uint64, root [32]byte) {
	if v := n.heads.Newest(); v != nil {
		defer v.Release()
		return v.Size, v.Root
	}
	return 0, root
}

// Ledger returns the ledger's last index and commit index.
func (n *Node) Ledger() (last, committed uint64) {
	last, _ = n.ledger.LastIndex()
	return last, n.raft.CommitIndex()
}

// EntryWithin finds an entry with records whose neighbours have the same term. It returns 0 if there is none.
func (n *Node) EntryWithin() (index, term uint64) {
	last, _ := n.ledger.LastIndex()
	var above uint64 // term of the following entry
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

// AwaitLedgerWrite waits for any ledger write in progress, by queuing another write behind it.
func (n *Node) AwaitLedgerWrite() error { return n.ledger.Set([]byte("test"), nil) }

// Entry returns the index and term of a ledger entry; index 0 selects the last.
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

// Authority encodes the node's members, keys, roles, nodes, governors and rules as text.
func (n *Node) Authority() string {
	var b strings.Builder
	n.state.WithAuthority(func(a *verify.Authority) {
		for _, s := range a.Subjects() {
			fmt.Fprintf(&b, "%s %s\n", s, a.Encode(s))
		}
	})
	return b.String()
}

// LeadershipTo transfers leadership from n to another node.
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

// TakeGovernance passes a proof file of the governance history to the node.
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

// AskCosign calls add-checkpoint. The callback supplies the consistency proof from the node's last cosigned size.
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

// PushHead sends a checkpoint to a node.
func PushHead(ctx context.Context, c *client.Client, head []byte) error {
	_, err := c.Do(ctx, "POST", "/v1/heads", nil, head)
	return err
}

// ReadsWaiting counts the reads without a grant that are not on the log yet.
func (n *Node) ReadsWaiting() int { return n.api.ReadsWaiting() }

// AccessHistory returns the access records of a vehicle.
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

// ForgeProof builds a proof file from the local tree, with a checkpoint supplied by sign.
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

// Kept counts the peers' checkpoints and the rejection summaries that the node holds in memory.
func (n *Node) Kept() (pending, foreign, refused int) {
	pending, foreign = n.exchange.Retained()
	return pending, foreign, len(n.peers.Rejections())
}

// StoreEntries appends entries to a stopped node's ledger in its last term, as a newer version might have done.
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

// StreamBackup exposes the stream used for automatic backups.
func (n *Node) StreamBackup(take func(io.Reader) error) error { return n.streamBackup(take) }

// WithoutSubmissionKey hides the submission key from a node, because the nodes of a test share one directory of keys.
func (c *Config) WithoutSubmissionKey() { c.submissionKey = c.Cluster.Path("no-such.key") }
