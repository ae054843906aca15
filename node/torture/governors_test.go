//go:build unix

package torture

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// governors add and remove nodes, one after the other.
type governors struct {
	stopped  atomic.Bool
	c        *clients
	prev     string // leaf hash of the latest governance record
	names    []string
	keys     []certs.Signer
	nodes    map[string]jcs.Value
	requests chan event
	done     chan struct{}

	changes int
}

func (c *clients) governors() *governors {
	f, err := cluster.ReadFounding(c.w.cluster.FoundingPath())
	c.w.must(err)
	g := &governors{c: c, prev: hex.EncodeToString(f.Genesis.Hash[:]), nodes: map[string]jcs.Value{}, requests: make(chan event, 1000), done: make(chan struct{})}
	for _, n := range f.Genesis.Body.Get("nodes").List {
		g.nodes[n.Get("id").Str] = n
	}
	g.names = slices.Sorted(slices.Values(c.w.cluster.Governs.Names[:c.w.cluster.Governs.Threshold]))
	for _, name := range g.names {
		k, err := keyfile.ReadKeyFile(c.w.cluster.KeyPath(name, keyfile.UseGovernor), nil)
		c.w.must(err)
		s, err := k.Signer()
		c.w.must(err)
		g.keys = append(g.keys, s)
	}
	go func() {
		defer close(g.done)
		for e := range g.requests {
			if g.stopped.Load() {
				return
			}
			if err := g.change(e); err != nil {
				c.w.seen.addViolation("governance: " + err.Error() + " (" + fault.Code(err) + ")")
				return
			}
			c.w.count(e.kind)
		}
	}()
	return g
}

// stop cancels the changes that have not started and returns their number. Each new node replays the whole ledger, so
// a long run schedules changes faster than they can complete. The change in progress must still finish.
func (g *governors) stop() int {
	waiting := len(g.requests)
	g.stopped.Store(true)
	close(g.requests)
	return waiting
}

func (g *governors) change(e event) error {
	g.c.w.changingNodes.Lock()
	defer g.c.w.changingNodes.Unlock()
	switch e.kind {
	case added:
		return g.add(e.who[0])
	case replaced:
		// Remove the failed node first. Otherwise the quorum would depend on it until its replacement had caught up.
		m := g.c.w.at(e.who[0])
		m.mu.Lock()
		if m.run != nil {
			m.run.kill()
		}
		m.run, m.gone = nil, true
		g.c.w.mustSucceed(os.RemoveAll(filepath.Join(g.c.w.cluster.DataPath(m.id), "documents")))
		g.c.w.documents.lose(m.id, time.Time{})
		m.mu.Unlock()
		if err := g.remove(e.who[0], "damaged"); err != nil {
			return err
		}
		return g.add(e.who[1])
	default:
		return g.remove(e.who[0], "left")
	}
}

func (g *governors) add(id string) error {
	w := g.c.w
	address, err := embed.FreeAddress()
	if err != nil {
		return err
	}
	q := &cluster.Request{Kind: cluster.AskNode, Name: id, Origin: w.origin, Details: jcs.Make(
		jcs.Field{Name: "address", Value: jcs.Text(address)}, jcs.Field{Name: "member", Value: jcs.Text(dealer)})}
	for _, use := range []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS} {
		k, _, err := cluster.KeyAt(w.cluster.KeyPath("node/"+id, use), use, cluster.RequestKeyName(q.Kind, q.Origin, id, use), nil)
		if err != nil {
			return err
		}
		if err := q.Add(k, "", jcs.Value{}); err != nil {
			return err
		}
	}
	body := q.Body()
	g.nodes[id] = body
	if err := g.decide("node.added/1", body); err != nil {
		return err
	}
	w.register(cluster.NodeConfig{ID: id, Member: dealer, Address: address})
	return w.start(id)
}

func (g *governors) remove(id, reason string) error {
	delete(g.nodes, id)
	if err := g.decide("node.removed/1", jcs.Make(jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "reason", Value: jcs.Text(reason)})); err != nil {
		return err
	}
	// A partitioned or lagging node may never learn of its removal, because its peers stop contacting it. It waits
	// harmlessly for a leader.
	m := g.c.w.at(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leaves = true
	return nil
}

// decide signs a governance record and retries it until it is acknowledged, which requires both the old and new
// quorums.
func (g *governors) decide(typ string, body jcs.Value) error {
	var logs, cosigners []string
	for _, n := range g.nodes {
		logs, cosigners = append(logs, n.Get("log_key").Str), append(cosigners, n.Get("cosigner_key").Str)
	}
	slices.Sort(logs)
	slices.Sort(cosigners)
	g.changes++ // each policy text must be unique, even for the same nodes
	text := fmt.Sprintf("# change %d\n", g.changes) + verify.NewPolicy(logs, cosigners...)
	policy := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	id, err := record.NewUUIDv7(time.Now(), rand.Reader)
	if err != nil {
		return err
	}
	at := record.FormatUTC(time.Now().Add(-2 * longest))
	text, err = record.Draft{
		Author: g.names[0], Origin: g.c.w.origin, ID: id, Type: typ, Subjects: []string{record.Governance},
		Captured: at, EventTime: at, Precision: "second", Body: body.With("policy", jcs.Texts(policy)).With("prev", jcs.Text(g.prev)),
	}.Text()
	if err != nil {
		return err
	}
	note, err := record.Sign(text, g.keys...)
	if err != nil {
		return err
	}
	r, err := record.Open(note)
	if err != nil {
		return err
	}
	g.prev = hex.EncodeToString(r.Hash[:])
	for {
		ids := g.c.w.ids()
		for _, id := range ids {
			ctx, cancel := context.WithTimeout(g.c.retryCtx, 3*time.Second)
			ans, err := g.c.w.client(id).Submit(ctx, note)
			cancel()
			switch {
			case err == nil && g.c.recordAcks(id, [][]byte{note}, ans):
				return nil
			case err != nil && definite(err):
				return err
			case err != nil:
				g.c.countError(err)
			}
			pause(g.c.retryCtx, 100*time.Millisecond)
		}
		if err := g.c.retryCtx.Err(); err != nil {
			return err
		}
	}
}

// definite reports whether err is a permanent rejection of the record.
func definite(err error) bool {
	code := fault.Code(err)
	return strings.HasPrefix(code, "policy_") || code == "prev" || code == "pop" || code == "threshold"
}
