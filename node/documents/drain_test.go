package documents_test

import (
	"bytes"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record/jcs"
)

// Both holders are removed in quick succession, with background repair effectively off. The peer's copy of one
// document is corrupt, so the first node must not rely on it.
func TestRemovedNodesTransferTheirDocuments(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.DocumentRepairDelay = time.Hour })
	intact, corrupt := c.Uploaded("mutual"), c.Uploaded("mutual")
	nodetest.Must(t, os.Truncate(c.DocumentPath("lyon", corrupt), 1000))
	b := nodetest.NewBoard(c)
	for _, id := range []string{"mutual", "lyon"} {
		c.ChangeVotes(node.VoteTransfer, "lyon") // a follower is removed first, then the leader
		b.Remove(id)
		nodetest.WantCode(t, c.WaitStopped(id), "node_removed")
		if c.DocumentPath(id, intact) != "" || c.DocumentPath(id, corrupt) != "" {
			t.Errorf("%s did not delete its copies", id)
		}
	}
	c.MustServe("turin", intact, corrupt)
	c.MustServe("leeds", intact, corrupt)
}

func TestRemovalWaitsForTheTransfer(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "turin" || id == "leeds" {
			cfg.DocumentShare = 1
		}
	})
	b := nodetest.NewBoard(c)
	delete(b.Registered, "mutual")
	ballot := b.Ballot("node.removed/1", nodetest.Removal("mutual").With("policy", jcs.Texts(b.PolicyText())))

	// A peer cannot take the node out of service without the governors' signatures.
	p := c.Uploaded("mutual")
	_, err := c.Operator("mutual", "turin").Do(t.Context(), http.MethodPost, "/v1/documents/drain", nil, nodetest.ForgeSignature(ballot))
	nodetest.WantCode(t, err, "signature")
	c.Uploaded("mutual")

	c.Eventually("the removal to be deferred", func() bool {
		_, err := c.As("leeds", nodetest.Dealer).Submit(t.Context(), ballot)
		if err == nil {
			t.Fatal("the node was removed although only one peer can store its documents")
		}
		return fault.Code(err) == "documents_pending"
	})
	late := c.Photo(100)
	_, err = c.As("mutual", nodetest.Dealer).PutDocument(t.Context(), late.Leaf, late.Digest, late.Key, 100, bytes.NewReader(late.Content), late.Size)
	nodetest.WantCode(t, err, "stopping")

	// A compromised node cannot delay its removal. It retains the copies that it did not transfer.
	b.Decide("node.removed/1", nodetest.Removal("mutual").With("reason", jcs.Text("compromised")))
	nodetest.WantCode(t, c.WaitStopped("mutual"), "node_removed")
	config := c.Cluster.Cluster
	_, err = datadir.ImportDocuments(t.Context(), config, "turin", config.DataPath("mutual"), datadir.DocumentKeys{})
	nodetest.WantCode(t, err, "data_in_use")
	c.StopNode("turin")
	report, err := datadir.ImportDocuments(t.Context(), config, "turin", config.DataPath("mutual"), datadir.DocumentKeys{})
	if err != nil || *report != (datadir.DocumentReport{Copied: 2}) {
		t.Errorf("import: %+v, %v", report, err)
	}
	c.StartNode("turin")
	c.MustServe("turin", p)
}

func TestUnreadableCopiesAreReplaced(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.DocumentRepairDelay = 50 * time.Millisecond; cfg.Scrub = -1 })
	keyPath := c.Cluster.Cluster.KeyPath("node/mutual", keyfile.UseDocuments)
	for _, loseKey := range []func() error{
		func() error { return os.Remove(keyPath) }, // the node generates a new key
		func() error { return os.WriteFile(keyPath, []byte("not a key"), 0o600) },
	} {
		all := []*nodetest.Document{c.Uploaded("mutual"), c.Uploaded("mutual"), c.Uploaded("mutual")}
		c.StopNode("mutual")
		nodetest.Must(t, loseKey())
		c.StartNode("mutual")
		for _, p := range all {
			c.Eventually("two copies", func() bool { return len(holders(c, "leeds", p)) >= 2 })
			for _, id := range holders(c, "leeds", p) {
				c.MustServe(id, p)
			}
		}
	}
	if !c.Warns("mutual", "no_document_key") {
		t.Error("the status does not report the missing key")
	}
}
