package nodetest

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

func (c *Harness) Backup(id, dir string) (*datadir.Manifest, error) {
	return datadir.Backup(c.T.Context(), datadir.BackupOptions{Cluster: c.Cluster.Cluster, ID: id, Dir: dir})
}

func (c *Harness) Restore(id, dir string) (*datadir.AuditReport, error) {
	return datadir.Restore(c.T.Context(), datadir.RestoreOptions{Cluster: c.Cluster.Cluster, ID: id, Backup: dir, Now: time.Now()})
}

func CheckDataDir(t testing.TB, dir string) *datadir.CheckReport {
	t.Helper()
	rep, err := datadir.Check(t.Context(), dir, datadir.CheckOptions{Node: "lyon"})
	Must(t, err)
	return rep
}

// Successor returns a harness for a successor log, with new nodes and its own genesis and policy files.
func (c *Harness) Successor(t testing.TB, files string, ids ...string) *Harness {
	own := *c.Cluster.Cluster
	own.Founding, own.Trust = files+".json", files+".policy"
	own.Nodes = nil
	for _, id := range ids {
		address, err := embed.FreeAddress()
		Must(t, err)
		own.Nodes = append(own.Nodes, cluster.NodeConfig{ID: id, Member: Dealer, Address: address, Votes: true})
	}
	e := *c.Cluster
	e.Cluster, e.Nodes = &own, map[string]*node.Node{}
	n := &Harness{Cluster: &e, T: t, DealerSigner: c.DealerSigner, Clients: map[string]*client.Client{}}
	t.Cleanup(e.Stop)
	return n
}

// Survivor reads a stopped node's data for a recovery.
func (c *Harness) Survivor(id string) *datadir.Survivor {
	c.T.Helper()
	s, err := datadir.ReadSurvivor(context.Background(), c.Cluster.Cluster.DataPath(id), time.Now(), nil)
	Must(c.T, err)
	return s
}

// DraftSuccessor drafts the successor's genesis.
func (c *Harness) DraftSuccessor(s *datadir.Survivor, seed string) (*record.Proposal, error) {
	c.T.Helper()
	own := c.Cluster.Cluster
	founding, origin, err := s.Founding(own)
	Must(c.T, err)
	var requests []*cluster.Request
	for i := range own.Nodes {
		q, err := cluster.NewRequest(cluster.AskNode, own.Nodes[i].ID, origin, own.Nodes[i].Details(), nil, func(holder, use, name string) (*keyfile.Key, error) {
			path := own.KeyPath(holder, use)
			os.Remove(path) // an abandoned draft may have left this file behind
			k, _, err := cluster.KeyAt(path, use, name, nil)
			return k, err
		})
		Must(c.T, err)
		requests = append(requests, q)
	}
	return s.Genesis(own, founding, seed, requests, time.Now())
}

// SignSuccessor drafts the successor's genesis, has the governors sign it, and saves it.
func (c *Harness) SignSuccessor(s *datadir.Survivor, seed string) {
	c.T.Helper()
	p, err := c.DraftSuccessor(s, seed)
	Must(c.T, err)
	for _, g := range p.Records[0].Missing() {
		k, err := c.Key(g, keyfile.UseGovernor).Signer()
		Must(c.T, err)
		_, err = p.Sign(k)
		Must(c.T, err)
	}
	f, err := cluster.Founded(p)
	Must(c.T, err)
	Must(c.T, f.Write(c.Cluster.Cluster))
	c.Origin = f.Origin
}

func (c *Harness) Recover(id, from string) error {
	_, err := datadir.Recover(context.Background(), datadir.RecoverOptions{Cluster: c.Cluster.Cluster, ID: id, From: from, Now: time.Now()})
	return err
}

// MustVerify checks a proof file of a vehicle offline.
func (c *Harness) MustVerify(file []byte, vin string, records int) *verify.Report {
	c.T.Helper()
	r := verify.Verify(file, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: record.VehicleSubject(vin)})
	if !r.Verified || r.Records != records {
		c.T.Fatalf("%d records, %v", r.Records, r.Failure)
	}
	return r
}

// Markers returns the paths of the files with which a node's key directory remembers its progress.
func (c *Harness) Markers(id string) []string {
	return []string{c.Cluster.Cluster.ReachedPath(id), c.Cluster.Cluster.Path("keys", "node_"+id+".cosigned")}
}

// DeleteMarkers deletes a stopped node's progress markers.
func (c *Harness) DeleteMarkers(id string) {
	c.T.Helper()
	for _, path := range c.Markers(id) {
		Must(c.T, os.RemoveAll(path))
	}
}

// LoseDisk stops a node and deletes its data. If markers is true, only its key files remain.
func (c *Harness) LoseDisk(id string, markers bool) {
	c.T.Helper()
	c.StopNode(id)
	Must(c.T, os.RemoveAll(c.Cluster.Cluster.DataPath(id)))
	if markers {
		c.DeleteMarkers(id)
		Must(c.T, os.RemoveAll(c.Cluster.Cluster.BegunPath(id)))
	}
}

// Rejoin starts a node that has lost its data, from a backup unless backup is empty.
func (c *Harness) Rejoin(id, backup string) {
	c.T.Helper()
	var err error
	if backup == "" {
		_, err = datadir.Rejoin(c.Cluster.Cluster, id)
	} else {
		_, err = c.Restore(id, backup)
	}
	Must(c.T, err)
	c.StartNode(id)
}
