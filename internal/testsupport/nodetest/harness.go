package nodetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

// Warns reports whether a node's status includes a warning.
func (c *Harness) Warns(id, code string) bool {
	return slices.ContainsFunc(c.Nodes[id].Status().Warnings, func(w client.ErrorBody) bool { return w.Code == code })
}

// RawRequest sends an arbitrary request and returns the unprocessed response.
func RawRequest(c *client.Client, req *http.Request) (*http.Response, error) {
	req.URL.Scheme, req.URL.Host = "https", c.Address
	return c.Http.Do(req)
}

// Timeout limits the wait for a condition. It expires only in a failing test.
const Timeout = 90 * time.Second

const (
	Dealer      = "dealer.example/lyon"
	OtherDealer = "dealer.example/turin"
	Auditor     = "insurer.example/mutual"
)

// Harness is the example cluster under test. The nodes lyon, turin and leeds are voters, and the node mutual only
// cosigns.
type Harness struct {
	*embed.Cluster
	T            testing.TB
	Origin       string
	DealerSigner certs.Signer // the record key of Dealer
	Logs         sync.Map     // maps each node ID to its *LogBuffer

	Mu      sync.Mutex
	Clients map[string]*client.Client
}

// Start bootstraps a cluster and starts all its nodes. change, if not nil, adjusts each node's configuration.
func Start(t testing.TB, change func(id string, c *node.Config)) *Harness {
	t.Helper()
	c := New(t, change)
	c.StartAll()
	return c
}

// StartAll starts every node and waits until the cluster is ready.
func (c *Harness) StartAll() {
	c.T.Helper()
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
}

func New(t testing.TB, change func(id string, c *node.Config)) *Harness {
	t.Helper()
	return NewWith(t, embed.Config{}, change)
}

func NewWith(t testing.TB, cfg embed.Config, change func(id string, c *node.Config)) *Harness {
	t.Helper()
	c := &Harness{T: t, Clients: map[string]*client.Client{}}
	var err error
	cfg.Dir = t.TempDir()
	cfg.Each = func(id string, cfg *node.Config) {
		book, _ := c.Logs.LoadOrStore(id, &LogBuffer{})
		cfg.Log = slog.New(slog.NewTextHandler(book.(*LogBuffer), nil))
		cfg.ReadLogInterval = time.Hour // most tests do not expect reads to grow the log
		if change != nil {
			change(id, cfg)
		}
	}
	c.Cluster, err = embed.New(cfg)
	Must(t, err)
	t.Cleanup(func() {
		for id, n := range c.Nodes {
			if err := n.Err(); err != nil && t.Failed() {
				t.Logf("node %s had stopped: %v", id, err)
			}
		}
		c.Stop()
		if t.Failed() && os.Getenv("MILEPOST_TEST_LOG") != "" {
			c.Logs.Range(func(id, book any) bool { t.Logf("log of %s:\n%s", id, book.(*LogBuffer)); return true })
		}
	})
	f, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	Must(t, err)
	c.Origin = f.Origin
	c.DealerSigner, err = c.Signer(Dealer)
	Must(t, err)
	return c
}

func (c *Harness) StartNode(id string) {
	c.T.Helper()
	Must(c.T, c.Run(id))
}

// Subtest is one of several tests that run in sequence on a shared cluster.
type Subtest struct {
	Name string
	Run  func(*testing.T, *Harness)
}

func (c *Harness) RunSubtests(t *testing.T, scenes ...Subtest) {
	for _, s := range scenes {
		t.Run(s.Name, func(t *testing.T) {
			defer func(t testing.TB) { c.T = t }(c.T)
			c.T = t
			s.Run(t, c)
		})
	}
}

// WaitReady waits until every running node has a cosigned checkpoint and knows all initial members.
func (c *Harness) WaitReady() {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	Must(c.T, c.Ready(ctx))
	for _, id := range c.IDs() {
		c.Eventually("the bootstrap records at "+id, c.Nodes[id].Founded)
	}
}

// WaitLeader waits until the running nodes agree on a leader.
func (c *Harness) WaitLeader() (id string) {
	c.T.Helper()
	c.Eventually("all nodes to agree on a leader", func() bool {
		id = c.Leader()
		for _, n := range c.Nodes {
			if id == "" || n.Status().Leader != id {
				return false
			}
		}
		return id != ""
	})
	return id
}

// Followers lists the running nodes other than the leader, with the non-voter last.
func (c *Harness) Followers() []string {
	c.T.Helper()
	leader, ids := c.WaitLeader(), []string{}
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		if id != leader && c.Nodes[id] != nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// As returns a client for a node. The client authenticates as the given member, or is anonymous if member is empty.
func (c *Harness) As(id, member string) *client.Client {
	c.T.Helper()
	c.Mu.Lock()
	defer c.Mu.Unlock()
	key := id + " " + member
	if c.Clients[key] == nil {
		var identity *certs.TLSIdentity
		if member != "" {
			var err error
			identity, err = c.Key(member, keyfile.UseTLS).TLS()
			Must(c.T, err)
		}
		c.Clients[key] = c.ClientAs(id, identity)
	}
	return c.Clients[key]
}

// ClientAs returns a client for a node. The client uses the given TLS identity, which may be nil.
func (c *Harness) ClientAs(id string, identity *certs.TLSIdentity) *client.Client {
	c.T.Helper()
	entry, err := c.Cluster.Cluster.Node(id)
	Must(c.T, err)
	pin, err := c.Key("node/"+id, keyfile.UseTLS).Public()
	Must(c.T, err)
	cl := client.NewClient(entry.Address, pin, identity, nil)
	c.T.Cleanup(cl.Close)
	return cl
}

// Ack submits records as Dealer, retrying until all are acknowledged.
func (c *Harness) Ack(id string, notes ...[]byte) *client.SubmitAnswer {
	c.T.Helper()
	return c.AckAs(id, Dealer, notes...)
}

// AckAs is like Ack, but submits as the given member.
func (c *Harness) AckAs(id, member string, notes ...[]byte) *client.SubmitAnswer {
	c.T.Helper()
	var ans *client.SubmitAnswer
	err := Retry(func() (err error) {
		ans, err = c.As(id, member).Submit(context.Background(), notes...)
		return err
	})
	if err != nil {
		c.T.Fatalf("submit at %s: %v (%s)", id, err, fault.Code(err))
	}
	for i, r := range ans.Records {
		if r.Status != "accepted" && r.Status != "present" {
			c.T.Fatalf("record %d: %+v", i, r.Error)
		}
	}
	return ans
}

// Proof fetches a proof file. It retries, because logging the use of a grant needs a leader.
func (c *Harness) Proof(client *client.Client, subject string, with ...string) (data []byte, err error) {
	err = Retry(func() (err error) {
		data, err = client.Proof(context.Background(), subject, with...)
		return err
	})
	return data, err
}

// WaitAgreed waits until the given nodes, or all running nodes, have the same tree and have published the same
// checkpoint. A node serves reads from its published checkpoint, so each then returns every acknowledged record.
func (c *Harness) WaitAgreed(ids ...string) (size uint64, root [32]byte) {
	c.T.Helper()
	if len(ids) == 0 {
		ids = c.IDs()
	}
	c.Eventually("identical trees and checkpoints at "+strings.Join(ids, ", "), func() bool {
		size, root = c.treeHead(ids[0])
		published := c.Nodes[ids[0]].Status().Published
		for _, id := range ids {
			if s, r := c.treeHead(id); s != size || r != root || c.Nodes[id].Status().Published != published {
				return false
			}
		}
		return true
	})
	return size, root
}

// WaitStopped waits until a node stops of its own accord, and returns the reason.
func (c *Harness) WaitStopped(id string) error {
	c.T.Helper()
	n := c.Nodes[id]
	select {
	case <-n.Done():
	case <-time.After(Timeout):
		c.T.Fatalf("node %s did not stop", id)
	}
	err := n.Err()
	n.Stop(context.Background()) // waits for the shutdown to finish
	delete(c.Nodes, id)
	return err
}

func (c *Harness) TrustPolicy() *verify.Policy {
	c.T.Helper()
	p, err := c.Policy()
	Must(c.T, err)
	return p
}

// Key reads one of the cluster's private keys.
func (c *Harness) Key(holder, use string) *keyfile.Key {
	c.T.Helper()
	k, err := keyfile.ReadKeyFile(c.Cluster.Cluster.KeyPath(holder, use), nil)
	Must(c.T, err)
	return k
}

func (c *Harness) Logged(id, words string) bool {
	book, ok := c.Logs.Load(id)
	return ok && strings.Contains(book.(*LogBuffer).String(), words)
}

// LogBuffer collects a node's diagnostic log.
type LogBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *LogBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *LogBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// treeHead returns the size and root of a node's tree.
func (c *Harness) treeHead(id string) (size uint64, root [32]byte) {
	status := c.Nodes[id].Status()
	_, err := hex.Decode(root[:], []byte(status.Root))
	Must(c.T, err)
	return status.TreeSize, root
}

// NodeClient returns a client that uses one node's TLS key to call another, as a dishonest node could.
func (c *Harness) NodeClient(from, to string) *client.Client {
	c.T.Helper()
	return c.As(to, "node/"+from)
}

func (c *Harness) ClientFor(at, as string) *client.Client {
	c.T.Helper()
	switch as {
	case "node":
		from := "mutual"
		if at == from {
			from = "leeds"
		}
		return c.NodeClient(from, at)
	case "stranger":
		c.Mu.Lock()
		defer c.Mu.Unlock()
		if c.Clients[at+" stranger"] == nil {
			k, err := keyfile.NewKey(keyfile.UseTLS, "stranger.example", rand.Reader)
			Must(c.T, err)
			id, err := k.TLS()
			Must(c.T, err)
			c.Clients[at+" stranger"] = c.ClientAs(at, id)
		}
		return c.Clients[at+" stranger"]
	}
	return c.As(at, as)
}

// ClusterText extends the example cluster, which has four nodes and three voters. The additional voters come last.
func ClusterText(nodes, voters int) string {
	text := embed.Example
	for i := 5; i <= nodes; i++ {
		text += fmt.Sprintf("\n[[node]]\nid = \"site%02d\"\nmember = %q\naddress = \"127.0.0.1:%d\"\nvotes = %t\n",
			i, Dealer, 7400+i, nodes-i < voters-3)
	}
	return text
}
