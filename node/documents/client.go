package documents

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Opening returns the opening of a salted document. If the document is a file rather than a value, pass an empty
// value.
func (d *Document) Opening(key record.CommitmentKey, value string) record.Opening {
	return record.Opening{Commitment: d.Digest, Field: cmp.Or(d.Field, record.AttachmentField), Key: key, Record: d.recordID, Value: value}
}

// Paper is a document that is ready to upload.
type Paper struct {
	Document
	Key  record.CommitmentKey // the opening key, if the digest is salted
	Size int64
	Open func() (io.ReadCloser, error)
}

// FilePaper prepares a file for upload.
func FilePaper(d Document, key record.CommitmentKey, path string) Paper {
	return Paper{d, key, d.Bytes, func() (io.ReadCloser, error) {
		f, err := os.Open(path)
		if err != nil {
			return nil, fault.New("file", path, "cannot read the file").Because(files.Bare(err))
		}
		return f, nil
	}}
}

// Opened prepares a record's committed values for upload. It skips values that have no matching opening.
func Opened(r *record.Record, openings []record.Opening) (values []Paper) {
	for _, d := range Of(r) {
		i := slices.IndexFunc(openings, func(o record.Opening) bool {
			return d.Field == o.Field && o.Record == r.ID && o.Commitment == d.Digest && o.Fits()
		})
		if i < 0 {
			continue
		}
		o := openings[i]
		values = append(values, Paper{d, o.Key, int64(len(o.Value)), func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(o.Value)), nil }})
	}
	return values
}

// Taker accepts uploads. It is implemented by *node.Node and *client.Client.
type Taker interface {
	PutDocument(ctx context.Context, leaf, digest string, key record.CommitmentKey, bytes int64, content io.Reader, size uint64) (*client.HandedInAnswer, error)
}

// NotYet reports whether an upload failed because the log's rules or the node's version do not support documents.
func NotYet(err error) bool {
	return err != nil && slices.Contains([]string{"not_allowed", "not_found", "no_document"}, fault.Code(err))
}

// Send uploads the document, retrying after temporary errors.
func (p *Paper) Send(ctx context.Context, to Taker) (out *client.HandedInAnswer, err error) {
	return out, client.Again(ctx, func() error {
		content, err := p.Open()
		if err != nil {
			return err
		}
		defer content.Close()
		out, err = to.PutDocument(ctx, p.Leaf, p.Sum, p.Key, p.Size, content, 0)
		return err
	})
}

// Missing counts, for each record, the attachments that are not stored on any node. The result is keyed by leaf
// hash. Missing starts with the newest record and gives up after two seconds.
func Missing(ctx context.Context, c *client.Client, results []verify.Result) map[[32]byte]int {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	missing := map[[32]byte]int{}
	for _, e := range slices.Backward(results) {
		if e.Record == nil || len(e.Record.Attachments()) == 0 {
			continue
		}
		a, err := c.Documents(ctx, verify.Hex(e.Record.Hash))
		if err != nil {
			break
		}
		n := 0
		for _, d := range a.Documents {
			if d.Field == "" && d.State == client.DocumentMissing {
				n++
			}
		}
		missing[e.Record.Hash] = n
	}
	return missing
}

// FetchValue downloads a value and verifies it against the record's commitment.
func FetchValue(ctx context.Context, c *client.Client, d *Document) (o record.Opening, err error) {
	err = client.Again(ctx, func() error {
		return c.Document(ctx, d.Leaf, d.Sum, func(key record.CommitmentKey, in io.Reader) error {
			value, err := io.ReadAll(io.LimitReader(in, d.maxSize()+1))
			o = d.Opening(key, string(value))
			return err
		})
	})
	if err == nil && !o.Fits() {
		err = fault.New("unexpected", c.Address, "the node sent a value that does not match the record").WithHint("use another node, and notify this node's operator")
	}
	return o, err
}

// Match finds the document in a record that matches the file at path. A salted document matches only if its opening
// is supplied. Code: document_other.
func Match(r *record.Record, path string, openings []record.Opening) (*Paper, error) {
	type candidate struct {
		Document
		key record.CommitmentKey
		sum hash.Hash
	}
	var candidates []candidate
	var into []io.Writer
	add := func(d Document, key record.CommitmentKey) {
		c := candidate{d, key, d.hash(key)}
		candidates, into = append(candidates, c), append(into, c.sum)
	}
	for _, d := range Of(r) {
		if !d.Salted {
			add(d, record.CommitmentKey{})
			continue
		}
		for _, o := range openings {
			if o.Commitment == d.Digest && o.Record == d.recordID {
				add(d, o.Key)
			}
		}
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fault.New("file", path, "cannot read the file").Because(files.Bare(err))
	}
	defer f.Close()
	size, err := io.Copy(io.MultiWriter(into...), f)
	if err != nil {
		return nil, fault.New("file", path, "cannot read the file").Because(files.Bare(err))
	}
	for _, c := range candidates {
		if c.Bytes == size && record.FormatDigest(c.sum.Sum(nil)) == c.Digest {
			p := FilePaper(c.Document, c.key, path)
			return &p, nil
		}
	}
	return nil, fault.New("document_other", path, "the record names no such file").
		WithHint("use the exact file that was attached; a salted attachment also needs its opening, " + path + ".opening")
}

// Fetch downloads a document, verifies it against the record, and saves it as a new file in dir.
func Fetch(ctx context.Context, c *client.Client, d *Document, number int, dir string) (path string, key record.CommitmentKey, err error) {
	path = filepath.Join(dir, d.fileName(number))
	if _, err := os.Lstat(path); err == nil {
		return path, key, fault.New("file", path, "the file already exists and was not overwritten").WithHint("specify another directory with -o")
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return path, key, fault.New("file", dir, "cannot create the directory").Because(files.Bare(err))
	}
	unwritten := func(err error) error {
		return fault.New("file", path, "cannot write the file").Because(files.Bare(err))
	}
	f, err := os.CreateTemp(dir, ".document-*")
	if err != nil {
		return path, key, unwritten(err)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	var sum hash.Hash
	err = client.Again(ctx, func() error {
		return c.Document(ctx, d.Leaf, d.Sum, func(k record.CommitmentKey, in io.Reader) error {
			if err := errors.Join(f.Truncate(0), rewind(f)); err != nil {
				return unwritten(err)
			}
			key, sum = k, d.hash(k)
			_, err := io.Copy(io.MultiWriter(f, sum), io.LimitReader(in, MaxBytes+1))
			return err
		})
	})
	if err != nil {
		return path, key, err
	}
	if record.FormatDigest(sum.Sum(nil)) != d.Digest {
		return path, key, fault.New("unexpected", c.Address, "the node sent a document that does not match the record").WithHint("use another node, and notify this node's operator")
	}
	if err := errors.Join(f.Sync(), os.Rename(f.Name(), path)); err != nil {
		return path, key, unwritten(err)
	}
	return path, key, nil
}

func rewind(f *os.File) error {
	_, err := f.Seek(0, io.SeekStart)
	return err
}

// fileName returns the name for a downloaded document. Active content such as HTML gets no extension, so that
// opening the file does not execute it.
func (d *Document) fileName(number int) string {
	return fmt.Sprintf("%d-%s%s", number, d.Kind, media.Extension(d.MediaType))
}
