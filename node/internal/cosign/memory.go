package cosign

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/verify"
)

// rememberEvery is the interval between updates of the cosignature marker while the tree grows.
const rememberEvery = time.Second

// MarkerPath returns the path of the file that holds the latest checkpoint that a node cosigned. The file is stored
// with the keys, so that it survives the loss of the data disk.
func MarkerPath(c *cluster.Cluster, id string) string { return c.Path("keys", "node_"+id+".cosigned") }

// memory is the state of the cosignature marker.
type memory struct {
	mu    sync.Mutex
	owed  *verify.Checkpoint // the marker's checkpoint at startup, until the tree is known to contain it
	saved uint64             // size of the marker's checkpoint
}

// LoadMarker reads the cosignature marker. An unreadable marker is only logged, as the node can run without it.
func (w *Witness) LoadMarker() {
	text, err := files.Read(w.cfg.MarkerPath, verify.MaxCheckpoint)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	var c *verify.Checkpoint
	if err == nil {
		c, err = verify.ParseCheckpointText(string(text))
	}
	if err != nil {
		w.cfg.Log.Warn("cannot read progress marker", "err", fmt.Errorf("%s: %w", w.cfg.MarkerPath, err))
		return
	}
	if c.Origin == w.cfg.Origin {
		w.memory.owed, w.memory.saved = c, c.Size
	}
}

// Forgotten returns an error with code set_back while the local tree lacks a checkpoint that this node cosigned before
// it lost data. Any cosignature could then contradict that checkpoint.
func (w *Witness) Forgotten() error {
	w.memory.mu.Lock()
	defer w.memory.mu.Unlock()
	owed := w.memory.owed
	if owed == nil {
		return nil
	}
	const contradicted = "the other nodes have dropped records that this node cosigned, so one may be dishonest: " +
		"see docs/guides/operator/operations.md, A lost disk"
	view := w.cfg.Heads.Newest()
	if view != nil {
		defer view.Release()
	}
	if view == nil || view.Size < owed.Size {
		return fault.New("set_back", "",
			fmt.Sprintf("this node cosigns again once its tree has reached size %d, which it cosigned earlier", owed.Size)).
			WithHint("the node catches up automatically; if it does not, " + contradicted)
	}
	root, err := view.RootAt(owed.Size)
	if err != nil {
		return err
	}
	if root != owed.Root {
		return fault.New("set_back", "",
			fmt.Sprintf("this node does not cosign: it cosigned another root for size %d earlier", owed.Size)).
			WithHint(contradicted)
	}
	w.memory.owed = nil
	return nil
}

// Remember updates the cosignature marker until ctx ends, and once more afterwards.
func (w *Witness) Remember(ctx context.Context) {
	for running := true; running; {
		running = lifecycle.Tick(ctx, rememberEvery)
		if c := w.memorable(); c != nil && c.Size > w.memory.saved && w.Forgotten() == nil {
			w.memory.saved = c.Size
			if err := durable.WriteFile(w.cfg.MarkerPath, []byte(c.Text()), 0o600); err != nil {
				w.cfg.Log.Warn("cannot save progress marker", "err", err)
			}
		}
	}
}

// memorable returns the checkpoint for the marker, or nil. The only voter of a cluster commits entries that no peer
// has received yet, and could never get those back. It collects all cosignatures itself, so it remembers the
// published checkpoint instead.
func (w *Witness) memorable() *verify.Checkpoint {
	voters := 0
	for _, s := range w.cfg.Raft.Servers() {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	if own := w.ownHead.Load(); own != nil && (voters > 1 || !own.ownRound) {
		return &own.Checkpoint
	}
	h := w.cfg.Heads.Current()
	if h == nil {
		return nil
	}
	defer h.View.Release()
	return &verify.Checkpoint{Origin: w.cfg.Origin, Size: h.Size, Root: h.View.Root}
}
