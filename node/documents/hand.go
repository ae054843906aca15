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

// Opening is that of a salted document, as a file of openings has it. value is "" but
// for what is no file.
func (d *Document) Opening(key record.CommitmentKey, value string) record.Opening {
	return record.Opening{Commitment: d.Digest, Field: cmp.Or(d.Field, record.AttachmentField), Key: key, Record: d.recordID, Value: value}
}

// Paper is a document in the hands of its author.
type Paper struct {
	Document
	Key  record.CommitmentKey // of its opening, if it is salted
	Size int64
	Open func() (io.ReadCloser, error)
}

// FilePaper is the paper that a file is.
func FilePaper(d Document, key record.CommitmentKey, path string) Paper {
	return Paper{d, key, d.Bytes, func() (io.ReadCloser, error) {
		f, err := os.Open(path)
		if err != nil {
			return nil, fault.New("file", path, "it cannot be read").Because(files.Bare(err))
		}
		return f, nil
	}}
}

// Opened lists the values that a record commits to and openings open.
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

// Taker is who papers are handed to: a node, or its client.
type Taker interface {
	PutDocument(ctx context.Context, leaf, digest string, key record.CommitmentKey, bytes int64, content io.Reader, size uint64) (*client.HandedInAnswer, error)
}

// NotYet reports whether an error of handing in says that the rules of the log, or the
// program of the node, are of before documents. That is no trouble of the document's.
func NotYet(err error) bool {
	return err != nil && slices.Contains([]string{"not_allowed", "not_found", "no_document"}, fault.Code(err))
}

// Send hands a paper in, again and again while the node says "in a moment".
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

// Missing counts the files of records that no node has, by leaf hash. It asks about the
// newest first, and leaves out what the node does not tell within two seconds.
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

// FetchValue gets a value, once it has proved to be the one that the record commits to.
func FetchValue(ctx context.Context, c *client.Client, d *Document) (o record.Opening, err error) {
	err = client.Again(ctx, func() error {
		return c.Document(ctx, d.Leaf, d.Sum, func(key record.CommitmentKey, in io.Reader) error {
			value, err := io.ReadAll(io.LimitReader(in, d.most()+1))
			o = d.Opening(key, string(value))
			return err
		})
	})
	if err == nil && !o.Fits() {
		err = fault.New("unexpected", c.Address, "the node sent another value than the record commits to").WithHint("ask another node, and tell this one's operator")
	}
	return o, err
}

// Match finds out which document of a record a file is. Only its opening can tell for
// one that is salted. Code: document_other.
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
		return nil, fault.New("file", path, "it cannot be read").Because(files.Bare(err))
	}
	defer f.Close()
	size, err := io.Copy(io.MultiWriter(into...), f)
	if err != nil {
		return nil, fault.New("file", path, "it cannot be read").Because(files.Bare(err))
	}
	for _, c := range candidates {
		if c.Bytes == size && record.FormatDigest(c.sum.Sum(nil)) == c.Digest {
			p := FilePaper(c.Document, c.key, path)
			return &p, nil
		}
	}
	return nil, fault.New("document_other", path, "the record names no such file").
		WithHint("the very file is needed, and of a salted one the opening that was made with it: " + path + ".opening")
}

// Fetch gets a document from a node into a new file of a directory, once it has
// proved to be the one that the record names. It returns its path.
func Fetch(ctx context.Context, c *client.Client, d *Document, number int, dir string) (path string, key record.CommitmentKey, err error) {
	path = filepath.Join(dir, d.fileName(number))
	if _, err := os.Lstat(path); err == nil {
		return path, key, fault.New("file", path, "there is a file of this name, and it stays").WithHint("name another directory with -o")
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return path, key, fault.New("file", dir, "the directory cannot be made").Because(files.Bare(err))
	}
	unwritten := func(err error) error { return fault.New("file", path, "it cannot be written").Because(files.Bare(err)) }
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
		return path, key, fault.New("unexpected", c.Address, "the node sent another document than the record names").WithHint("ask another node, and tell this one's operator")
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

// fileName names the file of a document. What would run when it is opened, such as
// HTML, gets no ending by which it would.
func (d *Document) fileName(number int) string {
	return fmt.Sprintf("%d-%s%s", number, d.Kind, media.Extension(d.MediaType))
}
