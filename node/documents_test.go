package node_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// paper is a document under test, and the record that names it.
type paper struct {
	leaf, digest string
	vin          string
	size         uint64 // of the tree that has its record
	key          record.CommitmentKey
	content      []byte
}

// photo puts a record on the log that names a document of a size by a salted digest.
func (c *testCluster) photo(size int) *paper {
	c.t.Helper()
	p := &paper{content: make([]byte, size)}
	rand.Read(p.content)
	rand.Read(p.key[:])
	p.vin = newVIN()
	d := c.draft(p.vin)
	text, err := d.Text()
	must(c.t, err)
	digest := p.key.Commit(d.ID, record.AttachmentField, string(p.content))
	raw, err := base64.StdEncoding.DecodeString(digest)
	must(c.t, err)
	p.digest = hex.EncodeToString(raw)
	text, err = record.Attach(text, record.Attachment{Bytes: int64(size), Digest: digest, Kind: "photo", MediaType: "text/html", Salted: true})
	must(c.t, err)
	note, err := record.Sign(text, c.signer)
	must(c.t, err)
	answer := c.ack("leeds", note)
	p.leaf, p.size = answer.Records[0].LeafHash, answer.Size
	return p
}

func (c *testCluster) handIn(id, member string, p *paper, content []byte) (nodes []string, err error) {
	err = try(func() error {
		a, err := c.as(id, member).PutDocument(context.Background(), p.leaf, p.digest, p.key, int64(len(content)), bytes.NewReader(content), p.size)
		if err == nil {
			nodes = a.Nodes
		}
		return err
	})
	return nodes, err
}

func (c *testCluster) fetch(id, member string, p *paper) (content []byte, err error) {
	err = try(func() error {
		return c.as(id, member).Document(context.Background(), p.leaf, p.digest, func(key record.CommitmentKey, in io.Reader) (err error) {
			if key != p.key {
				c.t.Error("another opening comes with the document")
			}
			content, err = io.ReadAll(in)
			return err
		})
	})
	return content, err
}

// kept lists the nodes that have a document, as a node says; none before it knows
// the record.
func (c *testCluster) kept(id string, p *paper) []string {
	c.t.Helper()
	a, err := c.as(id, dealer).Documents(c.t.Context(), p.leaf)
	if err != nil {
		return nil
	}
	return a.Documents[0].Nodes
}

// stored finds the file of a document in a node's data directory.
func (c *testCluster) stored(id string, p *paper) (path string) {
	c.t.Helper()
	must(c.t, filepath.WalkDir(c.Cluster.Cluster.DataPath(id), func(at string, e fs.DirEntry, err error) error {
		if strings.HasSuffix(at, p.leaf+"-"+p.digest) {
			path = at
		}
		return err
	}))
	return path
}

// Documents are kept by nodes of two members, whatever becomes of one of them, and
// are for their author.
func TestDocuments(t *testing.T) {
	t.Parallel()
	c := startCluster(t, func(_ string, cfg *node.Config) { cfg.Settle(50 * time.Millisecond) })
	c.play(t,
		scene{"handed in", handedIn}, scene{"doctored", doctoredDocuments},
		scene{"a flipped bit", documentMended}, scene{"erased", documentErased}, scene{"a node is removed", documentsOfARemovedNode}, scene{"a node is lost", documentAfterALoss})
}

func handedIn(t *testing.T, c *testCluster) {
	p := c.photo(300_000)
	if a, err := c.as("turin", dealer).Documents(t.Context(), p.leaf); err != nil || len(a.Documents) != 1 || a.Documents[0].State != client.DocumentMissing || !a.Documents[0].MayOpen {
		t.Errorf("before it is handed in: %+v, %v", a, err)
	}
	_, err := c.fetch("turin", dealer, p)
	refused(t, err, "no_document")
	for range 2 { // the second time changes nothing
		nodes, err := c.handIn("leeds", dealer, p, p.content)
		must(t, err)
		if !slices.Equal(nodes, []string{"leeds", "lyon"}) {
			t.Errorf("kept at %q: the node that took it and the author's own are expected", nodes)
		}
	}
	for _, id := range []string{"leeds", "lyon"} {
		got, err := c.fetch(id, dealer, p)
		must(t, err)
		if !bytes.Equal(got, p.content) {
			t.Errorf("%s hands out something else", id)
		}
	}
	for _, id := range []string{"turin", "mutual"} {
		_, err := c.fetch(id, dealer, p)
		refused(t, err, "not_here")
		if c.stored(id, p) != "" {
			t.Errorf("%s has a copy that it is not to keep", id)
		}
	}
	for _, member := range []string{other, auditor} { // who runs a node has no right by that
		_, err := c.fetch("leeds", member, p)
		refused(t, err, "no_access")
	}
	operator, err := c.key("node/turin", "tls").TLS()
	must(t, err)
	err = c.clientAs("leeds", operator).Document(t.Context(), p.leaf, p.digest, func(record.CommitmentKey, io.Reader) error { return nil })
	refused(t, err, "no_access")
	_, err = c.handIn("leeds", other, p, p.content)
	refused(t, err, "forbidden")

	// The node of the author takes one from within its process, as its outbox sends it.
	p = c.photo(100_000)
	put := func(id string) error {
		return try(func() error {
			_, err := c.Nodes[id].PutDocument(t.Context(), p.leaf, p.digest, p.key, int64(len(p.content)), bytes.NewReader(p.content), p.size)
			return err
		})
	}
	refused(t, put("turin"), "forbidden")
	must(t, put("lyon"))
	if got, err := c.fetch("lyon", dealer, p); err != nil || !bytes.Equal(got, p.content) || len(c.kept("lyon", p)) != 2 {
		t.Errorf("handed in from within: %d bytes at %q, %v", len(got), c.kept("lyon", p), err)
	}
}

// What is not the document, or its name, is refused, and a browser runs nothing.
func doctoredDocuments(t *testing.T, c *testCluster) {
	p, second := c.photo(1000), c.photo(1000)
	_, err := c.handIn("turin", dealer, p, second.content)
	refused(t, err, "document_other")
	_, err = c.handIn("turin", dealer, p, p.content[1:])
	refused(t, err, "document_other")
	_, err = c.handIn("turin", dealer, &paper{leaf: second.leaf, digest: p.digest, key: p.key}, p.content)
	refused(t, err, "no_document")
	for _, digest := range []string{"..", "%2e%2e%2f%2e%2e%2fkeys", strings.ToUpper(p.digest), p.digest + "%00"} {
		if _, err := c.handIn("turin", dealer, &paper{leaf: p.leaf, digest: digest, key: p.key}, p.content); err == nil {
			t.Errorf("%q is taken", digest)
		}
	}
	if c.stored("turin", p) != "" {
		t.Error("something was kept")
	}
	_, err = c.handIn("turin", dealer, p, p.content)
	must(t, err)
	resp, err := c.as("turin", dealer).Http.Get("https://" + c.as("turin", dealer).Address + "/v1/records/" + p.leaf + "/documents/" + p.digest)
	must(t, err)
	defer resp.Body.Close()
	if h := resp.Header; h.Get("Content-Type") != "application/octet-stream" || h.Get("Content-Disposition") != "attachment" || h.Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("a document that calls itself text/html is served as %v", h)
	}
}

// A damaged copy is found when it is read, named in the log, and made again.
func documentMended(t *testing.T, c *testCluster) {
	p := c.photo(100_000)
	_, err := c.handIn("leeds", dealer, p, p.content)
	must(t, err)
	path := c.stored("leeds", p)
	stored, err := os.ReadFile(path)
	must(t, err)
	stored[len(stored)/2] ^= 4
	must(t, os.WriteFile(path, stored, 0o600))
	_, err = c.fetch("leeds", dealer, p)
	refused(t, err, "document_damaged")
	if !c.said("leeds", p.digest) {
		t.Error("the log does not name the document")
	}
	c.eventually("two copies again", func() bool { return len(c.kept("turin", p)) == 2 })
	for _, id := range c.kept("turin", p) {
		if got, err := c.fetch(id, dealer, p); err != nil || !bytes.Equal(got, p.content) {
			t.Errorf("the copy of %s: %v", id, err)
		}
	}
}

// What is erased is served by no node and is on no disk, also of a node that was down
// meanwhile, and each node's member says so on the log.
func documentErased(t *testing.T, c *testCluster) {
	p := c.photo(50_000)
	nodes, err := c.handIn("mutual", dealer, p, p.content)
	must(t, err)
	if !slices.Equal(nodes, []string{"lyon", "mutual"}) {
		t.Fatalf("kept at %q", nodes)
	}
	sealed, err := os.ReadFile(c.stored("mutual", p))
	must(t, err)
	file := c.stored("mutual", p)
	c.StopNode("mutual")
	d := c.draft(p.vin)
	d.Type, d.Body = "document.erased/1", jcs.Make(jcs.Field{Name: "basis", Value: jcs.Text("request")}, jcs.Field{Name: "digest", Value: jcs.Text(p.digest)}, jcs.Field{Name: "record", Value: jcs.Text(p.leaf)})
	c.ack("leeds", c.sign(d))
	for _, id := range []string{"lyon", "leeds", "turin"} {
		_, err := c.fetch(id, dealer, p)
		refused(t, err, "document_erased")
		_, err = c.handIn(id, dealer, p, p.content)
		refused(t, err, "document_erased")
	}
	c.run("mutual")
	_, err = c.fetch("mutual", dealer, p)
	refused(t, err, "document_erased")
	if c.stored("mutual", p) != "" {
		t.Error("a node that is back answers before it has deleted its copy")
	}
	c.eventually("no copy on any disk", func() bool { return c.stored("lyon", p) == "" })
	_, err = c.backup("lyon", filepath.Join(c.Cluster.Cluster.Path(), "after.backup")) // looked through with the rest
	must(t, err)
	traces := [][]byte{sealed[30:100], sealed[150:200], p.content[:50], p.key[:]} // its wrapped keys, its bytes sealed and plain, its opening
	must(t, filepath.WalkDir(c.Cluster.Cluster.Path(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if data, err := os.ReadFile(path); err == nil && slices.ContainsFunc(traces, func(b []byte) bool { return bytes.Contains(data, b) }) {
			t.Errorf("%s still has it", path)
		}
		return nil
	}))
	c.eventually("the confirmation of each node", func() bool {
		data, err := c.as("leeds", dealer).Get(t.Context(), client.HistoryPath(record.VehicleSubject(p.vin)))
		return err == nil && strings.Count(string(data), `document.erased/1`) == 5
	})

	// A node that has confirmed is set back to older files, and can't read its key for
	// documents: it deletes what is erased, and leaves the rest alone.
	good := c.photo(1000)
	_, err = c.handIn("mutual", dealer, good, good.content)
	must(t, err)
	c.StopNode("mutual")
	must(t, os.WriteFile(file, sealed, 0o600))
	keyPath := c.Cluster.Cluster.KeyPath("node/mutual", keyfile.UseDocuments)
	key, err := os.ReadFile(keyPath)
	must(t, err)
	must(t, os.WriteFile(keyPath, []byte("no key"), 0o600))
	c.run("mutual")
	_, err = c.fetch("mutual", dealer, good)
	refused(t, err, "no_document_key")
	if c.stored("mutual", p) != "" || c.stored("mutual", good) == "" {
		t.Errorf("the erased one is at %q, the good one at %q", c.stored("mutual", p), c.stored("mutual", good))
	}
	c.StopNode("mutual")
	must(t, os.WriteFile(keyPath, key, 0o600))
	c.run("mutual")
	_, err = c.fetch("mutual", dealer, good)
	must(t, err)
}

// A node that is removed from the log keeps no document.
func documentsOfARemovedNode(t *testing.T, c *testCluster) {
	p := c.photo(1000)
	_, err := c.handIn("mutual", dealer, p, p.content)
	must(t, err)
	if c.stored("mutual", p) == "" {
		t.Fatal("it has no copy")
	}
	newBoard(c).remove("mutual")
	refused(t, c.ended("mutual"), "node_removed")
	if c.stored("mutual", p) != "" {
		t.Error("it still has its copy")
	}
	c.eventually("a second copy at another node", func() bool { return len(c.kept("lyon", p)) == 2 })
}

// With one of its nodes gone a document is served, and soon has two copies again.
func documentAfterALoss(t *testing.T, c *testCluster) {
	var all []*paper
	for i := range 5 {
		p := c.photo(10_000 + i)
		_, err := c.handIn("lyon", dealer, p, p.content)
		must(t, err)
		all = append(all, p)
	}
	c.StopNode("lyon")
	for _, p := range all {
		c.eventually("copies at two other nodes", func() bool { return len(c.kept("turin", p)) == 2 })
		nodes := c.kept("turin", p)
		if got, err := c.fetch(nodes[0], dealer, p); err != nil || !bytes.Equal(got, p.content) {
			t.Errorf("at %s: %v", nodes[0], err)
		}
	}
}
