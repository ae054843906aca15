package documents

import (
	"bytes"
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"hash"
	"io"
	"os"

	"github.com/minio/sio"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// A file begins with this line and the wrapped keys: 32 bytes that the document is
// encrypted with, and the 32 of its opening, AES-256-GCM with a random nonce before
// them. The rest is the document in the DARE format 2.0.
const magic = "milepost/document@v1\n"

const (
	wrapped    = 12 + 64 + 16
	headerSize = len(magic) + wrapped
)

func sealedSize(bytes int64) int64 {
	n, _ := sio.EncryptedSize(uint64(bytes)) // it fits: see MaxBytes
	return int64(headerSize) + int64(n)
}

func dare(key []byte) sio.Config {
	return sio.Config{MinVersion: sio.Version20, MaxVersion: sio.Version20, CipherSuites: []byte{sio.AES_256_GCM}, Key: key}
}

func (s *Store) wrapping() cipher.AEAD {
	block, err := aes.NewCipher(s.cfg.Key[:])
	if err != nil {
		panic(err) // the key has 32 bytes
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic(err)
	}
	return aead
}

// bound ties the keys to their document: they open no other.
func (n Name) bound() []byte { return []byte(n.Author + "\n" + n.Leaf + "\n" + n.Sum) }

// seal writes a document encrypted, and checks on the way that it is the one meant.
func (s *Store) seal(to io.Writer, d *Document, opening record.CommitmentKey, content io.Reader) error {
	keys := make([]byte, 32, 64)
	rand.Read(keys)
	out, err := sio.EncryptWriter(to, dare(keys))
	if err != nil {
		return err
	}
	if _, err := to.Write(s.wrapping().Seal([]byte(magic), nil, append(keys, opening[:]...), d.bound())); err != nil {
		return failed(err)
	}
	from := d.Checked(opening, content)
	if _, err := io.Copy(out, from); err != nil {
		return cmp.Or(from.err, failed(err))
	}
	return failed(out.Close())
}

// Checking reads a document, and ends in an error unless it is the one that was meant.
type Checking struct {
	from io.Reader
	d    *Document
	sum  hash.Hash
	n    int64
	err  error // of what is read, and not of the disk that it goes to
}

// Checked reads content as this document. Codes: document_other, body.
func (d *Document) Checked(opening record.CommitmentKey, content io.Reader) *Checking {
	return &Checking{from: io.LimitReader(content, d.most()+1), d: d, sum: d.hash(opening)}
}

func (c *Checking) Read(p []byte) (n int, err error) {
	n, err = c.from.Read(p)
	c.sum.Write(p[:n])
	c.n += int64(n)
	switch {
	case err != nil && err != io.EOF:
		c.err = fault.New("body", "", "the document broke off").Because(err)
	case err == io.EOF && (!c.d.May(c.n) || record.FormatDigest(c.sum.Sum(nil)) != c.d.Digest):
		c.err = fault.New("document_other", "", "this is not the document that the record names").
			WithHint("the very file is needed, and of a salted one the opening that was made with it")
	}
	return n, cmp.Or(c.err, err)
}

// errDamaged is of a file that does not open, or is not what it should be.
var errDamaged = fault.New("document_damaged", "", "this node's copy of the document is damaged").WithHint("ask another node, or this one again in a minute")

// File is a document that is being read.
type File struct {
	io.Reader
	Key   record.CommitmentKey // of the opening, if its digest is salted
	Bytes int64
	file  *os.File
}

func (f *File) Close() error { return f.file.Close() }

// Open opens a document once it has read all of it, so that nobody is handed half
// of one. Codes: document_damaged; errors.Is tells fs.ErrNotExist.
func (s *Store) Open(d *Document) (*File, error) {
	f, err := os.Open(s.path(d.Name))
	if err != nil {
		return nil, err
	}
	out, err := s.open(f, d)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return out, nil
}

// unwrapKeys reads a file's header and returns the content key followed by the opening key.
func (s *Store) unwrapKeys(f *os.File, n Name) ([]byte, error) {
	if s.cfg.NoKey != nil {
		return nil, s.cfg.NoKey
	}
	header := make([]byte, headerSize)
	if _, err := io.ReadFull(f, header); err != nil || !bytes.HasPrefix(header, []byte(magic)) {
		return nil, errDamaged
	}
	keys, err := s.wrapping().Open(nil, nil, header[len(magic):], n.bound())
	if err != nil {
		return nil, errDamaged
	}
	return keys, nil
}

func (s *Store) open(f *os.File, d *Document) (*File, error) {
	keys, err := s.unwrapKeys(f, d.Name)
	if err != nil {
		return nil, err
	}
	out := &File{file: f, Key: record.CommitmentKey(keys[32:])}
	sum := d.hash(out.Key)
	for _, to := range []io.Writer{sum, nil} {
		if _, err := f.Seek(int64(headerSize), io.SeekStart); err != nil {
			return nil, err
		}
		if out.Reader, err = sio.DecryptReader(f, dare(keys[:32])); err != nil {
			return nil, err
		}
		if to == nil {
			break
		}
		if out.Bytes, err = io.Copy(to, out.Reader); err != nil || !d.May(out.Bytes) || record.FormatDigest(sum.Sum(nil)) != d.Digest {
			return nil, errDamaged
		}
	}
	return out, nil
}

// Check reads a document as Open does.
func (s *Store) Check(d *Document) error {
	f, err := s.Open(d)
	if err != nil {
		return err
	}
	return f.Close()
}

// overwriteKey makes a file one that nobody can read.
func overwriteKey(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, wrapped), int64(len(magic)))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
