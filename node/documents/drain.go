package documents

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

const (
	// drainLease is how long a node refuses new documents after the last call to Drain. If the removal is abandoned,
	// the lease expires and the node accepts documents again.
	drainLease = 2 * time.Minute

	// drainBatch is how many documents a peer is asked to verify per request.
	drainBatch = 16
)

var errDraining = fault.New("stopping", "", "the node is being removed and accepts no documents").
	WithHint("upload the document to another node")

// drainState tracks the transfer of a node's documents before its removal.
type drainState struct {
	requests chan struct{} // starts a pass

	mu    sync.Mutex
	until time.Time // end of the lease
	// transferred lists the documents that have enough verified copies on other nodes. It is valid until the lease
	// ends.
	transferred map[Name]bool
	pass        *drainPass // the running pass, or a finished one whose result has not been reported
}

// drainPass is one attempt to transfer all documents.
type drainPass struct {
	done chan struct{}
	err  error // result of the pass; read it only after the channel done is closed
}

func (s *drainState) active() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Before(s.until)
}

// renew extends the lease and returns the current pass, starting one if necessary.
func (s *drainState) renew() *drainPass {
	s.mu.Lock()
	defer s.mu.Unlock()
	// If the lease has expired, discard the earlier results, because the nodes that received the copies may have
	// been removed.
	if !time.Now().Before(s.until) {
		s.transferred, s.pass = map[Name]bool{}, nil
	}
	s.until = time.Now().Add(drainLease)
	if s.pass == nil {
		s.pass = &drainPass{done: make(chan struct{})}
		select {
		case s.requests <- struct{}{}:
		default:
		}
	}
	return s.pass
}

func (s *drainState) isTransferred(n Name) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.transferred[n] && time.Now().Before(s.until)
}

// Drain prepares the node for removal. The node stops accepting documents, and copies each readable document to the
// nodes of two remaining members. If only one member remains, one copy is enough. Drain returns nil once the transfer
// is complete. If ctx ends first, Run continues the transfer and a later call reports the result. All errors have the
// code documents_pending.
func (c *Copies) Drain(ctx context.Context) error {
	pass := c.drain.renew()
	finished := false
	select {
	case <-pass.done:
		finished = true
	case <-ctx.Done():
	}
	c.drain.mu.Lock()
	defer c.drain.mu.Unlock()
	progress := fault.New("documents_pending", "", fmt.Sprintf("%d transferred so far", len(c.drain.transferred)))
	if !finished {
		return progress
	}
	if c.drain.pass == pass {
		c.drain.pass = nil
	}
	if pass.err != nil {
		return progress.Because(pass.err)
	}
	return nil
}

// runDrain runs the passes that Drain requests.
func (c *Copies) runDrain(ctx context.Context) {
	var previous *drainPass
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.drain.requests:
		}
		c.drain.mu.Lock()
		pass := c.drain.pass
		c.drain.mu.Unlock()
		if pass != nil && pass != previous {
			pass.err, previous = c.transferAll(ctx), pass
			close(pass.done)
		}
	}
}

// transferAll transfers the remaining documents, stopping at the first failure.
func (c *Copies) transferAll(ctx context.Context) error {
	names, err := c.Names()
	if err != nil {
		return err
	}
	for batch := range slices.Chunk(slices.DeleteFunc(names, c.drain.isTransferred), drainBatch) {
		if !c.drain.active() {
			return errors.New("the removal was abandoned")
		}
		for i, holders := range c.ask(ctx, client.HeldRequest{Verify: true}, batch) {
			if err := c.transfer(ctx, batch[i], holders); err != nil {
				return err
			}
		}
	}
	return nil
}

// transfer replicates a document until this node's copy is no longer needed. The argument "holders" lists the peers
// that already have a verified copy.
func (c *Copies) transfer(ctx context.Context, n Name, holders []string) error {
	d, err := c.unlessErased(n)
	switch code := fault.Code(err); {
	case code == "document_erased", code == "no_record", code == "no_document":
		return nil
	case err != nil:
		return err
	}
	if _, err := c.replicate(ctx, d, holders); err != nil {
		if !c.Has(n) {
			return nil // an unreadable copy can never be transferred, so skip it but retain the file
		}
		return err
	}
	c.drain.mu.Lock()
	defer c.drain.mu.Unlock()
	c.drain.transferred[n] = true
	return nil
}

// EraseTransferred deletes the documents that Drain transferred. If no documents remain, it also deletes the store's
// directory.
func (c *Copies) EraseTransferred() error {
	names, err := c.Names()
	if err != nil {
		return err
	}
	total := len(names)
	names = slices.DeleteFunc(names, func(n Name) bool { return !c.drain.isTransferred(n) })
	if len(names) == total {
		return EraseAll(c.cfg.Dir)
	}
	for _, n := range names {
		err = errors.Join(err, c.Erase(n))
	}
	return err
}
