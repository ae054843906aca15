package documents

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

const (
	author   = "dealer.example/lyon"
	recordID = "01970000-0000-7000-8000-000000000001"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v (%s)", err, fault.Code(err))
	}
}

func wants(t testing.TB, err error, code string) {
	t.Helper()
	if err == nil || fault.Code(err) != code {
		t.Errorf("%v (%s), want the code %s", err, fault.Code(err), code)
	}
}

// documentOf returns the salted document metadata and key for content.
func documentOf(content []byte) (*Document, record.CommitmentKey) {
	var key record.CommitmentKey
	rand.Read(key[:])
	return documentWith(key, content)
}

func documentWith(key record.CommitmentKey, content []byte) (*Document, record.CommitmentKey) {
	sum := key.Hash(recordID, record.AttachmentField)
	sum.Write(content)
	leaf := sha256.Sum256(content)
	digest := sum.Sum(nil)
	return &Document{
		Name:       Name{Author: author, Leaf: hex.EncodeToString(leaf[:]), Sum: hex.EncodeToString(digest)},
		Attachment: record.Attachment{Bytes: int64(len(content)), Digest: record.FormatDigest(digest), Kind: "photo", MediaType: "image/jpeg", Salted: true},
		recordID:   recordID,
	}, key
}

func photo(size int) []byte {
	b := make([]byte, size)
	rand.Read(b)
	return b
}

func open(t testing.TB, dir string) *Store {
	t.Helper()
	s, err := Open(Config{Dir: dir, Key: [32]byte{7}})
	must(t, err)
	return s
}

func holds(t testing.TB, s *Store, d *Document, content []byte, key record.CommitmentKey) {
	t.Helper()
	f, err := s.Open(d)
	must(t, err)
	defer f.Close()
	if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, content) || f.Key != key {
		t.Errorf("read %d bytes back, %v", len(got), err)
	}
}

func TestDocumentsAreStored(t *testing.T) {
	t.Parallel()
	dir, content := t.TempDir(), photo(200_000)
	s := open(t, dir)
	d, key := documentOf(content)
	if _, err := s.Open(d); !errors.Is(err, fs.ErrNotExist) || s.Has(d.Name) {
		t.Errorf("before the upload: %v", err)
	}
	for range 2 { // a repeated upload is idempotent
		must(t, s.Put(d, key, bytes.NewReader(content)))
		holds(t, s, d, content, key)
		if used := s.Used(author); used != sealedSize(int64(len(content))) {
			t.Errorf("%d bytes are counted", used)
		}
	}
	other := open(t, dir)
	holds(t, other, d, content, key)
	if all, err := other.Names(); err != nil || len(all) != 1 || all[0] != d.Name || other.Used(author) != s.Used(author) {
		t.Errorf("after a restart: %v, %v, %d bytes", all, err, other.Used(author))
	}
	for name, data := range stored(t, dir) {
		if bytes.Contains(data, content[:64]) || bytes.Contains(data, key[:]) {
			t.Errorf("%s holds the document or its opening as plain bytes", name)
		}
	}
	if s, err := Open(Config{Dir: dir, Key: [32]byte{8}}); err != nil {
		t.Error(err)
	} else if _, err := s.Open(d); fault.Code(err) != "document_damaged" {
		t.Errorf("with another key: %v", err)
	}
}

func stored(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	all := map[string][]byte{}
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			all[path], err = os.ReadFile(path)
		}
		return err
	}))
	return all
}

// An upload that does not match the record leaves no files behind.
func TestOtherFilesAreRefused(t *testing.T) {
	t.Parallel()
	dir, content := t.TempDir(), photo(100_000)
	s := open(t, dir)
	d, key := documentOf(content)
	broken := errors.New("connection reset")
	for _, c := range []struct {
		what, code string
		key        record.CommitmentKey
		content    io.Reader
	}{
		{"another file", "document_other", key, bytes.NewReader(photo(len(content)))},
		{"too many bytes", "document_other", key, io.MultiReader(bytes.NewReader(content), bytes.NewReader([]byte("x")))},
		{"too few bytes", "document_other", key, bytes.NewReader(content[1:])},
		{"another opening", "document_other", record.CommitmentKey{}, bytes.NewReader(content)},
		{"a broken connection", "body", key, io.MultiReader(bytes.NewReader(content[:70_000]), errorReader{broken})},
	} {
		wants(t, s.Put(d, c.key, c.content), c.code)
		if s.Has(d.Name) || s.Used(author) != 0 || len(stored(t, dir)) != 0 {
			t.Errorf("%s leaves something behind", c.what)
		}
	}
	large := *d
	large.Bytes = MaxBytes + 1
	wants(t, s.Put(&large, key, bytes.NewReader(content)), "too_large")
	s.cfg.Share = 150_000
	must(t, s.Put(d, key, bytes.NewReader(content)))
	second, key := documentOf(photo(100_000))
	wants(t, s.Put(second, key, bytes.NewReader(content)), "share_full")
	s.cfg.Room = func(int64) error { return fault.New("disk_full", "", "no room") }
	wants(t, s.Put(second, key, bytes.NewReader(content)), "disk_full")
}

type errorReader struct{ err error }

func (r errorReader) Read([]byte) (int, error) { return 0, r.err }

// After a crash at any write, the document is either complete or absent, and is counted once.
func TestCrashesWhileADocumentIsWritten(t *testing.T) {
	t.Parallel()
	dir, content := t.TempDir(), photo(300_000)
	d, key := documentOf(content)
	s := open(t, dir)
	var left []string // the disk as it was at each crash
	s.before = func() {
		at := t.TempDir()
		must(t, os.CopyFS(at, os.DirFS(dir)))
		left = append(left, at)
	}
	must(t, s.Put(d, key, bytes.NewReader(content)))
	put := len(left)
	must(t, s.Erase(d.Name))
	whole := 0
	for i, at := range left {
		s := open(t, at)
		names, err := s.Names()
		must(t, err)
		if all := stored(t, at); len(names) == 0 {
			if len(all) != 0 || s.Used(author) != 0 {
				t.Errorf("crash %d: %d files are left, %d bytes counted", i, len(all), s.Used(author))
			}
		} else if i < put || s.Has(d.Name) { // erasure deletes the key first
			whole++
			holds(t, s, d, content, key)
		}
		if i >= put {
			must(t, s.Erase(d.Name))
		} else {
			must(t, s.Put(d, key, bytes.NewReader(content)))
			holds(t, s, d, content, key)
			if s.Used(author) != sealedSize(d.Bytes) {
				t.Errorf("crash %d: sent again, %d bytes are counted", i, s.Used(author))
			}
		}
	}
	if put < 10 || len(left)-put != 2 || whole == 0 || whole == len(left) {
		t.Errorf("%d crashes during the write and %d during the erasure; the document was complete after %d", put, len(left)-put, whole)
	}
}

// killedAt is the environment variable that selects the write at which TestKilledAtEachWrite's child process dies.
const killedAt = "TEST_KILLED_AT"

// Killing the process at any write of an upload leaves the document complete or absent. After a restart it is
// counted once.
func TestKilledAtEachWrite(t *testing.T) {
	content := bytes.Repeat([]byte("the leak "), 20_000)
	d, key := documentWith(record.CommitmentKey{7}, content)
	if at := os.Getenv(killedAt); at != "" {
		left, err := strconv.Atoi(at)
		must(t, err)
		s := open(t, os.Getenv("TEST_DIR"))
		s.before = func() {
			if left--; left == 0 {
				self, _ := os.FindProcess(os.Getpid())
				self.Kill()
				select {}
			}
		}
		must(t, s.Put(d, key, bytes.NewReader(content)))
		return
	}
	t.Parallel()
	for step, whole := 1, 0; ; step++ {
		dir := t.TempDir()
		cmd := exec.Command(os.Args[0], "-test.run", "^TestKilledAtEachWrite$")
		cmd.Env = append(os.Environ(), killedAt+"="+strconv.Itoa(step), "TEST_DIR="+dir)
		killed := cmd.Run() != nil
		s := open(t, dir)
		if s.Has(d.Name) {
			whole++
			holds(t, s, d, content, key)
		} else if len(stored(t, dir)) != 0 || s.Used(author) != 0 {
			t.Errorf("killed at write %d: files were left behind", step)
		}
		must(t, s.Put(d, key, bytes.NewReader(content)))
		if len(stored(t, dir)) != 1 || s.Used(author) != sealedSize(d.Bytes) {
			t.Errorf("killed at write %d and uploaded again: the document is counted twice", step)
		}
		if !killed {
			if step < 8 || whole < 2 {
				t.Errorf("killed %d times; the document was complete after %d", step-1, whole)
			}
			return
		}
	}
}

// A document never gets an executable file name, whatever metadata its author supplies.
func TestNamesOfFiles(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]string{"image/jpeg": "2-photo.jpg", "text/html": "2-photo", "application/x-msdownload": "2-photo", "../../x": "2-photo"} {
		d := Document{Attachment: record.Attachment{Kind: "photo", MediaType: kind}}
		if got := d.fileName(2); got != want {
			t.Errorf("%s: %s", kind, got)
		}
	}
	good := Name{Author: author, Leaf: strings.Repeat("a", 64), Sum: strings.Repeat("b", 64)}
	for _, n := range []Name{{"../x", good.Leaf, good.Sum}, {author, "../" + good.Leaf[3:], good.Sum}, {author, good.Leaf, strings.ToUpper(good.Sum)}, {author, good.Leaf, ""}} {
		if n.valid() || !good.valid() {
			t.Errorf("%+v was accepted as a document name", n)
		}
	}
}

// Any flipped bit is detected, and a corrupt document is replaced by an intact copy.
func TestFlippedBitsAreFound(t *testing.T) {
	t.Parallel()
	dir, content := t.TempDir(), photo(150_000)
	s := open(t, dir)
	d, key := documentOf(content)
	must(t, s.Put(d, key, bytes.NewReader(content)))
	sealed, err := os.ReadFile(s.path(d.Name))
	must(t, err)
	for i := range 200 {
		at := i
		if i >= headerSize {
			at = mathrand.IntN(len(sealed))
		}
		sealed[at] ^= 1 << (i % 8)
		must(t, os.WriteFile(s.path(d.Name), sealed, 0o600))
		if err := s.Check(d); fault.Code(err) != "document_damaged" {
			t.Errorf("a bit of byte %d flipped: %v", at, err)
		}
		sealed[at] ^= 1 << (i % 8)
	}
	must(t, os.WriteFile(s.path(d.Name), sealed[:len(sealed)-70_000], 0o600))
	wants(t, s.Check(d), "document_damaged")
	must(t, s.SetAside(d.Name))
	if s.Has(d.Name) {
		t.Error("a damaged document counts as a copy")
	}
	must(t, s.Put(d, key, bytes.NewReader(content)))
	holds(t, s, d, content, key)
	if len(stored(t, dir)) != 1 {
		t.Error("the corrupt copy was not deleted")
	}
	must(t, EraseAll(dir))
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}

// One scrub pass reports and quarantines a corrupt copy, deletes an erased document and retains an intact document.
func TestScrub(t *testing.T) {
	t.Parallel()
	s := open(t, t.TempDir())
	known := map[Name]*Document{}
	put := func() Name {
		content := photo(1000)
		d, key := documentOf(content)
		must(t, s.Put(d, key, bytes.NewReader(content)))
		known[d.Name] = d
		return d.Name
	}
	whole, flipped, erased := put(), put(), put()
	data, err := os.ReadFile(s.path(flipped))
	must(t, err)
	data[500] ^= 4
	must(t, os.WriteFile(s.path(flipped), data, 0o600))
	ctx, end := context.WithCancel(t.Context())
	defer end()
	var said strings.Builder
	NewCopies(Copies{Store: s, Log: slog.New(slog.NewTextHandler(&said, nil)), Nodes: func() (string, []Peer) { return author, nil },
		Find: func(n Name) (*Document, uint64, error) {
			switch n {
			case Name{}: // the round is over
				end()
			case erased:
				return nil, 0, fault.New("document_erased", "", "it is erased")
			}
			return known[n], 0, nil
		}}).Run(ctx, time.Millisecond)
	if !s.Has(whole) || s.Has(flipped) || s.Has(erased) || !strings.Contains(said.String(), flipped.Sum) {
		t.Errorf("still stored: intact %v, corrupt %v, erased %v; diagnostic log: %s", s.Has(whole), s.Has(flipped), s.Has(erased), &said)
	}
}
