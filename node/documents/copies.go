package documents

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// Peer is another node of the log.
type Peer struct {
	ID, Member string
	Up         bool // the peer responded to the latest status request, and was not rejoining
	Client     *client.Client
}

// Copies replicates a node's documents, so that each document is stored on the nodes of two different members.
type Copies struct {
	*Store
	ID    string                                           // this node's ID
	Nodes func() (member string, others []Peer)            // returns this node's member and its peers
	Find  func(Name) (d *Document, size uint64, err error) // returns a document and the current tree size
	Log   *slog.Logger

	// Settle is the delay between a peer going down or coming back and the next repair pass. The delay avoids
	// needless copying while a peer restarts. Zero selects the default.
	Settle time.Duration

	lost       chan Name     // documents that a peer has reported losing
	emptied    chan struct{} // signalled when a peer reports that it has lost documents that it cannot list
	unreported chan struct{} // signalled when this node has a loss to report
	drain      *drainState
	warnings   *atomic.Pointer[[]error] // result of the latest repair pass
}

// NewCopies initialises c, whose exported fields must be set.
func NewCopies(c Copies) *Copies {
	c.lost = make(chan Name, heldBatch)
	c.emptied = make(chan struct{}, 1)
	c.unreported = make(chan struct{}, 1)
	c.drain = &drainState{requests: make(chan struct{}, 1)}
	c.warnings = new(atomic.Pointer[[]error])
	return &c
}

const (
	wantedCopies  = 2 // each copy must be on a different member's node
	settle        = 20 * time.Second
	pollInterval  = time.Second
	reportTimeout = 3 * time.Second // time allowed for a peer to receive the report of a loss
	heldBatch     = 1000
	sendTimeout   = 2 * time.Minute
)

// HandIn stores an uploaded document and replicates it to another member's node. It returns the IDs of the nodes
// that have synced the document to disk. It fails with the code one_copy, or with an error from Store.Put.
func (c *Copies) HandIn(ctx context.Context, d *Document, key record.CommitmentKey, content io.Reader) (nodes []string, err error) {
	if c.Check(d) == nil && !c.drain.active() {
		return c.ensure(ctx, d)
	}
	if err := c.Receive(d, key, content); err != nil {
		return nil, err
	}
	return c.replicate(ctx, d, []string{c.ID})
}

// Receive stores a document as Put does, unless the node is about to be removed.
func (c *Copies) Receive(d *Document, key record.CommitmentKey, content io.Reader) error {
	if c.drain.active() {
		return errDraining
	}
	err := c.Put(d, key, content)
	// Refuse the document if Drain was called during the upload, because the transfer may have missed this copy.
	if err == nil && c.drain.active() {
		return errDraining
	}
	return err
}

// ensure replicates a local document unless another member's node has a verified copy.
func (c *Copies) ensure(ctx context.Context, d *Document) (nodes []string, err error) {
	holders := c.ask(ctx, client.HeldRequest{Verify: true}, []Name{d.Name})[0]
	return c.replicate(ctx, d, append([]string{c.ID}, holders...))
}

// coverage takes the IDs of the nodes that store a document. It returns the members that run those nodes, and
// reports whether there are enough members. Two members are required, unless a single member runs all nodes. This
// node is counted only if its ID is in the list.
func (c *Copies) coverage(holders []string) (members map[string]bool, enough bool) {
	own, peers := c.Nodes()
	members, available := map[string]bool{}, map[string]bool{}
	if slices.Contains(holders, c.ID) {
		members[own], available[own] = true, true
	}
	for _, p := range peers {
		available[p.Member] = true
		if slices.Contains(holders, p.ID) {
			members[p.Member] = true
		}
	}
	return members, len(members) > 0 && len(members) >= min(wantedCopies, len(available))
}

// replicate sends a local document to peers until enough nodes store it, and returns the IDs of those nodes.
func (c *Copies) replicate(ctx context.Context, d *Document, holders []string) ([]string, error) {
	_, peers := c.Nodes()
	members, enough := c.coverage(holders)
	var firstErr error
	for _, p := range ranked(d.Name, peers) {
		if enough || members[p.Member] {
			continue
		}
		if err := c.send(ctx, p, d); err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		holders = append(holders, p.ID)
		members, enough = c.coverage(holders)
	}
	if enough {
		return holders, nil
	}
	return holders, fault.New("one_copy", "", "no other member's node can store a second copy of the document at present").Because(firstErr).
		WithHint("upload the document again; an upload is complete once nodes of two members have stored it")
}

// ranked sorts peers by preference for storing a document. Reachable nodes come first, and among those the author's
// own nodes are preferred. Ties are broken by a hash, so that every node arrives at the same order.
func ranked(n Name, peers []Peer) []Peer {
	rank := func(p Peer) []byte {
		h := sha256.Sum256([]byte(n.Leaf + p.ID))
		return h[:]
	}
	first := func(yes bool) int {
		if yes {
			return 0
		}
		return 1
	}
	return slices.SortedFunc(slices.Values(peers), func(a, b Peer) int {
		return cmp.Or(first(a.Up)-first(b.Up), first(a.Member == n.Author)-first(b.Member == n.Author), bytes.Compare(rank(a), rank(b)))
	})
}

// send uploads a copy to a peer.
func (c *Copies) send(ctx context.Context, p Peer, d *Document) error {
	_, size, err := c.Find(d.Name)
	if err != nil {
		return err
	}
	f, err := c.Whole(ctx, d)
	if err != nil {
		return err
	}
	defer f.Close()
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	_, err = p.Client.PutDocument(ctx, d.Leaf, d.Sum, f.Key, f.Bytes, f, size)
	return err
}

// Where returns, for each document, the reachable peers that store it.
func (c *Copies) Where(ctx context.Context, names ...Name) [][]string {
	return c.ask(ctx, client.HeldRequest{}, names)
}

func (c *Copies) ask(ctx context.Context, q client.HeldRequest, names []Name) [][]string {
	for _, n := range names {
		q.Documents = append(q.Documents, client.HeldDocument{Author: n.Author, Record: n.Leaf, Digest: n.Sum})
	}
	type answer struct {
		id   string
		held []bool
	}
	_, peers := c.Nodes()
	answers := make(chan answer)
	for _, p := range peers {
		timeout := 10 * time.Second
		if !p.Up {
			// The peer was down at the last poll. Try it with a short timeout, because it may have come back.
			timeout = time.Second
		}
		go func() {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			a, err := p.Client.Held(ctx, &q)
			if err != nil {
				a = &client.HeldAnswer{Held: make([]bool, len(names))}
			}
			answers <- answer{p.ID, a.Held}
		}()
	}
	where := make([][]string, len(names))
	for range peers {
		a := <-answers
		for i, held := range a.held {
			if held {
				where[i] = append(where[i], a.id)
			}
		}
	}
	for _, nodes := range where {
		slices.Sort(nodes)
	}
	return where
}

// ReportLoss asks every peer for a repair pass, because this node has lost documents and cannot list them. It returns
// immediately. Run repeats the request until each peer has received it.
func (c *Copies) ReportLoss() { signal(c.unreported) }

// signal sends on a channel with a buffer of one, unless an earlier signal is still pending.
func signal(pending chan<- struct{}) {
	select {
	case pending <- struct{}{}:
	default:
	}
}

// Held reports to a peer which of the listed documents this node stores.
func (c *Copies) Held(q *client.HeldRequest) *client.HeldAnswer {
	out := &client.HeldAnswer{Held: make([]bool, len(q.Documents))}
	if q.Lost && len(q.Documents) == 0 {
		signal(c.emptied)
	}
	for i, h := range q.Documents {
		n := Name{Author: h.Author, Leaf: h.Record, Sum: h.Digest}
		if !n.valid() || !c.Has(n) {
			continue
		}
		if q.Lost || q.Verify {
			if d, _, err := c.Find(n); err != nil || c.Check(d) != nil || q.Verify && c.drain.active() {
				continue
			}
		}
		out.Held[i] = true
		if q.Lost {
			select {
			case c.lost <- n:
			default: // the queue is full; the next repair pass finds the missing copy
			}
		}
	}
	return out
}

// Whole opens and verifies a local document. If the copy is corrupt, it asks the peers to replace it.
func (c *Copies) Whole(ctx context.Context, d *Document) (*File, error) {
	f, err := c.Open(d)
	if fault.Code(err) != "document_damaged" {
		return f, err
	}
	c.Log.Error("document is corrupt", "record", d.Leaf, "document", d.Sum, "member", d.Author)
	// Leave a copy in place if its key cannot be unwrapped. It becomes readable again if the node's key is restored.
	if c.Has(d.Name) {
		if serr := c.SetAside(d.Name); serr != nil {
			return nil, errors.Join(err, serr)
		}
	}
	if len(c.ask(ctx, client.HeldRequest{Lost: true}, []Name{d.Name})[0]) == 0 {
		c.Log.Error("no reachable node has an intact copy of a corrupt document", "record", d.Leaf, "document", d.Sum, "member", d.Author)
	}
	return nil, err
}
