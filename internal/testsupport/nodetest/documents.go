package nodetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Erase submits an erasure of a document on behalf of the document's author.
func (c *Harness) Erase(p *Document) {
	c.T.Helper()
	c.Enter(Dealer, rectype.DocumentErased, "vehicle/"+p.VIN,
		JSONBody(c.T, `{"basis":"request","digest":%q,"record":%q}`, p.Digest, p.Leaf))
}

// Uploaded creates a document and uploads it to the given node. If that node is not lyon, the second copy is stored
// on lyon, which is the author's node.
func (c *Harness) Uploaded(id string) *Document {
	c.T.Helper()
	p := c.Photo(5000)
	_, err := c.Upload(id, Dealer, p, p.Content)
	Must(c.T, err)
	return p
}

// MustServe checks that a node serves the documents intact.
func (c *Harness) MustServe(id string, all ...*Document) {
	c.T.Helper()
	for i, p := range all {
		if got, err := c.Download(id, Dealer, p); err != nil || !bytes.Equal(got, p.Content) {
			c.T.Errorf("document %d from %s: %d bytes, %v", i, id, len(got), err)
		}
	}
}

// Document is a document under test, and the record that names it.
type Document struct {
	Leaf, Digest string
	VIN          string
	Size         uint64 // a tree size that includes the record
	Key          record.CommitmentKey
	Content      []byte
}

// Photo submits a record with a salted attachment of the given size. It does not upload the document.
func (c *Harness) Photo(size int) *Document {
	c.T.Helper()
	p := &Document{Content: make([]byte, size)}
	rand.Read(p.Content)
	rand.Read(p.Key[:])
	p.VIN = NewVIN()
	d := c.Draft(p.VIN)
	text, err := d.Text()
	Must(c.T, err)
	digest := p.Key.Commit(d.ID, record.AttachmentField, string(p.Content))
	raw, err := base64.StdEncoding.DecodeString(digest)
	Must(c.T, err)
	p.Digest = hex.EncodeToString(raw)
	text, err = record.Attach(text, record.Attachment{Bytes: int64(size), Digest: digest, Kind: "photo", MediaType: "text/html", Salted: true})
	Must(c.T, err)
	note, err := record.Sign(text, c.DealerSigner)
	Must(c.T, err)
	answer := c.Ack("leeds", note)
	p.Leaf, p.Size = answer.Records[0].LeafHash, answer.Size
	return p
}

func (c *Harness) Upload(id, member string, p *Document, content []byte) (nodes []string, err error) {
	err = Retry(func() error {
		a, err := c.As(id, member).PutDocument(context.Background(), p.Leaf, p.Digest, p.Key, int64(len(content)), bytes.NewReader(content), p.Size)
		if err == nil {
			nodes = a.Nodes
		}
		return err
	})
	return nodes, err
}

func (c *Harness) Download(id, member string, p *Document) (content []byte, err error) {
	err = Retry(func() error {
		return c.As(id, member).Document(context.Background(), p.Leaf, p.Digest, func(key record.CommitmentKey, in io.Reader) (err error) {
			if key != p.Key {
				c.T.Error("the document was served with the wrong opening")
			}
			content, err = io.ReadAll(in)
			return err
		})
	})
	return content, err
}

// DocumentPath returns the path of a document's file on a node, or "" if there is none.
func (c *Harness) DocumentPath(id string, p *Document) (path string) {
	c.T.Helper()
	Must(c.T, filepath.WalkDir(c.Cluster.Cluster.DataPath(id), func(at string, e fs.DirEntry, err error) error {
		if strings.HasSuffix(at, p.Leaf+"-"+p.Digest) {
			path = at
		}
		return err
	}))
	return path
}
