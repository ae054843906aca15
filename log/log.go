package log

import (
	"bytes"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/verify"
)

// Ledger provides the record bytes, which tree.db does not store.
type Ledger interface {
	// Notes returns all notes of a ledger entry in order, including those that the state machine skipped. It must
	// return stable results for every entry whose records were added, and be safe for concurrent use. The log does
	// not modify the result.
	Notes(index uint64) ([][]byte, error)
}

// NoteLedger is an optional extension of Ledger that reads one note more cheaply than a whole entry.
type NoteLedger interface {
	// Note returns the note at position pos of an entry, or nil if pos is out of range.
	Note(index, pos uint64) ([]byte, error)
}

// Config holds the options for Open.
type Config struct {
	// Origin is the log's origin. Open rejects a file with a different origin. If Origin is empty, the origin stored
	// in the file is used.
	Origin string
	// Ledger provides record bytes. If it is nil, methods that return those bytes, such as Leaf and Entries, fail.
	// All other methods still work.
	Ledger Ledger
	// MaxSize is an approximate file size limit in bytes. Beyond it, Commit fails as it would on a full disk. 0
	// means that only the address space limits the file.
	MaxSize int
	// ReadOnly opens an existing file without writing to it, for an audit of
	// a copy. It fails if a process has the file open for writing.
	ReadOnly bool
	// Journal makes frequent commits cheaper without reducing durability; see journal.go. An existing journal is
	// read regardless of this setting.
	Journal bool

	noSync bool // tests only: a crash may destroy the file
}

// closeWait is how long Close waits for views to be released.
const closeWait = 10 * time.Second

// Log is the Merkle log and its index, in one file. One goroutine writes;
// any number read, through views.
type Log struct {
	origin   string
	ledger   Ledger
	db       *bbolt.DB
	readOnly bool
	journals bool
	wait     time.Duration // closeWait, unless overridden by a test

	mu     sync.Mutex
	state  state         // state at the latest commit
	view   *View         // view of the latest commit; nil before the first seal
	tx     *Tx           // the open transaction, if any
	broken error         // commit failure that prevents further transactions
	closed bool          // Close was called
	views  int           // views whose read transaction is open
	idle   chan struct{} // closed once Close has been called and all views are released
}

// state is the writer's in-memory state. Begin copies it into the transaction, and Commit installs the updated copy.
type state struct {
	meta
	edge    edge
	trie    *node // immutable nodes, shared with views
	seal    verify.Seal
	journal journal
}

// Open opens or creates the log at path. It checks that the stored root, the latest seal, the tree's right edge and
// the history index are consistent. This scans every history but not the leaves, which only an audit reads in full.
func Open(path string, cfg Config) (*Log, error) {
	l := &Log{ledger: cfg.Ledger, readOnly: cfg.ReadOnly, journals: cfg.Journal, wait: closeWait, idle: make(chan struct{})}
	err := guarded(func() (err error) {
		if l.db, err = openFile(path, &cfg); err != nil {
			return err
		}
		if err := l.prepare(&cfg); err != nil {
			return err
		}
		l.origin = cfg.Origin
		return l.load()
	})
	if err != nil && l.db != nil {
		err = errors.Join(err, l.Close())
	}
	if err != nil {
		return nil, err
	}
	return l, nil
}

// prepare creates the buckets of a new file, or loads the metadata of an existing file.
func (l *Log) prepare(cfg *Config) error {
	fresh := false
	err := l.db.View(func(tx *bbolt.Tx) error {
		if k, _ := tx.Cursor().First(); k == nil {
			fresh = true
			return nil
		}
		b, err := openBuckets(tx)
		if err != nil {
			return err
		}
		if l.state.journal, err = readJournal(tx, &b); err != nil {
			return err
		}
		l.state.journal.overlay(&b)
		l.state.meta, err = b.loadMeta(cfg)
		return err
	})
	switch {
	case err != nil || !fresh:
		return err
	case cfg.ReadOnly:
		return corrupt("the file is empty")
	case cfg.Origin == "":
		return misused("a new log needs its origin")
	}
	err = l.db.Update(func(tx *bbolt.Tx) error {
		b, err := createBuckets(tx)
		if err != nil {
			return err
		}
		if err := b.meta.Put(metaFormat, []byte(formatVersion)); err != nil {
			return err
		}
		return b.meta.Put(metaOrigin, []byte(cfg.Origin))
	})
	if err != nil {
		return fmt.Errorf("creating the tree: %w", err)
	}
	return nil
}

// load rebuilds the in-memory state and verifies it against the stored root.
func (l *Log) load() error {
	if l.state.size == 0 {
		return nil
	}
	v, err := l.newView(&l.state)
	if err != nil {
		return err
	}
	l.view = v
	b, s := &v.b, &l.state
	if s.edge, err = b.loadEdge(s.size); err != nil {
		return err
	}
	if got := s.edge.root(); got != s.root {
		return corrupt("the tiles hash to root %x, but the stored root is %x", got, s.root)
	}
	last, err := b.batchOf(s.size - 1)
	if err != nil {
		return err
	}
	s.seal = *last.seal(originAt(s.origins, last.first, l.origin))
	switch h, err := b.leafHash(s.size - 1); {
	case err != nil:
		return err
	case s.seal.Index != s.size-1 || h != verify.LeafHash(s.seal.Bytes()):
		return corrupt("the last leaf is not the seal of the last batch")
	}
	if s.trie, err = b.buildTrie(); err != nil {
		return err
	}
	if got := s.trie.root(); got != s.seal.IndexRoot {
		return corrupt("the histories hash to index root %x, but the latest seal has %x", got, s.seal.IndexRoot)
	}
	v.fill(s)
	return nil
}

// Origin returns the log's origin.
func (l *Log) Origin() string { return l.origin }

// Applied returns the index and term of the last applied ledger entry, or zeros if there is none.
func (l *Log) Applied() (index, term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.index, l.state.term
}

// Configuration returns the opaque bytes last given to Tx.SetConfiguration,
// or nil.
func (l *Log) Configuration() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Clone(l.state.configuration)
}

// States calls fn, in key order, for each committed state entry whose key has the given prefix. It stops at the
// first error. fn may retain the values.
func (l *Log) States(prefix string, fn func(key string, value []byte) error) error {
	l.mu.Lock()
	closed := l.closed
	l.mu.Unlock()
	if closed {
		return ErrClosed
	}
	if v := l.View(); v != nil {
		defer v.Release()
		return v.States(prefix, fn)
	}
	// Before the first seal there is neither a view nor a journal.
	return guarded(func() error {
		return l.db.View(func(tx *bbolt.Tx) error {
			b, err := openBuckets(tx)
			if err != nil {
				return err
			}
			return b.states(prefix, fn)
		})
	})
}

func (b *buckets) states(prefix string, fn func(key string, value []byte) error) error {
	c := b.state.Cursor()
	for k, v := c.Seek([]byte(prefix)); k != nil && bytes.HasPrefix(k, []byte(prefix)); k, v = c.Next() {
		if err := fn(string(k), bytes.Clone(v)); err != nil {
			return err
		}
	}
	return nil
}

// Close closes the log, after which View returns nil and Begin fails. It waits up to ten seconds for views to be
// released. If a view or transaction is still open, it returns ErrBusy and leaves the file open; release them and
// call Close again.
func (l *Log) Close() error {
	l.mu.Lock()
	if l.tx != nil {
		l.mu.Unlock()
		return fmt.Errorf("closing: %w: a transaction is open", ErrBusy)
	}
	if !l.closed {
		l.closed = true
		if l.views == 0 {
			close(l.idle)
		}
	}
	view := l.view
	l.view = nil
	l.mu.Unlock()

	if view != nil {
		view.Release()
	}
	timeout := time.NewTimer(l.wait)
	defer timeout.Stop()
	select {
	case <-l.idle:
	case <-timeout.C:
		return fmt.Errorf("closing: %w: views are held", ErrBusy)
	}
	if err := l.db.Close(); err != nil {
		return fmt.Errorf("closing the tree: %w", err)
	}
	return nil
}
