package heads

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// Head is a published checkpoint, which satisfies the trust policy.
type Head struct {
	Size uint64
	Note []byte // the checkpoint with its signatures
	Time time.Time
	View *log.View // the tree at this head
}

// Store persists the latest published checkpoint and every checkpoint that this node cosigned. It also holds a view
// of the tree as of each recent batch, because any of those tree sizes may be published next.
type Store struct {
	DB     *bolt.DB
	Writes func() func() // called before each write; the returned function is called after it

	mu        sync.Mutex
	recent    []*log.View              // views of recent tree sizes, smallest first; at most maxRecent
	coming    *Coming                  // tree head being written, or nil
	published *Head                    // nil until the first checkpoint is published
	moved     chan struct{}            // closed and replaced whenever a checkpoint is published or a view is added
	cosigned  uint64                   // size of the latest checkpoint that this node cosigned
	settles   time.Time                // deadline for the latest cosigned checkpoint to reach a quorum
	onDisk    uint64                   // size of the published checkpoint that Save last wrote
	awaited   map[uint64]chan struct{} // maps a tree size to a channel that closes once that size is published
	hasBridge map[uint64]bool          // log indices of the policy records with a bridge on disk
}

// These constants limit the views that are held open. Few views are normally needed, because a checkpoint is
// published within a few batches. A node that is catching up publishes nothing, however, and its open views would
// prevent tree.db from reusing pages.
const (
	maxRecent       = 128     // maximum number of views
	maxRecentLeaves = 8 << 10 // maximum size difference between the oldest and newest views
)

var (
	// CosignedBucket maps each cosigned tree size to the root, the timestamp and the log key's signature line.
	CosignedBucket  = []byte("cosigned")
	PublishedBucket = []byte("published")
	// TimestampsBucket holds the RFC 3161 timestamps of checkpoints. It exists only once the log has a timestamp.
	TimestampsBucket = []byte("timestamps")
)

// File is the name of the database in the data directory.
const File = "heads.db"

// ReplaceNode is the hint for corruption that a node cannot repair.
const ReplaceNode = "restore the node from its peers: docs/guides/operator/operations.md, A damaged node"

// Open opens or creates heads.db. It converts bbolt's panics on corrupt pages into errors with code heads_corrupt.
func Open(dir string) (h *Store, err error) {
	var db *bolt.DB
	defer func() {
		if r := recover(); r != nil {
			h, err = nil, HeadsCorrupt(fmt.Errorf("%v", r))
		}
		if err != nil && db != nil {
			db.Close()
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	if db, err = openHeadsFile(dir); err != nil {
		return nil, err
	}
	return loadHeads(db)
}

func HeadsCorrupt(err error) error {
	return fault.New("heads_corrupt", File, "the database cannot be read").Because(err).WithHint(ReplaceNode)
}

func openHeadsFile(dir string) (*bolt.DB, error) {
	db, err := store.OpenMapped(filepath.Join(dir, File), &bolt.Options{Timeout: time.Second, FreelistType: bolt.FreelistArrayType})
	if errors.Is(err, berrors.ErrInvalid) || errors.Is(err, berrors.ErrChecksum) || errors.Is(err, berrors.ErrVersionMismatch) {
		return nil, HeadsCorrupt(err)
	}
	if err != nil {
		return nil, fmt.Errorf("open heads.db: %w", err)
	}
	return db, nil
}

func loadHeads(db *bolt.DB) (*Store, error) {
	h := &Store{DB: db, Writes: func() func() { return func() {} }, moved: make(chan struct{}), awaited: map[uint64]chan struct{}{}, hasBridge: map[uint64]bool{}}
	err := db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(CosignedBucket)
		if err != nil {
			return err
		}
		b.FillPercent = 1
		if k, _ := b.Cursor().Last(); k != nil {
			h.cosigned = binary.BigEndian.Uint64(k)
		}
		if _, err = tx.CreateBucketIfNotExists(PublishedBucket); err != nil {
			return err
		}
		if b, err = tx.CreateBucketIfNotExists(BridgesBucket); err != nil {
			return err
		}
		return b.ForEach(func(k, _ []byte) error {
			h.hasBridge[binary.BigEndian.Uint64(k)] = true
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("open heads.db: %w", err)
	}
	return h, nil
}

func (h *Store) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, v := range h.recent {
		v.Release()
	}
	h.recent = nil
	if h.published != nil {
		h.published.View.Release()
		h.published = nil
	}
	h.DB.Close()
}

func (h *Store) update(fn func(*bolt.Tx) error) (err error) {
	defer h.Writes()()
	defer func() {
		if r := recover(); r != nil {
			err = HeadsCorrupt(fmt.Errorf("%v", r))
		}
	}()
	return h.DB.Update(fn)
}

// Keep durably records that this node is cosigning a checkpoint. It rejects a second root for the same size. Calls
// must not overlap; they do not block readers.
func (h *Store) Keep(c *verify.Checkpoint, logLine string, stamp uint64) error {
	err := h.update(func(tx *bolt.Tx) error {
		b := tx.Bucket(CosignedBucket)
		b.FillPercent = 1
		key := binary.BigEndian.AppendUint64(nil, c.Size)
		if old := b.Get(key); old != nil && string(old[:32]) != string(c.Root[:]) {
			return fmt.Errorf("another root was cosigned at size %d", c.Size)
		}
		val := append(binary.BigEndian.AppendUint64(append([]byte(nil), c.Root[:]...), stamp), logLine...)
		return b.Put(key, val)
	})
	if err != nil {
		return store.WriteError(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.cosigned, h.settles = max(h.cosigned, c.Size), time.Now().Add(2*RoundTimeout)
	return nil
}

// CosignedAt returns what this node cosigned at a size: the root, the
// cosignature's timestamp and the log key's signature line.
func (h *Store) CosignedAt(size uint64) (root [32]byte, stamp uint64, line string, ok bool) {
	h.DB.View(func(tx *bolt.Tx) error {
		if v := tx.Bucket(CosignedBucket).Get(binary.BigEndian.AppendUint64(nil, size)); len(v) >= 40 {
			root, stamp, line, ok = [32]byte(v[:32]), binary.BigEndian.Uint64(v[32:]), string(v[40:]), true
		}
		return nil
	})
	return root, stamp, line, ok
}

func (h *Store) LastCosigned() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.cosigned
}

// Add takes ownership of a new view and evicts old views. It retains the view of the last cosigned checkpoint until
// the cosigning round ends, because that checkpoint cannot be published without its view.
func (h *Store) Add(v *log.View) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.recent = append(h.recent, v)
	if h.coming != nil && h.coming.Size <= v.Size {
		h.coming = nil
	}
	for {
		oldest := 0
		if len(h.recent) > 1 && h.settling(h.recent[0].Size) {
			oldest = 1
		}
		if len(h.recent)-oldest <= maxRecent && v.Size-h.recent[oldest].Size <= maxRecentLeaves {
			break
		}
		h.recent[oldest].Release()
		h.recent = slices.Delete(h.recent, oldest, oldest+1)
	}
	h.wake()
}

// settling reports whether the cosigning round for the given size may still be running. This can be true only of the
// size that this node cosigned last. The caller holds mu.
func (h *Store) settling(size uint64) bool {
	return size == h.cosigned && (h.published == nil || h.published.Size < size) && time.Now().Before(h.settles)
}

func (h *Store) wake() {
	close(h.moved)
	h.moved = make(chan struct{})
}

// Covered returns a channel that is closed once the published checkpoint has at least the given size. Each size has
// its own channel, so a checkpoint wakes only the requests that it covers.
func (h *Store) Covered(size uint64) <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	c := h.awaited[size]
	if c == nil {
		c = make(chan struct{})
		if size == 0 || h.published != nil && h.published.Size >= size {
			close(c)
		} else {
			h.awaited[size] = c
		}
	}
	return c
}

// Newest returns the latest view, or nil. The caller must release it.
func (h *Store) Newest() *log.View {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := len(h.recent); n > 0 {
		return h.recent[n-1].Hold()
	}
	return nil
}

// Publish publishes a verified checkpoint if it is newer than the current checkpoint, and reports whether it did so.
// view must have the checkpoint's size.
func (h *Store) Publish(view *log.View, note []byte, asOf time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	size := view.Size
	if len(h.recent) == 0 {
		return false // the store is closed
	}
	if p := h.published; p != nil {
		if size < p.Size || size == p.Size && !asOf.After(p.Time) {
			return false
		}
		p.View.Release()
	}
	h.published = &Head{size, note, asOf, view.Hold()}
	for len(h.recent) > 1 && h.recent[0].Size < size {
		h.recent[0].Release()
		h.recent = h.recent[1:]
	}
	for awaited, c := range h.awaited {
		if awaited <= size {
			close(c)
			delete(h.awaited, awaited)
		}
	}
	h.wake()
	return true
}

// Save writes the published checkpoint to disk if its size has changed.
func (h *Store) Save() error {
	h.mu.Lock()
	p := h.published
	if p == nil || p.Size == h.onDisk {
		h.mu.Unlock()
		return nil
	}
	h.onDisk = p.Size
	h.mu.Unlock()
	return store.WriteError(h.update(func(tx *bolt.Tx) error { return tx.Bucket(PublishedBucket).Put([]byte("newest"), p.Note) }))
}

// Saved returns the checkpoint last written by Save, or nil.
func (h *Store) Saved() (note []byte) { return SavedHead(h.DB) }

// Current returns the published checkpoint, or nil. The caller must release its view.
func (h *Store) Current() *Head {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.published == nil {
		return nil
	}
	c := *h.published
	c.View.Hold()
	return &c
}

// State returns the sizes of the newest view and of the published head, and
// a channel that is closed when either changes.
func (h *Store) State() (newest, published uint64, moved <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := len(h.recent); n > 0 {
		newest = h.recent[n-1].Size
	}
	if h.published != nil {
		published = h.published.Size
	}
	return newest, published, h.moved
}

// Assemble encodes a checkpoint with its signatures.
func Assemble(text string, sigs ...certs.Sig) []byte {
	return (&certs.Note{Text: text, Sigs: sigs}).Bytes()
}

// SavedHead reads the saved checkpoint from an open heads.db, or returns nil.
func SavedHead(db *bolt.DB) (note []byte) {
	log.Guard(func() error {
		return db.View(func(tx *bolt.Tx) error {
			if b := tx.Bucket(PublishedBucket); b != nil {
				note = append(note, b.Get([]byte("newest"))...)
			}
			return nil
		})
	})
	return note
}

const RoundTimeout = 3 * time.Second // time limit of one cosigning round

// ErrNone means that no checkpoint has been published yet.
var ErrNone = fault.New("no_head", "", "no checkpoint has been cosigned by a quorum yet").WithHint("check that enough nodes are running, then try again")

// View calls fn with the published checkpoint, or returns ErrNone.
func (h *Store) View(fn func(*Head) error) error {
	newest := h.Current()
	if newest == nil {
		return ErrNone
	}
	defer newest.View.Release()
	return fn(newest)
}
