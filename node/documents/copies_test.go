package documents_test

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// holders returns the nodes that store a document according to node id, or nil if that node lacks the record.
func holders(c *nodetest.Harness, id string, p *nodetest.Document) []string {
	c.T.Helper()
	a, err := c.As(id, nodetest.Dealer).Documents(c.T.Context(), p.Leaf)
	if err != nil {
		return nil
	}
	return a.Documents[0].Nodes
}

// Documents are stored by two members, survive the loss of one node, and are private to their author.
func TestDocuments(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(_ string, cfg *node.Config) { cfg.DocumentRepairDelay = 50 * time.Millisecond })
	c.RunSubtests(t,
		nodetest.Subtest{Name: "uploaded", Run: uploadAndDownload},
		nodetest.Subtest{Name: "doctored", Run: invalidUploads},
		nodetest.Subtest{Name: "a flipped bit", Run: corruptCopyRepaired},
		nodetest.Subtest{Name: "erased", Run: documentErased},
		nodetest.Subtest{Name: "a node is removed", Run: documentsOfARemovedNode},
		nodetest.Subtest{Name: "a node is lost", Run: documentAfterALoss})
}

func uploadAndDownload(t *testing.T, c *nodetest.Harness) {
	p := c.Photo(300_000)
	c.WaitPublished(&client.SubmitAnswer{Size: p.Size})
	if a, err := c.As("turin", nodetest.Dealer).Documents(t.Context(), p.Leaf); err != nil || len(a.Documents) != 1 || a.Documents[0].State != client.DocumentMissing || !a.Documents[0].MayOpen {
		t.Errorf("before the upload: %+v, %v", a, err)
	}
	_, err := c.Download("turin", nodetest.Dealer, p)
	nodetest.WantCode(t, err, "no_document")
	for range 2 { // the second time changes nothing
		nodes, err := c.Upload("leeds", nodetest.Dealer, p, p.Content)
		nodetest.Must(t, err)
		if !slices.Equal(nodes, []string{"leeds", "lyon"}) {
			t.Errorf("stored on %q, want the receiving node and the author's node", nodes)
		}
	}
	for _, id := range []string{"leeds", "lyon"} {
		got, err := c.Download(id, nodetest.Dealer, p)
		nodetest.Must(t, err)
		if !bytes.Equal(got, p.Content) {
			t.Errorf("%s served different content", id)
		}
	}
	for _, id := range []string{"turin", "mutual"} {
		_, err := c.Download(id, nodetest.Dealer, p)
		nodetest.WantCode(t, err, "not_here")
		if c.DocumentPath(id, p) != "" {
			t.Errorf("%s has an unexpected copy", id)
		}
	}
	for _, member := range []string{nodetest.OtherDealer, nodetest.Auditor} { // running a node gives no right to documents
		_, err := c.Download("leeds", member, p)
		nodetest.WantCode(t, err, "no_access")
	}
	operator, err := c.Key("node/turin", "tls").TLS()
	nodetest.Must(t, err)
	err = c.ClientAs("leeds", operator).Document(t.Context(), p.Leaf, p.Digest, func(record.CommitmentKey, io.Reader) error { return nil })
	nodetest.WantCode(t, err, "no_access")
	_, err = c.Upload("leeds", nodetest.OtherDealer, p, p.Content)
	nodetest.WantCode(t, err, "forbidden")

	// The author's node accepts in-process uploads, which its outbox uses.
	p = c.Photo(100_000)
	put := func(id string) error {
		return nodetest.Retry(func() error {
			_, err := c.Nodes[id].PutDocument(t.Context(), p.Leaf, p.Digest, p.Key, int64(len(p.Content)), bytes.NewReader(p.Content), p.Size)
			return err
		})
	}
	nodetest.WantCode(t, put("turin"), "forbidden")
	nodetest.Must(t, put("lyon"))
	if got, err := c.Download("lyon", nodetest.Dealer, p); err != nil || !bytes.Equal(got, p.Content) || len(holders(c, "lyon", p)) != 2 {
		t.Errorf("in-process upload: %d bytes on %q, %v", len(got), holders(c, "lyon", p), err)
	}
}

// Wrong content and invalid digests are refused, and downloads are never served as active content.
func invalidUploads(t *testing.T, c *nodetest.Harness) {
	p, second := c.Photo(1000), c.Photo(1000)
	_, err := c.Upload("turin", nodetest.Dealer, p, second.Content)
	nodetest.WantCode(t, err, "document_other")
	_, err = c.Upload("turin", nodetest.Dealer, p, p.Content[1:])
	nodetest.WantCode(t, err, "document_other")
	_, err = c.Upload("turin", nodetest.Dealer, &nodetest.Document{Leaf: second.Leaf, Digest: p.Digest, Key: p.Key}, p.Content)
	nodetest.WantCode(t, err, "no_document")
	for _, digest := range []string{"..", "%2e%2e%2f%2e%2e%2fkeys", strings.ToUpper(p.Digest), p.Digest + "%00"} {
		if _, err := c.Upload("turin", nodetest.Dealer, &nodetest.Document{Leaf: p.Leaf, Digest: digest, Key: p.Key}, p.Content); err == nil {
			t.Errorf("the digest %q was accepted", digest)
		}
	}
	if c.DocumentPath("turin", p) != "" {
		t.Error("a refused upload was stored")
	}
	_, err = c.Upload("turin", nodetest.Dealer, p, p.Content)
	nodetest.Must(t, err)
	resp, err := c.As("turin", nodetest.Dealer).Http.Get("https://" + c.As("turin", nodetest.Dealer).Address + "/v1/records/" + p.Leaf + "/documents/" + p.Digest)
	nodetest.Must(t, err)
	defer resp.Body.Close()
	if h := resp.Header; h.Get("Content-Type") != "application/octet-stream" || h.Get("Content-Disposition") != "attachment" || h.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("a document declared as text/html was served with the headers %v", h)
	}
}

// A corrupt copy is detected on download, logged and replaced.
func corruptCopyRepaired(t *testing.T, c *nodetest.Harness) {
	p := c.Photo(100_000)
	_, err := c.Upload("leeds", nodetest.Dealer, p, p.Content)
	nodetest.Must(t, err)
	path := c.DocumentPath("leeds", p)
	stored, err := os.ReadFile(path)
	nodetest.Must(t, err)
	stored[len(stored)/2] ^= 4
	nodetest.Must(t, os.WriteFile(path, stored, 0o600))
	_, err = c.Download("leeds", nodetest.Dealer, p)
	nodetest.WantCode(t, err, "document_damaged")
	if !c.Logged("leeds", p.Digest) {
		t.Error("the log does not name the document")
	}
	c.Eventually("two copies again", func() bool { return len(holders(c, "turin", p)) == 2 })
	for _, id := range holders(c, "turin", p) {
		if got, err := c.Download(id, nodetest.Dealer, p); err != nil || !bytes.Equal(got, p.Content) {
			t.Errorf("the copy of %s: %v", id, err)
		}
	}
}

// Every node deletes an erased document, refuses to serve it and confirms the erasure. This includes a node that was
// down at the time.
func documentErased(t *testing.T, c *nodetest.Harness) {
	p := c.Photo(50_000)
	nodes, err := c.Upload("mutual", nodetest.Dealer, p, p.Content)
	nodetest.Must(t, err)
	if !slices.Equal(nodes, []string{"lyon", "mutual"}) {
		t.Fatalf("the document is stored on %q", nodes)
	}
	sealed, err := os.ReadFile(c.DocumentPath("mutual", p))
	nodetest.Must(t, err)
	file := c.DocumentPath("mutual", p)
	c.StopNode("mutual")
	d := c.Draft(p.VIN)
	d.Type, d.Body = "document.erased/1", jcs.Make(jcs.Field{Name: "basis", Value: jcs.Text("request")}, jcs.Field{Name: "digest", Value: jcs.Text(p.Digest)}, jcs.Field{Name: "record", Value: jcs.Text(p.Leaf)})
	c.Ack("leeds", c.Sign(d))
	for _, id := range []string{"lyon", "leeds", "turin"} {
		_, err := c.Download(id, nodetest.Dealer, p)
		nodetest.WantCode(t, err, "document_erased")
		_, err = c.Upload(id, nodetest.Dealer, p, p.Content)
		nodetest.WantCode(t, err, "document_erased")
	}
	c.StartNode("mutual")
	_, err = c.Download("mutual", nodetest.Dealer, p)
	nodetest.WantCode(t, err, "document_erased")
	if c.DocumentPath("mutual", p) != "" {
		t.Error("the restarted node responded before it had deleted its copy")
	}
	c.Eventually("no copy on any disk", func() bool { return c.DocumentPath("lyon", p) == "" })
	_, err = c.Backup("lyon", filepath.Join(c.Cluster.Cluster.Path(), "after.backup")) // the search below includes this backup
	nodetest.Must(t, err)
	traces := [][]byte{sealed[30:100], sealed[150:200], p.Content[:50], p.Key[:]} // wrapped keys, ciphertext, plaintext and opening
	nodetest.Must(t, filepath.WalkDir(c.Cluster.Cluster.Path(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if data, err := os.ReadFile(path); err == nil && slices.ContainsFunc(traces, func(b []byte) bool { return bytes.Contains(data, b) }) {
			t.Errorf("%s still contains traces of the erased document", path)
		}
		return nil
	}))
	c.Eventually("the confirmation of each node", func() bool {
		data, err := c.As("leeds", nodetest.Dealer).Get(t.Context(), client.HistoryPath(record.VehicleSubject(p.VIN)))
		return err == nil && strings.Count(string(data), `document.erased/1`) == 5
	})

	// A node restored from older files deletes the erased document again, even without its documents key, and
	// retains the others.
	good := c.Photo(1000)
	_, err = c.Upload("mutual", nodetest.Dealer, good, good.Content)
	nodetest.Must(t, err)
	c.StopNode("mutual")
	nodetest.Must(t, os.WriteFile(file, sealed, 0o600))
	keyPath := c.Cluster.Cluster.KeyPath("node/mutual", keyfile.UseDocuments)
	key, err := os.ReadFile(keyPath)
	nodetest.Must(t, err)
	nodetest.Must(t, os.WriteFile(keyPath, []byte("no key"), 0o600))
	c.StartNode("mutual")
	_, err = c.Download("mutual", nodetest.Dealer, good)
	nodetest.WantCode(t, err, "no_document_key")
	if c.DocumentPath("mutual", p) != "" || c.DocumentPath("mutual", good) == "" {
		t.Errorf("the erased document is at %q, and the other document is at %q", c.DocumentPath("mutual", p), c.DocumentPath("mutual", good))
	}
	c.StopNode("mutual")
	nodetest.Must(t, os.WriteFile(keyPath, key, 0o600))
	c.StartNode("mutual")
	_, err = c.Download("mutual", nodetest.Dealer, good)
	nodetest.Must(t, err)
}

// A removed node deletes its documents after transferring them.
func documentsOfARemovedNode(t *testing.T, c *nodetest.Harness) {
	p := c.Photo(1000)
	_, err := c.Upload("mutual", nodetest.Dealer, p, p.Content)
	nodetest.Must(t, err)
	if c.DocumentPath("mutual", p) == "" {
		t.Fatal("the node has no copy before its removal")
	}
	nodetest.NewBoard(c).Remove("mutual")
	nodetest.WantCode(t, c.WaitStopped("mutual"), "node_removed")
	if c.DocumentPath("mutual", p) != "" {
		t.Error("the removed node still has its copy")
	}
	c.Eventually("a second copy at another node", func() bool { return len(holders(c, "lyon", p)) == 2 })
}

// After one holder is lost, the document remains available and regains a second copy.
func documentAfterALoss(t *testing.T, c *nodetest.Harness) {
	var all []*nodetest.Document
	for i := range 5 {
		p := c.Photo(10_000 + i)
		_, err := c.Upload("lyon", nodetest.Dealer, p, p.Content)
		nodetest.Must(t, err)
		all = append(all, p)
	}
	c.StopNode("lyon")
	for _, p := range all {
		c.Eventually("copies at two other nodes", func() bool { return len(holders(c, "turin", p)) == 2 })
		nodes := holders(c, "turin", p)
		if got, err := c.Download(nodes[0], nodetest.Dealer, p); err != nil || !bytes.Equal(got, p.Content) {
			t.Errorf("at %s: %v", nodes[0], err)
		}
	}
}
