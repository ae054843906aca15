//go:build unix

package torture

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/rejoin"
)

// loseDisk destroys a node's data, makes the node rejoin, and kills it once more on the way. Other faults continue
// meanwhile, except those that destroy data or change the nodes: the quorum tolerates only one lost node. A loss is
// skipped while the previous one is in progress, because each copies the whole ledger. It is also skipped if an
// earlier fault has left the node with the only copy of a document, because documents survive one loss at a time.
func (w *world) loseDisk(ctx context.Context, e event) {
	if !w.losingDisk.TryLock() {
		w.logf("%v: does not apply now", e)
		return
	}
	defer w.losingDisk.Unlock()
	w.changingNodes.Lock()
	defer w.changingNodes.Unlock()
	w.restoring.Lock()
	defer w.restoring.Unlock()
	m := w.at(e.who[0])
	if !slices.Contains(w.ids(), m.id) || !w.await(ctx, "the stale nodes to catch up", w.noneSetBack) {
		return
	}
	if sole := w.awaitSecondCopies(ctx, m.id); sole > 0 {
		w.logf("%v: does not apply now, because the node has the only copy of %d documents", e, sole)
		return
	}
	w.logf("%v", e)
	w.count(e.kind)
	w.restart(m, func() error {
		err := os.RemoveAll(w.cluster.DataPath(m.id))
		if e.mark {
			for _, path := range append(w.markers(m.id), w.cluster.BegunPath(m.id)) {
				err = errors.Join(err, os.RemoveAll(path))
			}
		}
		w.documents.lose(m.id, time.Time{})
		_, rejoinErr := datadir.Rejoin(w.cluster, m.id)
		return errors.Join(err, rejoinErr)
	})
	pause(ctx, e.by)
	w.restart(m, func() error { return nil })
	w.await(ctx, m.id+" to rejoin", func(context.Context) error {
		marked, err := rejoin.Marked(w.cluster.DataPath(m.id))
		if marked {
			return errors.New("the marker is still there")
		}
		return err
	})
	w.logf("%s has rejoined; %d documents have only one copy", m.id, w.soleCopies(w.ids()...))
	w.logf("after the repairs, %d documents have only one copy", w.awaitSecondCopies(ctx, w.ids()...))
}

// restart kills a node if it is running, calls meanwhile, and starts the node again.
func (w *world) restart(m *machine, meanwhile func() error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run != nil {
		m.run.kill()
	}
	w.mustSucceed(meanwhile())
	w.mustSucceed(w.startLocked(m))
}

// noneSetBack fails unless every voter responds and has its data.
func (w *world) noneSetBack(ctx context.Context) error {
	founders := w.founders()
	for _, id := range founders[:len(founders)-1] {
		s, err := w.client(id).Status(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(s.NotReady, func(e client.ErrorBody) bool { return e.Code == "set_back" }) {
			return fmt.Errorf("%s has stale data", id)
		}
	}
	return nil
}
