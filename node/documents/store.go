package documents

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
)

// DefaultShare is the default quota, in bytes, for one member's documents on a node.
const DefaultShare = 20 << 30

// Config configures a Store.
type Config struct {
	Dir   string
	Key   [32]byte                // wraps the keys of the documents
	NoKey error                   // the reason why Key is unavailable, if it is; the store can then only erase documents
	Share int64                   // quota per member, in bytes; 0 for DefaultShare
	Room  func(bytes int64) error // checks for free disk space; may be nil

	// Shared means that a running node may be using Dir, so Open must not remove its unfinished uploads.
	Shared bool
}

// Store holds documents in a directory:
//
//	<author>/<leaf hash>-<digest>          a complete document
//	<author>/<leaf hash>-<digest>.damaged  a copy that failed verification
//	<author>/incoming-*                    an upload in progress
type Store struct {
	cfg    Config
	before func() // test hook, called before each change on disk

	mu   sync.Mutex
	used map[string]int64 // maps each member to the bytes that its documents occupy
}

const (
	incoming = "incoming-"
	damaged  = ".damaged"
)

// Open opens a store, which need not exist yet, and removes uploads that a crash interrupted.
func Open(cfg Config) (*Store, error) {
	cfg.Share = cmp.Or(cfg.Share, DefaultShare)
	s := &Store{cfg: cfg, before: func() {}, used: map[string]int64{}}
	return s, s.walk(func(author, path string, info fs.FileInfo) error {
		if strings.HasPrefix(info.Name(), incoming) && !cfg.Shared {
			return os.Remove(path)
		}
		s.used[author] += info.Size()
		return nil
	})
}

// walk invokes the callback for each file in the store.
func (s *Store) walk(see func(author, path string, info fs.FileInfo) error) error {
	members, err := os.ReadDir(s.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the first upload creates the directory
	}
	if err != nil {
		return diskError(err)
	}
	for _, m := range members {
		author, err := url.PathUnescape(m.Name())
		if err != nil || !m.IsDir() {
			continue
		}
		files, err := os.ReadDir(filepath.Join(s.cfg.Dir, m.Name()))
		if err != nil {
			return diskError(err)
		}
		for _, f := range files {
			info, err := f.Info()
			if errors.Is(err, fs.ErrNotExist) {
				continue // the file was erased after the directory was listed
			}
			if err == nil {
				err = see(author, filepath.Join(s.cfg.Dir, m.Name(), f.Name()), info)
			}
			if err != nil {
				return diskError(err)
			}
		}
	}
	return nil
}

// Names lists the stored documents in name order.
func (s *Store) Names() (all []Name, err error) {
	err = s.walk(func(author, path string, _ fs.FileInfo) error {
		leaf, sum, ok := strings.Cut(filepath.Base(path), "-")
		if ok && len(leaf) == 64 && len(sum) == 64 {
			all = append(all, Name{Author: author, Leaf: leaf, Sum: sum})
		}
		return nil
	})
	return all, err
}

func (s *Store) dir(n Name) string { return filepath.Join(s.cfg.Dir, url.PathEscape(n.Author)) }

func (s *Store) path(n Name) string { return filepath.Join(s.dir(n), n.Leaf+"-"+n.Sum) }

// Has reports whether the store has a copy of a document and can unwrap the copy's key. Unlike Check, it does not
// read the content.
func (s *Store) Has(n Name) bool {
	f, err := os.Open(s.path(n))
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = s.unwrapKeys(f, n)
	return err == nil
}

// Used returns the disk space, in bytes, that a member's documents occupy.
func (s *Store) Used(member string) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.used[member]
}

// Size returns the disk space, in bytes, that all documents occupy.
func (s *Store) Size() (total int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, used := range s.used {
		total += used
	}
	return total
}

// reserve checks the free disk space and charges size to the member's quota.
func (s *Store) reserve(member string, size int64) error {
	if s.cfg.Room != nil {
		if err := s.cfg.Room(size); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used[member]+size > s.cfg.Share {
		return fault.New("share_full", "", fmt.Sprintf("the documents of %s use %d of the %d MiB that this node allows per member", member, s.used[member]>>20, s.cfg.Share>>20)).
			WithHint("erase documents that are no longer needed, or ask the node operators for a larger quota")
	}
	s.used[member] += size
	return nil
}

func (s *Store) free(member string, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used[member] -= size; s.used[member] == 0 {
		delete(s.used, member)
	}
}

// ErrTooLarge returns the error for a document that exceeds MaxBytes.
func ErrTooLarge(bytes int64) error {
	return fault.New("too_large", "", fmt.Sprintf("the document has %d bytes; nodes store documents of up to %d", bytes, MaxBytes)).
		WithHint("send the file to its recipient directly; the record still proves its authenticity")
}

// Put stores a document atomically: it becomes visible only once it is complete, synced and verified against its
// record. key is the opening key of a salted digest. Codes: document_other, too_large, share_full, disk_full, and
// any from Config.Room.
func (s *Store) Put(d *Document, key record.CommitmentKey, content io.Reader) (err error) {
	if s.cfg.NoKey != nil {
		return s.cfg.NoKey
	}
	if d.Bytes > MaxBytes {
		return ErrTooLarge(d.Bytes)
	}
	size := sealedSize(d.maxSize())
	if err := s.reserve(d.Author, size); err != nil {
		return err
	}
	kept := false
	defer func() {
		if !kept {
			s.free(d.Author, size)
		}
	}()
	s.before()
	if err := durable.MkdirAll(s.dir(d.Name), 0o700); err != nil {
		return diskError(err)
	}
	s.before()
	f, err := os.CreateTemp(s.dir(d.Name), incoming)
	if err != nil {
		return diskError(err)
	}
	defer os.Remove(f.Name())
	err = s.seal(&hookedWriter{f, s.before}, d, key, content)
	if err == nil {
		s.before()
		err = diskError(f.Sync())
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if info, serr := os.Stat(f.Name()); serr != nil {
		return diskError(serr)
	} else if spare := size - info.Size(); spare > 0 {
		// The size of a committed value is not known in advance, so the maximum was reserved. Release the unused
		// part.
		s.free(d.Author, spare)
		size = info.Size()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, there := os.Lstat(s.path(d.Name))
	s.before()
	if err := os.Rename(f.Name(), s.path(d.Name)); err != nil {
		return diskError(err)
	}
	kept = there != nil // replacing an existing copy uses no extra quota
	s.before()
	if err := durable.SyncDir(s.dir(d.Name)); err != nil {
		return diskError(err)
	}
	s.removeLocked(d.Author, s.path(d.Name)+damaged)
	return nil
}

// hookedWriter calls a test hook before each write.
type hookedWriter struct {
	io.Writer
	before func()
}

func (w *hookedWriter) Write(p []byte) (int, error) {
	w.before()
	return w.Writer.Write(p)
}

// SetAside renames a corrupt file so that it no longer counts as a copy. The file is retained until an intact copy
// replaces it.
func (s *Store) SetAside(n Name) error {
	if err := os.Rename(s.path(n), s.path(n)+damaged); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return diskError(err)
	}
	return diskError(durable.SyncDir(s.dir(n)))
}

// Erase deletes a document and its key, including any corrupt copy. It succeeds if the document is absent.
func (s *Store) Erase(n Name) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	path := s.path(n)
	_, whole := os.Lstat(path)
	if _, rest := os.Lstat(path + damaged); errors.Is(whole, fs.ErrNotExist) && errors.Is(rest, fs.ErrNotExist) {
		return nil
	}
	if err := errors.Join(s.removeLocked(n.Author, path), s.removeLocked(n.Author, path+damaged)); err != nil {
		return err
	}
	return diskError(durable.SyncDir(s.dir(n)))
}

// removeLocked deletes a file. It overwrites the key first, so that blocks left on the disk cannot be decrypted.
func (s *Store) removeLocked(author, path string) error {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		s.before()
		err = overwriteKey(path)
	}
	if err == nil {
		s.before()
		err = os.Remove(path)
	}
	if err == nil {
		s.used[author] -= info.Size()
	}
	return diskError(err)
}

// EraseAll deletes all documents and the store's directory.
func EraseAll(dir string) error {
	s, err := Open(Config{Dir: dir})
	if err != nil {
		return err
	}
	all, err := s.Names()
	for _, n := range all {
		err = errors.Join(err, s.Erase(n))
	}
	return errors.Join(err, diskError(os.RemoveAll(dir)))
}

// diskError adds the code disk_full to an error where that applies.
func diskError(err error) error {
	if err = store.WriteError(err); err == nil || fault.Code(err) != "internal" {
		return err
	}
	return fmt.Errorf("documents on disk: %w", err)
}
