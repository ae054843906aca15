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

// A document's file starts with the string magic and a random nonce. Two 32-byte keys follow, wrapped with
// AES-256-GCM: the content key and the opening key. The rest of the file is the content, encrypted in DARE 2.0
// format.
const magic = "milepost/document@v1\n"

const (
	wrapped    = 12 + 64 + 16
	headerSize = len(magic) + wrapped
)

func sealedSize(bytes int64) int64 {
	n, _ := sio.EncryptedSize(uint64(bytes)) // cannot overflow, because a document has at most MaxBytes
	return int64(headerSize) + int64(n)
}

func dare(key []byte) sio.Config {
	return sio.Config{MinVersion: sio.Version20, MaxVersion: sio.Version20, CipherSuites: []byte{sio.AES_256_GCM}, Key: key}
}

func (s *Store) wrapping() cipher.AEAD {
	block, err := aes.NewCipher(s.cfg.Key[:])
	if err != nil {
		panic(err) // unreachable, because the key always has 32 bytes
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		panic(err)
	}
	return aead
}

// associatedData binds the wrapped keys to their document.
func (n Name) associatedData() []byte { return []byte(n.Author + "\n" + n.Leaf + "\n" + n.Sum) }

// seal encrypts a document while verifying it against its digest.
func (s *Store) seal(to io.Writer, d *Document, opening record.CommitmentKey, content io.Reader) error {
	keys := make([]byte, 32, 64)
	rand.Read(keys)
	out, err := sio.EncryptWriter(to, dare(keys))
	if err != nil {
		return err
	}
	if _, err := to.Write(s.wrapping().Seal([]byte(magic), nil, append(keys, opening[:]...), d.associatedData())); err != nil {
		return diskError(err)
	}
	from := d.Checked(opening, content)
	if _, err := io.Copy(out, from); err != nil {
		return cmp.Or(from.err, diskError(err))
	}
	return diskError(out.Close())
}

// Checking is a reader that fails at the end unless the content matches the document's digest.
type Checking struct {
	from io.Reader
	d    *Document
	sum  hash.Hash
	n    int64
	// err is set if the content could not be read or verified, so that callers can distinguish this from a disk
	// error.
	err error
}

// Checked returns a reader that verifies content against the document. Codes: document_other, body.
func (d *Document) Checked(opening record.CommitmentKey, content io.Reader) *Checking {
	return &Checking{from: io.LimitReader(content, d.maxSize()+1), d: d, sum: d.hash(opening)}
}

func (c *Checking) Read(p []byte) (n int, err error) {
	n, err = c.from.Read(p)
	c.sum.Write(p[:n])
	c.n += int64(n)
	switch {
	case err != nil && err != io.EOF:
		c.err = fault.New("body", "", "the document transfer was interrupted").Because(err)
	case err == io.EOF && (!c.d.May(c.n) || record.FormatDigest(c.sum.Sum(nil)) != c.d.Digest):
		c.err = fault.New("document_other", "", "this is not the document that the record names").
			WithHint("use the exact file that was attached; a salted attachment also needs its opening")
	}
	return n, cmp.Or(c.err, err)
}

// errDamaged means that a file cannot be decrypted or does not match its digest.
var errDamaged = fault.New("document_damaged", "", "this node's copy of the document is corrupt").WithHint("use another node, or try again in a minute")

// File is a document that is being read.
type File struct {
	io.Reader
	Key   record.CommitmentKey // the opening key, if the digest is salted
	Bytes int64
	file  *os.File
}

func (f *File) Close() error { return f.file.Close() }

// Open verifies a whole document before returning a reader for it. It fails with document_damaged, or with
// fs.ErrNotExist if there is no copy.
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
	keys, err := s.wrapping().Open(nil, nil, header[len(magic):], n.associatedData())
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

// Check verifies a stored document.
func (s *Store) Check(d *Document) error {
	f, err := s.Open(d)
	if err != nil {
		return err
	}
	return f.Close()
}

// overwriteKey makes a file unreadable by zeroing its wrapped keys.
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
