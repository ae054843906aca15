package store

import (
	"errors"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/milepost-log/milepost/certs/fault"
)

// Defaults of Config.
const (
	DefaultMaxUnapplied = 32 << 20
	DefaultMaxWait      = 5 * time.Second
)

// Config holds the options for Open. The zero value is usable.
type Config struct {
	// Applied returns the index of the last entry persisted in the tree. If it is nil, the store relies on calls to
	// NoteApplied.
	Applied func() uint64
	// Committed returns Raft's commit index, or 0 if Raft is not running. If it is nil, StoreLogs applies no
	// backpressure. Applied and Committed may be called from Raft's main loop, and must not wait for Raft.
	Committed func() uint64

	// Check validates each entry before it is stored. An error rejects the whole batch. Check must not retain or
	// modify the entry.
	Check func(*raft.Log) error
	// Storing is called just before validated entries are written, with the index and term of the preceding entry.
	// It must not block.
	Storing func(before, term uint64, logs []*raft.Log)
	// Failed is called with each error from StoreLogs, DeleteRange, Set and SetUint64 before the error is returned.
	// The callback is needed because Raft merely logs most of these errors. In addition, Raft's cached last index
	// becomes wrong if entries are rejected after a truncation. Failed runs in Raft's main loop, so it must stop or
	// restart Raft from another goroutine.
	Failed func(error)

	// Damaged is called when a read finds a corrupt entry. It may be called from any goroutine and must not block.
	Damaged func(index uint64)

	// Begin is called at the start of each write, and the function that it returns is called when the write
	// completes or fails. It may be called from any goroutine.
	Begin func() (end func())

	MaxUnapplied int           // backlog in bytes above which StoreLogs blocks; 0 means DefaultMaxUnapplied
	MaxWait      time.Duration // longest time for which StoreLogs blocks; 0 means DefaultMaxWait

	// ReadOnly opens the file without writing to it. Several processes may do so concurrently.
	ReadOnly bool
	// Lenient allows a read-only ledger to open even if its last entry is corrupt, so that the damage can be
	// diagnosed.
	Lenient bool
	// MaxSize limits the file size in bytes, so that tests can simulate a full disk. 0 means no limit.
	MaxSize int
}

// Counters holds cumulative statistics since Open.
type Counters struct {
	Entries   atomic.Uint64 // entries stored
	Bytes     atomic.Uint64 // encoded size of the entries stored
	Truncated atomic.Uint64 // entries deleted from the end
	Syncs     atomic.Uint64 // write transactions, each synced
	Refused   atomic.Uint64 // calls rejected because of entry order, entry format or Config.Check
	Waits     atomic.Uint64 // calls of StoreLogs that waited
	Overdue   atomic.Uint64 // waits that timed out after MaxWait
}

// Store is a ledger: a raft.LogStore and raft.StableStore on one file. It is
// safe for concurrent use.
type Store struct {
	Counters Counters

	db  *bolt.DB
	cfg Config

	writing sync.Mutex // serialises writes, which Raft makes from two goroutines

	mu       sync.RWMutex // guards the fields below
	last     uint64       // index of the last entry, 0 for none
	lastTerm uint64
	floor    uint64 // see Floor
	broken   error  // commit failure that prevents further writes

	unapplied throttle
}

// mapSize is the minimum initial memory mapping, in bytes.
var mapSize int64 = 64 << 30

// OpenMapped opens a bbolt file for writing, with a memory mapping much larger than the file. This avoids remapping,
// which waits for all readers and so could block for hours during a backup. OpenMapped uses the default mapping if
// address space is limited (ulimit -v). It also does so on Windows, where the file would grow to the size of the
// mapping.
func OpenMapped(path string, options *bolt.Options) (*bolt.DB, error) {
	if bits.UintSize == 64 && runtime.GOOS != "windows" {
		size := mapSize
		if info, err := os.Stat(path); err == nil {
			size = max(size, 4*info.Size())
		}
		options.InitialMmapSize = int(size)
	}
	db, err := bolt.Open(path, 0o600, options)
	if errors.Is(err, syscall.ENOMEM) {
		options.InitialMmapSize = 0
		db, err = bolt.Open(path, 0o600, options)
	}
	return db, err
}

var (
	logBucket    = []byte("log")
	stableBucket = []byte("stable")
	metaBucket   = []byte("meta")
	formatKey    = []byte("format")
	floorKey     = []byte("floor")
	format       = []byte("milepost/ledger@v1")
)

// Open opens or creates the ledger at path. Error codes include data_in_use, ledger_corrupt and disk_full.
func Open(path string, cfg Config) (*Store, error) {
	if cfg.MaxUnapplied <= 0 {
		cfg.MaxUnapplied = DefaultMaxUnapplied
	}
	if cfg.MaxWait <= 0 {
		cfg.MaxWait = DefaultMaxWait
	}
	if cfg.Begin == nil {
		cfg.Begin = func() func() { return func() {} }
	}
	// Check in read-only mode first, to reject a truncated file before bbolt follows a page number past its end.
	info, err := os.Stat(path)
	if err == nil && info.Size() > 0 {
		if err := checkNotTruncated(path); err != nil {
			return nil, err
		}
	} else if cfg.ReadOnly || err != nil && !errors.Is(err, os.ErrNotExist) {
		if err == nil {
			return nil, corrupt("the file is empty")
		}
		return nil, fmt.Errorf("open the ledger: %w", err)
	}
	db, err := openBolt(path, cfg)
	if err != nil {
		return nil, err
	}
	s := &Store{db: db, cfg: cfg}
	s.unapplied.limit = cfg.MaxUnapplied
	if err := s.load(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	s.NoteApplied(s.applied())
	return s, nil
}

func openBolt(path string, cfg Config) (db *bolt.DB, err error) {
	defer recoverPanic(&err)
	options := &bolt.Options{
		Timeout:      time.Second,
		FreelistType: bolt.FreelistArrayType,
		ReadOnly:     cfg.ReadOnly,
		MaxSize:      cfg.MaxSize,
	}
	if cfg.ReadOnly || cfg.MaxSize > 0 {
		db, err = bolt.Open(path, 0o600, options)
	} else {
		db, err = OpenMapped(path, options)
	}
	if err != nil {
		return nil, openError(path, err)
	}
	return db, nil
}

func openError(path string, err error) error {
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return fault.New("data_in_use", filepath.Dir(path), "this data directory is in use by another process").
			WithHint("stop that node, or inspect a backup of it instead: `milepost node backup`")
	case errors.Is(err, berrors.ErrInvalid), errors.Is(err, berrors.ErrChecksum), errors.Is(err, berrors.ErrVersionMismatch),
		strings.Contains(err.Error(), "file size too small"):
		return corrupt("the file is not a BoltDB file").Because(err)
	}
	return fmt.Errorf("open the ledger: %w", WriteError(err))
}

// checkNotTruncated rejects a file that ends before its last page.
func checkNotTruncated(path string) (err error) {
	defer recoverPanic(&err)
	db, err := openBolt(path, Config{ReadOnly: true})
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bolt.Tx) error {
		info, err := os.Stat(path)
		if err == nil && info.Size() < tx.Size() {
			return corrupt(fmt.Sprintf("the file has %d bytes and should have %d or more", info.Size(), tx.Size()))
		}
		return err
	})
}

// load creates the buckets of a new file, or reads the last index, term and floor of an existing file.
func (s *Store) load() error {
	empty := false
	err := s.view(func(tx *bolt.Tx) error {
		meta, log := tx.Bucket(metaBucket), tx.Bucket(logBucket)
		if meta == nil && log == nil && !s.cfg.ReadOnly {
			empty = true
			return nil
		}
		if meta == nil || log == nil || tx.Bucket(stableBucket) == nil {
			return corrupt("the file is not a ledger")
		}
		if f := meta.Get(formatKey); string(f) != string(format) {
			return fault.New("ledger_version", "",
				fmt.Sprintf("the ledger has format %q; this version supports %q", f, format))
		}
		if f := meta.Get(floorKey); len(f) == 8 {
			s.floor = number(f)
		} else if f != nil {
			return corrupt("the applied index marker is invalid")
		}
		first, _ := log.Cursor().First()
		k, v := log.Cursor().Last()
		if first == nil {
			return s.checkFloor()
		}
		if len(first) != 8 || len(k) != 8 || number(first) != 1 {
			return corrupt("its first entry is not entry 1")
		}
		l, err := decode(number(k), v)
		if err != nil {
			if s.cfg.ReadOnly && s.cfg.Lenient {
				s.last = number(k)
				return nil
			}
			return err
		}
		s.last, s.lastTerm = l.Index, l.Term
		return s.checkFloor()
	})
	if err != nil || !empty {
		return err
	}
	return s.update(func(tx *bolt.Tx) error {
		for _, name := range [][]byte{logBucket, stableBucket, metaBucket} {
			if _, err := tx.CreateBucket(name); err != nil {
				return err
			}
		}
		return tx.Bucket(metaBucket).Put(formatKey, format)
	})
}

func (s *Store) checkFloor() error {
	if s.floor > s.last {
		return corrupt(fmt.Sprintf("entry %d has been applied, but the ledger ends at entry %d", s.floor, s.last))
	}
	return nil
}

// Close releases blocked writers and closes the file.
func (s *Store) Close() error {
	s.unapplied.set(false)
	if err := s.db.Close(); err != nil {
		return fmt.Errorf("close the ledger: %w", err)
	}
	return nil
}

// view runs fn in a guarded read transaction.
func (s *Store) view(fn func(*bolt.Tx) error) error {
	return guarded(func() error { return s.db.View(fn) })
}

// guarded runs fn and converts panics and memory faults to errors. bbolt panics on corrupt pages, and an unreadable
// mapped page raises a fault.
func guarded(fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer recoverPanic(&err)
	return fn()
}

func recoverPanic(err *error) {
	if r := recover(); r != nil {
		*err = corrupt(fmt.Sprint(r))
	}
}

// update runs fn in one write transaction and syncs it. The caller holds s.writing, except while the store is being
// opened.
func (s *Store) update(fn func(*bolt.Tx) error) error {
	s.mu.RLock()
	err := s.broken
	s.mu.RUnlock()
	if err != nil {
		return err
	}
	defer s.cfg.Begin()()
	tx, err := s.db.Begin(true)
	if err != nil {
		return fmt.Errorf("write to the ledger: %w", err)
	}
	if err := guarded(func() error { return fn(tx) }); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	// A failed commit may or may not have reached the disk, and may be visible to readers either way, so reject all
	// further writes.
	if err := guarded(tx.Commit); err != nil {
		tx.Rollback() // needed if Commit panicked
		err = fmt.Errorf("write to the ledger: %w", WriteError(err))
		s.mu.Lock()
		s.broken = err
		s.mu.Unlock()
		return err
	}
	s.Counters.Syncs.Add(1)
	return nil
}

// WriteError converts a full-disk error to disk_full and returns other errors unchanged. It also matches on text,
// because bbolt does not wrap every cause.
func WriteError(err error) error {
	if err == nil {
		return nil
	}
	for _, full := range []error{berrors.ErrMaxSizeReached, syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG} {
		if errors.Is(err, full) || strings.Contains(err.Error(), full.Error()) {
			return fault.New("disk_full", "", "the disk is full").Because(err).
				WithHint("free space on the disk of the data directory, then start the node again")
		}
	}
	return err
}

// failed passes a write error to Config.Failed and returns the error.
func (s *Store) failed(err error) error {
	if err != nil && s.cfg.Failed != nil {
		s.cfg.Failed(err)
	}
	return err
}
