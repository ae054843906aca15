package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// recoveredFile marks a data directory from which a successor log was created.
const recoveredFile = "successor.json"

// RecoverOptions specifies the source and destination of a recovery.
type RecoverOptions struct {
	Cluster  *cluster.Cluster // the successor's cluster, with its signed genesis file
	ID       string           // the seed node named in the genesis
	From     string           // data directory of the stopped surviving node
	Now      time.Time
	Progress func(done, total uint64) // may be nil
	Keys     DocumentKeys             // keys needed to copy the surviving node's documents
}

// RecoverReport describes the initial state of a successor log.
type RecoverReport struct {
	Origin      string `json:"origin"`
	Predecessor string `json:"predecessor"`
	Size        uint64 `json:"size"` // number of leaves in the predecessor log
	Entries     uint64 `json:"ledger_entries"`
	Root        string `json:"root"` // root hash after the new genesis was appended

	Documents *DocumentReport `json:"documents,omitempty"` // nil if the survivor has no documents
}

// Recover creates the data directory for the seed node, which is the first node of a successor log. The new ledger
// starts with a Raft configuration in which only the seed votes. The surviving node's records follow, and then the
// new genesis. Replaying this ledger with full verification must produce the root that the governors signed. The
// survivor's documents and pending reads are carried over. The other nodes replicate from the seed.
//
// The only change to the survivor's directory is a marker file. The marker prevents anyone from running a node there
// or creating a second successor. Codes: not_seed, predecessor, recovered, data_in_use, dir_not_empty, disk_full,
// and ledger errors.
func Recover(ctx context.Context, opt RecoverOptions) (*RecoverReport, error) {
	if _, err := opt.Cluster.Node(opt.ID); err != nil {
		return nil, err
	}
	founding, err := cluster.ReadFounding(opt.Cluster.FoundingPath())
	if err != nil {
		return nil, err
	}
	p := verify.PredecessorOf(founding.Genesis)
	if p == nil {
		return nil, fault.New("predecessor", opt.Cluster.FoundingPath(), "the genesis names no predecessor log")
	}
	if seed := founding.Genesis.Body.Get("seed").Str; seed != opt.ID {
		return nil, fault.New("not_seed", "node "+opt.ID, "the signed genesis specifies that the log begins on node "+seed+" only").
			WithHint("start this node without data: milepost node run --node " + opt.ID + "; it replicates from the seed")
	}
	if err := RefuseRecovered(opt.From, founding.Origin); err != nil {
		return nil, err
	}
	s, err := stage(opt.Cluster.DataPath(opt.ID))
	if err != nil {
		return nil, err
	}
	defer s.drop()
	r := &recovery{opt: &opt, founding: founding, p: p, dir: s.tmp}
	rep, err := r.run(ctx)
	if err != nil {
		return nil, err
	}
	if rep.Documents, err = importDocuments(ctx, opt.Cluster, opt.ID, opt.From, s.tmp, opt.Keys); err != nil {
		return nil, err
	}
	if err := copyPendingReads(opt.From, s.tmp); err != nil {
		return nil, err
	}
	// The marker prevents a second successor. After a crash at this point, the same recovery can be repeated.
	if err := markRecovered(opt.From, founding.Origin, p); err != nil {
		return nil, err
	}
	return rep, s.place()
}

// copyPendingReads carries over the reads that the survivor served after it lost its quorum, so that the new log
// records them.
func copyPendingReads(from, to string) error {
	const name = "reads.json"
	data, err := os.ReadFile(filepath.Join(from, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fault.New("file", filepath.Join(from, name), "cannot read the pending reads").Because(err)
	}
	return store.WriteError(durable.WriteFile(filepath.Join(to, name), data, 0o600))
}

// recovery is one run of Recover.
type recovery struct {
	opt      *RecoverOptions
	founding *cluster.Founding
	p        *verify.Predecessor
	dir      string // staging directory
	ledger   *store.Store
	last     uint64 // last entry of the new ledger
	chunk    []*raft.Log
	bytes    int // total size of the entries in chunk, in bytes
}

func (r *recovery) run(ctx context.Context) (rep *RecoverReport, err error) {
	if err := r.begin(); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.ledger.Close()) }()
	if err := new(Survivor).open(r.opt.From, r.copy); err != nil {
		return nil, err
	}
	return r.replay(ctx)
}

// copy copies the ledger entries that produced the predecessor's leaves.
func (r *recovery) copy(from *store.Store, view *log.View) error {
	differs := func(what string) error {
		return fault.New("predecessor", r.opt.From, what).
			WithHint("use the data from which the genesis was drafted, or have the governors sign a new genesis")
	}
	if view.Seal.Origin != r.p.Origin || view.Size != r.p.Size || verify.Hex(view.Root) != r.p.Root {
		return differs(fmt.Sprintf("the directory has %s at size %d with root %s, but the genesis continues %s at size %d with root %s",
			view.Seal.Origin, view.Size, verify.Hex(view.Root), r.p.Origin, r.p.Size, r.p.Root))
	}
	end, _, _, err := view.Place(view.Size - 1)
	if err != nil {
		return err
	}
	for i := uint64(1); i <= end; i++ {
		e, err := from.Entry(i)
		if err != nil {
			return fmt.Errorf("ledger entry %d of the survivor: %w", i, err)
		}
		if e.Type != raft.LogCommand {
			continue // skip Raft's internal entries, which concern only the previous nodes
		}
		if err := r.store(e.Data); err != nil {
			return err
		}
	}
	return r.flush()
}

// store adds a batch to the new ledger.
func (r *recovery) store(data []byte) error {
	r.last++
	r.chunk, r.bytes = append(r.chunk, &raft.Log{Index: r.last, Term: 1, Type: raft.LogCommand, Data: data}), r.bytes+len(data)
	if r.bytes < recoverChunk {
		return nil
	}
	return r.flush()
}

func (r *recovery) flush() error {
	err := r.ledger.StoreLogs(r.chunk)
	r.chunk, r.bytes = nil, 0
	return err
}

// recoverChunk is the number of ledger bytes written per transaction.
const recoverChunk = 4 << 20

// begin bootstraps the new ledger.
func (r *recovery) begin() (err error) {
	if r.ledger, err = store.Open(filepath.Join(r.dir, LedgerFile), store.Config{}); err != nil {
		return err
	}
	var c raft.Configuration
	for _, g := range r.founding.Nodes() {
		id := g.Get("id").Str
		s := raft.Server{Suffrage: raft.Nonvoter, ID: raft.ServerID(id), Address: raft.ServerAddress(g.Get("address").Str)}
		if id == r.opt.ID {
			// Only the seed votes. Otherwise the empty nodes could elect a leader without the predecessor's leaves.
			s.Suffrage = raft.Voter
		}
		if n, err := r.opt.Cluster.Node(id); err == nil {
			s.Address = raft.ServerAddress(n.Address)
		}
		c.Servers = append(c.Servers, s)
	}
	cfg := raft.DefaultConfig()
	cfg.LocalID = raft.ServerID(r.opt.ID)
	_, transport := raft.NewInmemTransport("")
	none := store.Snapshots{Applied: func() (a store.Applied, err error) { return a, nil }}
	if err := raft.BootstrapCluster(cfg, r.ledger, r.ledger, none, transport, c); err != nil {
		return fmt.Errorf("bootstrap the ledger: %w", err)
	}
	r.last = 1
	return nil
}

// replay builds the tree from the new ledger, then appends and applies the genesis.
func (r *recovery) replay(ctx context.Context) (rep *RecoverReport, err error) {
	tree, err := log.Open(filepath.Join(r.dir, TreeFile), log.Config{Origin: r.founding.Origin, Ledger: fsm.LedgerNotes{Store: r.ledger}})
	if err != nil {
		return nil, store.WriteError(err)
	}
	defer func() {
		if cerr := tree.Close(); err == nil && cerr != nil {
			err = fmt.Errorf("close the new tree: %w", cerr)
		}
	}()
	st, err := fsm.Open(tree, r.founding.Origin)
	if err != nil {
		return nil, err
	}
	var refused error // the latest refusal
	st.Skipped = func(_ uint64, _ int, err error) { refused = err }
	end := r.last
	take := func(chunk []*raft.Log) error {
		if _, err := st.Take(chunk); err != nil {
			return err
		}
		if r.opt.Progress != nil {
			r.opt.Progress(chunk[len(chunk)-1].Index, end)
		}
		return ctx.Err()
	}
	if err := Replay(r.ledger, 1, end, take); err != nil {
		return nil, err
	}
	// Record in the ledger that these entries are committed.
	r.ledger.NoteApplied(end)
	for _, rec := range r.founding.Records {
		batch := &fsm.Batch{Time: r.opt.Now.UnixMilli(), Notes: [][]byte{rec.Note}}
		if err := errors.Join(r.store(batch.Encode()), r.flush()); err != nil {
			return nil, err
		}
		refused = nil
		if err := Replay(r.ledger, r.last, r.last, take); err != nil {
			return nil, err
		}
		if refused != nil || !st.Auth.Arrived() {
			return nil, fmt.Errorf("the genesis is not valid after the predecessor's records: %w", refused)
		}
	}
	h, err := heads.Open(r.dir)
	if err != nil {
		return nil, err
	}
	h.Close()
	view := tree.View()
	defer view.Release()
	return &RecoverReport{Origin: r.founding.Origin, Predecessor: r.p.Origin, Size: r.p.Size, Entries: r.last, Root: verify.Hex(view.Root)}, nil
}

// successorMarker is the content of recoveredFile.
type successorMarker struct {
	Successor string `json:"successor"`
	Size      uint64 `json:"size"`
}

func markRecovered(dir, origin string, p *verify.Predecessor) error {
	path := filepath.Join(dir, recoveredFile)
	if _, err := os.Stat(path); err == nil {
		return nil // an interrupted attempt at the same recovery has already written the marker
	}
	data, err := json.Marshal(successorMarker{origin, p.Size})
	if err == nil {
		err = durable.WriteFile(path, append(data, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("mark the survivor's directory: %w", store.WriteError(err))
	}
	return nil
}

// RefuseRecovered fails if a successor log has been created from this directory, unless that successor has the given
// origin.
func RefuseRecovered(dir, origin string) error {
	data, err := os.ReadFile(filepath.Join(dir, recoveredFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var m successorMarker
	if err == nil {
		err = json.Unmarshal(data, &m)
	}
	if err != nil {
		return fault.New("file", filepath.Join(dir, recoveredFile), "cannot read the recovery marker").Because(err)
	}
	if m.Successor == origin {
		return nil
	}
	return fault.New("recovered", dir, fmt.Sprintf("the log in this directory was recovered at size %d and continues as %s", m.Size, m.Successor)).
		WithHint("keep the directory as an archive; a node of the new log needs an empty directory and a new ID")
}
