package documents

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// Peer is another node of the log.
type Peer struct {
	ID, Member string
	Up         bool // it answered a moment ago
	Client     *client.Client
}

// Copies is the part of one node in keeping each document at nodes of two members.
type Copies struct {
	*Store
	ID    string                                           // of this node
	Nodes func() (member string, others []Peer)            // who runs this node, and all others
	Find  func(Name) (d *Document, size uint64, err error) // what the log says of a document, at a tree size
	Log   *slog.Logger

	// Settle is how long another node must be away, or back, before copies are
	// counted again; 0 for usual. A restart is no loss.
	Settle time.Duration

	lost chan Name // of other nodes' copies
}

// NewCopies completes c, of which all fields are set but those of no name.
func NewCopies(c Copies) *Copies {
	c.lost = make(chan Name, askedAtOnce)
	return &c
}

const (
	settle       = 20 * time.Second
	lookEvery    = time.Second
	askedAtOnce  = 1000
	sendPatience = 2 * time.Minute
)

// HandIn keeps a document here and has a node of another member keep it too. It
// returns the nodes that have synced it. Codes are those of Store.Put, and one_copy.
func (c *Copies) HandIn(ctx context.Context, d *Document, key record.CommitmentKey, content io.Reader) (nodes []string, err error) {
	if c.Has(d.Name) {
		return c.ensure(ctx, d)
	}
	if err := c.Put(d, key, content); err != nil {
		return nil, err
	}
	return c.spread(ctx, d, nil)
}

// ensure has a document of this node's kept at nodes of two members.
func (c *Copies) ensure(ctx context.Context, d *Document) (nodes []string, err error) {
	return c.spread(ctx, d, c.Where(ctx, d.Name)[0])
}

// spread sends a document of this node's to others until nodes of two members have
// it. Those in have do already.
func (c *Copies) spread(ctx context.Context, d *Document, have []string) (nodes []string, err error) {
	own, peers := c.Nodes()
	nodes, members, others := []string{c.ID}, map[string]bool{own: true}, false
	for _, p := range peers {
		others = others || p.Member != own
		if slices.Contains(have, p.ID) {
			nodes, members[p.Member] = append(nodes, p.ID), true
		}
	}
	for _, p := range ranked(d.Name, peers) {
		if len(members) > 1 || members[p.Member] {
			continue
		}
		sent := c.send(ctx, p, d)
		if sent == nil {
			nodes, members[p.Member] = append(nodes, p.ID), true
		}
		err = cmp.Or(err, sent)
	}
	if len(members) > 1 || !others {
		return nodes, nil
	}
	return nodes, fault.New("one_copy", "", "the document is at one node only, and no node of another member takes it now").Because(err).
		WithHint("send it again: it is handed in once nodes of two members have it")
}

// ranked puts nodes into the order in which they are to keep a document: who
// answers first, then the author's own, then as chance has it, alike on all nodes.
func ranked(n Name, peers []Peer) []Peer {
	chance := func(p Peer) []byte {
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
		return cmp.Or(first(a.Up)-first(b.Up), first(a.Member == n.Author)-first(b.Member == n.Author), bytes.Compare(chance(a), chance(b)))
	})
}

// send gives another node a copy.
func (c *Copies) send(ctx context.Context, p Peer, d *Document) error {
	_, size, err := c.Find(d.Name)
	if err != nil {
		return err
	}
	f, err := c.Open(d)
	if err != nil {
		return err
	}
	defer f.Close()
	ctx, cancel := context.WithTimeout(ctx, sendPatience)
	defer cancel()
	_, err = p.Client.PutDocument(ctx, d.Leaf, d.Sum, f.Key, f.Bytes, f, size)
	return err
}

// Where lists, of each document, the other nodes that answer and have it.
func (c *Copies) Where(ctx context.Context, names ...Name) [][]string {
	return c.ask(ctx, false, names)
}

func (c *Copies) ask(ctx context.Context, lost bool, names []Name) [][]string {
	q := &client.HeldRequest{Lost: lost}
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
		patience := 10 * time.Second
		if !p.Up {
			patience = time.Second // it may be back
		}
		go func() {
			ctx, cancel := context.WithTimeout(ctx, patience)
			defer cancel()
			a, err := p.Client.Held(ctx, q)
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

// Held answers another node's question.
func (c *Copies) Held(q *client.HeldRequest) *client.HeldAnswer {
	out := &client.HeldAnswer{Held: make([]bool, len(q.Documents))}
	for i, h := range q.Documents {
		n := Name{Author: h.Author, Leaf: h.Record, Sum: h.Digest}
		if !n.valid() || !c.Has(n) {
			continue
		}
		out.Held[i] = true
		if q.Lost {
			d, _, err := c.Find(n)
			if out.Held[i] = err == nil && c.Check(d) == nil; out.Held[i] {
				select {
				case c.lost <- n:
				default: // the next count finds it
				}
			}
		}
	}
	return out
}

// Whole opens a document of this node's. One that turns out to be damaged is told
// to the other nodes, so that there are two copies again.
func (c *Copies) Whole(ctx context.Context, d *Document) (*File, error) {
	f, err := c.Open(d)
	if fault.Code(err) != "document_damaged" {
		return f, err
	}
	c.Log.Error("a document is damaged", "record", d.Leaf, "document", d.Sum, "member", d.Author)
	if serr := c.SetAside(d.Name); serr != nil {
		return nil, errors.Join(err, serr)
	}
	if len(c.ask(ctx, true, []Name{d.Name})[0]) == 0 {
		c.Log.Error("no node that answers has a whole copy of a damaged document", "record", d.Leaf, "document", d.Sum, "member", d.Author)
	}
	return nil, err
}

// Run counts the copies whenever another node is away or back, and reads each
// document of this node once in a time, pace, until ctx ends; 0 is not at all.
func (c *Copies) Run(ctx context.Context, pace time.Duration) {
	if c.cfg.NoKey != nil {
		return // it can read none
	}
	var scrub sync.WaitGroup
	defer scrub.Wait()
	if pace > 0 {
		scrub.Go(func() { c.scrub(ctx, pace) })
	}
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	var up []string
	due := time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case n := <-c.lost:
			if d, _, err := c.Find(n); err == nil {
				c.ensure(ctx, d)
			}
			continue
		case <-tick.C:
		}
		_, peers := c.Nodes()
		var now []string
		for _, p := range peers {
			if p.Up {
				now = append(now, p.ID)
			}
		}
		slices.Sort(now)
		if !slices.Equal(now, up) {
			up, due = now, time.Now().Add(cmp.Or(c.Settle, settle))
		}
		if time.Now().After(due) {
			due = time.Now().Add(time.Minute) // again soon, where a copy is missing
			if c.count(ctx) {
				due = due.Add(time.Hour)
			}
		}
	}
}

// count makes a second copy of each document that only this node has. It reports
// whether all have two.
func (c *Copies) count(ctx context.Context) bool {
	names, err := c.Names()
	if err != nil {
		c.Log.Error("the documents can't be listed", "err", err)
		return false
	}
	single := 0
	for some := range slices.Chunk(names, askedAtOnce) {
		for i, have := range c.Where(ctx, some...) {
			if ctx.Err() != nil {
				return false
			}
			d, err := c.unlessErased(some[i])
			if err == nil {
				_, err = c.spread(ctx, d, have)
			}
			if fault.Code(err) == "one_copy" {
				single++
			}
		}
	}
	if single > 0 {
		c.Log.Warn("documents are at one node only", "documents", single)
	}
	return single == 0
}

// unlessErased looks a document of this node's up, and deletes it if it is erased.
func (c *Copies) unlessErased(n Name) (*Document, error) {
	d, _, err := c.Find(n)
	if fault.Code(err) == "document_erased" {
		if err := c.Erase(n); err != nil {
			c.Log.Warn("an erased document is not deleted yet, or that can't be confirmed", "err", err)
		}
	}
	return d, err
}

// scrub reads all documents, over and over.
func (c *Copies) scrub(ctx context.Context, pace time.Duration) {
	for {
		names, err := c.Names()
		if err != nil {
			c.Log.Error("the documents can't be listed", "err", err)
		}
		timer := time.NewTicker(max(pace/time.Duration(len(names)+1), time.Millisecond))
		for _, n := range append(names, Name{}) {
			if d, err := c.unlessErased(n); err == nil && n.Leaf != "" {
				if f, err := c.Whole(ctx, d); err == nil {
					f.Close()
				} else if !errors.Is(err, fs.ErrNotExist) && fault.Code(err) != "document_damaged" {
					c.Log.Error("a document can't be read", "record", d.Leaf, "document", d.Sum, "err", err)
				}
			}
			select {
			case <-ctx.Done():
				timer.Stop()
				return
			case <-timer.C:
			}
		}
		timer.Stop()
	}
}
