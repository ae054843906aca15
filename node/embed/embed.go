// Package embed runs a cluster of ordinary nodes in one process, connected by TLS over loopback. It is used by the
// demo, `milepost bench` and tests.
package embed

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
)

// Example has the members and nodes of the repository's cluster.toml: three voting dealers and a non-voting insurer. It
// sets no feature level, so its log starts at level 1.
const Example = `name = "milepost.example/demo"
dir = "cluster"
timeout = "3s"

[governors]
names = ["board.example/chair", "board.example/inspection", "board.example/insurers"]
threshold = 2

[[member]]
name = "dealer.example/lyon"
legal_name = "Garage de Lyon (example)"
kind = ["DLR"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]

[[member]]
name = "dealer.example/turin"
legal_name = "Officina di Torino (example)"
kind = ["DLR"]
country = "IT"
zone = "Europe/Rome"
admins = ["chief", "deputy"]

[[member]]
name = "inspection.example/leeds"
legal_name = "Leeds Vehicle Testing (example)"
kind = ["DLR", "PTI"]
country = "GB"
zone = "Europe/London"
admins = ["chief", "deputy"]

[[member]]
name = "insurer.example/mutual"
legal_name = "Mutual Insurance (example)"
kind = ["INS", "AUD"]
country = "BE"
zone = "Europe/Brussels"
admins = ["chief", "deputy"]

[[node]]
id = "lyon"
member = "dealer.example/lyon"
address = "127.0.0.1:7401"
votes = true

[[node]]
id = "turin"
member = "dealer.example/turin"
address = "127.0.0.1:7402"
votes = true

[[node]]
id = "leeds"
member = "inspection.example/leeds"
address = "127.0.0.1:7403"
votes = true

[[node]]
id = "mutual"
member = "insurer.example/mutual"
address = "127.0.0.1:7404"
votes = false
`

// Config configures an in-process cluster.
type Config struct {
	Dir      string // directory for keys, the genesis file and data
	Text     string // cluster.toml contents (default Example); addresses are replaced
	Log      *slog.Logger
	Voters   bool                            // omit non-voting nodes
	Each     func(id string, c *node.Config) // optional hook to adjust each node's configuration
	Timeout  string                          // Raft timeout (default "1s")
	LastWord func(*cluster.Cluster)          // optional hook to adjust the cluster before bootstrap
	Now      func() time.Time                // clock of all nodes and administrators; nil selects time.Now
}

// now returns the time on the cluster's clock. It also serves a Cluster that was assembled without a Config.
func (cfg Config) now() time.Time {
	if cfg.Now == nil {
		return time.Now()
	}
	return cfg.Now()
}

// Cluster is a running cluster.
type Cluster struct {
	Cluster *cluster.Cluster
	Nodes   map[string]*node.Node // running nodes by ID
	cfg     Config
}

// New bootstraps a cluster in an empty directory without starting its nodes.
func New(cfg Config) (*Cluster, error) {
	if cfg.Text == "" {
		cfg.Text = Example
	}
	c, err := cluster.ParseCluster([]byte(cfg.Text))
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	c.SetDir(dir)
	c.Timeout = cfg.Timeout
	if c.Timeout == "" {
		c.Timeout = "1s"
	}
	if cfg.Voters {
		var voters []cluster.NodeConfig
		for _, n := range c.Nodes {
			if n.Votes {
				voters = append(voters, n)
			}
		}
		c.Nodes = voters
	}
	if err := freePorts(c); err != nil {
		return nil, err
	}
	if cfg.LastWord != nil {
		cfg.LastWord(c)
	}
	if _, err := cluster.Found(c, cfg.now()); err != nil {
		return nil, err
	}
	return &Cluster{Cluster: c, Nodes: map[string]*node.Node{}, cfg: cfg}, nil
}

// freePorts gives every node a port.
func freePorts(c *cluster.Cluster) (err error) {
	for i := range c.Nodes {
		c.Nodes[i].Listen = ""
		if c.Nodes[i].Address, err = FreeAddress(); err != nil {
			return err
		}
	}
	return nil
}

// Start bootstraps a cluster and starts all its nodes.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	c, err := New(cfg)
	if err != nil {
		return nil, err
	}
	for _, n := range c.Cluster.Nodes {
		if err := c.Run(n.ID); err != nil {
			c.Stop()
			return nil, err
		}
	}
	if err := c.Ready(ctx); err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

// Run starts one node.
func (c *Cluster) Run(id string) error {
	own := *c.Cluster // give each node its own copy, as on separate machines
	own.Nodes = slices.Clone(own.Nodes)
	cfg := node.Config{Cluster: &own, ID: id, Log: c.cfg.Log, Now: c.cfg.Now}
	if cfg.Log != nil {
		cfg.Log = cfg.Log.With("node", id)
	}
	if c.cfg.Each != nil {
		c.cfg.Each(id, &cfg)
	}
	n, err := node.Start(cfg)
	if err != nil {
		return fmt.Errorf("start node %s: %w", id, err)
	}
	c.Nodes[id] = n
	return nil
}

// Ready waits until every running node has a leader, a cosigned checkpoint and the initial members.
func (c *Cluster) Ready(ctx context.Context) error {
	for id, n := range c.Nodes {
		for {
			if s := n.Status(); s.Published > 0 && s.Leader != "" && n.Founded() {
				break
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("node %s has no checkpoint with a quorum: %w", id, ctx.Err())
			case <-n.Done():
				return fmt.Errorf("node %s: %w", id, n.Err())
			case <-time.After(10 * time.Millisecond):
			}
		}
	}
	return nil
}

// Leader returns the id of the leader, or "".
func (c *Cluster) Leader() string {
	for id, n := range c.Nodes {
		if s := n.Status(); s.Role == "leader" {
			return id
		}
	}
	return ""
}

// IDs lists the running nodes, sorted.
func (c *Cluster) IDs() []string {
	var ids []string
	for id := range c.Nodes {
		ids = append(ids, id)
	}
	sort.Strings(ids)
	return ids
}

// StopNode stops one node.
func (c *Cluster) StopNode(id string) {
	if n := c.Nodes[id]; n != nil {
		n.Stop(context.Background())
		delete(c.Nodes, id)
	}
}

// Stop stops all nodes.
func (c *Cluster) Stop() {
	var wg sync.WaitGroup
	for _, n := range c.Nodes {
		wg.Go(func() { n.Stop(context.Background()) })
	}
	wg.Wait()
	c.Nodes = map[string]*node.Node{}
}

// Client returns a client for node id, authenticated as member, or anonymous if member is empty.
func (c *Cluster) Client(id, member string) (*client.Client, error) {
	return c.Cluster.Client(id, member, nil)
}

// Signer returns a member's record key.
func (c *Cluster) Signer(member string) (certs.Signer, error) {
	k, err := keyfile.ReadKeyFile(c.Cluster.KeyPath(member, keyfile.UseRecord), nil)
	if err != nil {
		return nil, err
	}
	return k.Signer()
}

// Policy reads the initial trust policy.
func (c *Cluster) Policy() (*verify.Policy, error) {
	text, err := os.ReadFile(c.Cluster.PolicyPath())
	if err != nil {
		return nil, err
	}
	return verify.ParsePolicy(text)
}
