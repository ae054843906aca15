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

// DefaultShare is how many bytes a node keeps for one member, unless Config says
// otherwise.
const DefaultShare = 20 << 30

// Config is how a store is kept.
type Config struct {
	Dir   string
	Key   [32]byte                // wraps the keys of the documents
	NoKey error                   // why Key can't be had; then documents are only erased
	Share int64                   // bytes for the documents of one member; 0 for DefaultShare
	Room  func(bytes int64) error // says why there is no room on the disk; nil if there is always

	// Shared means that a running node may be using Dir, so Open must not remove its unfinished uploads.
	Shared bool
}

// Store keeps documents on one disk:
//
//	<author>/<leaf hash>-<digest>            a document, whole
//	<author>/<leaf hash>-<digest>.damaged    one that was found damaged
//	<author>/incoming-*                      one that is being written
type Store struct {
	cfg    Config
	before func() // unset but in tests: called before each change on the disk

	mu   sync.Mutex
	used map[string]int64 // by member, in bytes on the disk
}

const (
	incoming = "incoming-"
	damaged  = ".damaged"
)

// Open opens a store, or begins one. What a crash left half written is removed.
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

// walk shows all files of the store.
func (s *Store) walk(see func(author, path string, info fs.FileInfo) error) error {
	members, err := os.ReadDir(s.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the first document makes it
	}
	if err != nil {
		return failed(err)
	}
	for _, m := range members {
		author, err := url.PathUnescape(m.Name())
		if err != nil || !m.IsDir() {
			continue
		}
		files, err := os.ReadDir(filepath.Join(s.cfg.Dir, m.Name()))
		if err != nil {
			return failed(err)
		}
		for _, f := range files {
			info, err := f.Info()
			if errors.Is(err, fs.ErrNotExist) {
				continue // erased a moment ago
			}
			if err == nil {
				err = see(author, filepath.Join(s.cfg.Dir, m.Name(), f.Name()), info)
			}
			if err != nil {
				return failed(err)
			}
		}
	}
	return nil
}

// Names lists the documents that are kept, in the order of their names.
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

// Has reports whether the store has a copy whose key it can unwrap. Unlike Check, it does not read the content.
func (s *Store) Has(n Name) bool {
	f, err := os.Open(s.path(n))
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = s.unwrapKeys(f, n)
	return err == nil
}

// Used is how many bytes a member's documents take on the disk.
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

// reserve makes sure of the room for a document.
func (s *Store) reserve(member string, size int64) error {
	if s.cfg.Room != nil {
		if err := s.cfg.Room(size); err != nil {
			return err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used[member]+size > s.cfg.Share {
		return fault.New("share_full", "", fmt.Sprintf("the documents of %s take %d of the %d MiB that this node keeps for a member", member, s.used[member]>>20, s.cfg.Share>>20)).
			WithHint("erase documents that nobody needs, or ask the operators of the nodes for a larger share")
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

// ErrTooLarge refuses a document of so many bytes.
func ErrTooLarge(bytes int64) error {
	return fault.New("too_large", "", fmt.Sprintf("the document has %d bytes; nodes keep documents of up to %d", bytes, MaxBytes)).
		WithHint("hand it over yourself: the record proves which file is meant")
}

// Put keeps a document once it is whole, on the disk and proven to be what its
// record names; until then, and after any error, it is not there. key is that of
// the opening of a salted digest. Codes: document_other, too_large, share_full,
// disk_full and those of Config.Room.
func (s *Store) Put(d *Document, key record.CommitmentKey, content io.Reader) (err error) {
	if s.cfg.NoKey != nil {
		return s.cfg.NoKey
	}
	if d.Bytes > MaxBytes {
		return ErrTooLarge(d.Bytes)
	}
	size := sealedSize(d.most())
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
		return failed(err)
	}
	s.before()
	f, err := os.CreateTemp(s.dir(d.Name), incoming)
	if err != nil {
		return failed(err)
	}
	defer os.Remove(f.Name())
	err = s.seal(&steps{f, s.before}, d, key, content)
	if err == nil {
		s.before()
		err = failed(f.Sync())
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if info, serr := os.Stat(f.Name()); serr != nil {
		return failed(serr)
	} else if spare := size - info.Size(); spare > 0 { // of a value the size was not known
		s.free(d.Author, spare)
		size = info.Size()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, there := os.Lstat(s.path(d.Name))
	s.before()
	if err := os.Rename(f.Name(), s.path(d.Name)); err != nil {
		return failed(err)
	}
	kept = there != nil // else it took the place of the same document
	s.before()
	if err := durable.SyncDir(s.dir(d.Name)); err != nil {
		return failed(err)
	}
	s.removeLocked(d.Author, s.path(d.Name)+damaged)
	return nil
}

// steps tells of each write.
type steps struct {
	io.Writer
	before func()
}

func (w *steps) Write(p []byte) (int, error) {
	w.before()
	return w.Writer.Write(p)
}

// SetAside keeps a damaged document from counting as a copy. What is left of it
// stays until there is a whole one.
func (s *Store) SetAside(n Name) error {
	if err := os.Rename(s.path(n), s.path(n)+damaged); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return failed(err)
	}
	return failed(durable.SyncDir(s.dir(n)))
}

// Erase deletes a document with its key, and what is left of a damaged one. One
// that is not there is no error.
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
	return failed(durable.SyncDir(s.dir(n)))
}

// removeLocked deletes a file. Its key goes first: what a disk keeps of a deleted
// file can't be read then.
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
	return failed(err)
}

// EraseAll deletes all documents: of a node that is one no longer.
func EraseAll(dir string) error {
	s, err := Open(Config{Dir: dir})
	if err != nil {
		return err
	}
	all, err := s.Names()
	for _, n := range all {
		err = errors.Join(err, s.Erase(n))
	}
	return errors.Join(err, failed(os.RemoveAll(dir)))
}

// failed gives an error of the disk its code: disk_full, or none.
func failed(err error) error {
	if err = store.WriteError(err); err == nil || fault.Code(err) != "internal" {
		return err
	}
	return fmt.Errorf("documents on disk: %w", err)
}
