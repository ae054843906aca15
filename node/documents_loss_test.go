package node_test

import (
	"bytes"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record/jcs"
)

// uploaded returns a new document. Unless id is lyon, its copies are on node id and on lyon, the author's node.
func (c *testCluster) uploaded(id string) *paper {
	c.t.Helper()
	p := c.photo(5000)
	_, err := c.handIn(id, dealer, p, p.content)
	must(c.t, err)
	return p
}

// mustServe checks that a node serves the documents intact.
func (c *testCluster) mustServe(id string, all ...*paper) {
	c.t.Helper()
	for i, p := range all {
		if got, err := c.fetch(id, dealer, p); err != nil || !bytes.Equal(got, p.content) {
			c.t.Errorf("document %d from %s: %d bytes, %v", i, id, len(got), err)
		}
	}
}

// warns reports whether a node's status includes a warning.
func (c *testCluster) warns(id, code string) bool {
	return slices.ContainsFunc(c.Nodes[id].Status().Warnings, func(w client.ErrorBody) bool { return w.Code == code })
}

// Both holders are removed in quick succession, with background repair effectively off. The peer's copy of one
// document is corrupt, so the first node must not rely on it.
func TestRemovedNodesTransferTheirDocuments(t *testing.T) {
	t.Parallel()
	c := startCluster(t, func(_ string, cfg *node.Config) { cfg.Settle(time.Hour) })
	intact, corrupt := c.uploaded("mutual"), c.uploaded("mutual")
	must(t, os.Truncate(c.stored("lyon", corrupt), 1000))
	b := newBoard(c)
	for _, id := range []string{"mutual", "lyon"} {
		c.lead("lyon") // a follower is removed first, then the leader
		b.remove(id)
		refused(t, c.ended(id), "node_removed")
		if c.stored(id, intact) != "" || c.stored(id, corrupt) != "" {
			t.Errorf("%s did not delete its copies", id)
		}
	}
	c.mustServe("turin", intact, corrupt)
	c.mustServe("leeds", intact, corrupt)
}

func TestRemovalWaitsForTheTransfer(t *testing.T) {
	t.Parallel()
	c := startCluster(t, func(id string, cfg *node.Config) {
		if id == "turin" || id == "leeds" {
			cfg.DocumentShare = 1
		}
	})
	b := newBoard(c)
	delete(b.nodes, "mutual")
	ballot := b.ballot("node.removed/1", removal("mutual").With("policy", jcs.Texts(b.policyText())))

	// A peer cannot take the node out of service without the governors' signatures.
	p := c.uploaded("mutual")
	_, err := c.operator("mutual", "turin").Do(t.Context(), http.MethodPost, "/v1/documents/drain", nil, forgeSignature(ballot))
	refused(t, err, "signature")
	c.uploaded("mutual")

	c.eventually("the removal to be deferred", func() bool {
		_, err := c.as("leeds", dealer).Submit(t.Context(), ballot)
		if err == nil {
			t.Fatal("the node was removed although only one peer can store its documents")
		}
		return fault.Code(err) == "documents_pending"
	})
	late := c.photo(100)
	_, err = c.as("mutual", dealer).PutDocument(t.Context(), late.leaf, late.digest, late.key, 100, bytes.NewReader(late.content), late.size)
	refused(t, err, "stopping")

	// A compromised node cannot delay its removal. It retains the copies that it did not transfer.
	b.decide("node.removed/1", removal("mutual").With("reason", jcs.Text("compromised")))
	refused(t, c.ended("mutual"), "node_removed")
	config := c.Cluster.Cluster
	_, err = datadir.ImportDocuments(t.Context(), config, "turin", config.DataPath("mutual"), datadir.DocumentKeys{})
	refused(t, err, "data_in_use")
	c.StopNode("turin")
	report, err := datadir.ImportDocuments(t.Context(), config, "turin", config.DataPath("mutual"), datadir.DocumentKeys{})
	if err != nil || *report != (datadir.DocumentReport{Copied: 2}) {
		t.Errorf("import: %+v, %v", report, err)
	}
	c.run("turin")
	c.mustServe("turin", p)
}

func TestUnreadableCopiesAreReplaced(t *testing.T) {
	t.Parallel()
	c := startCluster(t, func(_ string, cfg *node.Config) { cfg.Settle(50 * time.Millisecond); cfg.Scrub = -1 })
	keyPath := c.Cluster.Cluster.KeyPath("node/mutual", keyfile.UseDocuments)
	for _, loseKey := range []func() error{
		func() error { return os.Remove(keyPath) }, // the node generates a new key
		func() error { return os.WriteFile(keyPath, []byte("not a key"), 0o600) },
	} {
		all := []*paper{c.uploaded("mutual"), c.uploaded("mutual"), c.uploaded("mutual")}
		c.StopNode("mutual")
		must(t, loseKey())
		c.run("mutual")
		for _, p := range all {
			c.eventually("two copies", func() bool { return len(c.kept("leeds", p)) >= 2 })
			for _, id := range c.kept("leeds", p) {
				c.mustServe(id, p)
			}
		}
	}
	if !c.warns("mutual", "no_document_key") {
		t.Error("the status does not report the missing key")
	}
}
