// Package powertest records bbolt's writes and reconstructs the files that a power failure could leave at any point.
//
// In its failure model, synced data always survives. Each 512-byte sector written since the last sync may
// independently survive or be lost, but is never torn.
//
// Writes are intercepted by replacing bbolt's internal write function through reflection. There is no public hook,
// and tests fail immediately if a new bbolt version changes that function.
//
// Syncs cannot be intercepted, so they are inferred. A commit syncs twice: after the data pages and after the meta
// page (write and writeMeta in bbolt's tx.go). Data pages therefore count as synced once the meta page is written,
// and Trace.Check confirms that this is each commit's last write. The meta page counts as synced once the commit has
// returned or the next commit starts writing. bbolt syncs a grown file before using the new space (grow in db.go);
// failures during that step are not simulated.
package powertest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"

	bolt "go.etcd.io/bbolt"
)

const sector = 512

// Trace records the writes to several files in a single sequence. It is safe for concurrent use.
type Trace struct {
	mu     sync.Mutex
	files  []*file
	events []event
}

type file struct {
	name   string
	db     *bolt.DB
	page   int
	base   []byte // file contents when tracing began
	writes int    // number of traced writes

	counts  bool        // whether bbolt statistics are enabled
	before  int64       // bbolt's write count when tracing began
	writing *sync.Mutex // bbolt's writer lock
}

// event is a write or a call to Mark.
type event struct {
	file     int // -1 for a mark
	off      int64
	data     []byte
	meta     bool
	sizes    []int64 // size of each file at the time of the event
	returned []int   // for each other file, the number of writes known to be committed
}

// DB returns the bbolt database in a store's db or DB field.
func DB(store any) *bolt.DB {
	v := reflect.ValueOf(store).Elem().FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, "db") })
	if !v.IsValid() || v.Type() != reflect.TypeFor[*bolt.DB]() {
		panic(fmt.Sprintf("%T has no field db or DB that is a BoltDB", store))
	}
	return (*bolt.DB)(v.UnsafePointer())
}

// Watch starts tracing the given databases, after waiting for any commits in progress.
func (t *Trace) Watch(dbs map[string]*bolt.DB) error {
	for name, db := range dbs {
		tx, err := db.Begin(true) // block writers until all databases are traced
		if err != nil {
			return fmt.Errorf("watch %s: %w", name, err)
		}
		defer tx.Rollback()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(dbs)) {
		if err := t.watch(name, dbs[name]); err != nil {
			return fmt.Errorf("watch %s: %w", name, err)
		}
	}
	return nil
}

var errOtherBolt = errors.New("unsupported bbolt internals")

// writer returns a pointer to the database's internal write function.
func writer(db *bolt.DB) (*func([]byte, int64) (int, error), error) {
	ops := reflect.ValueOf(db).Elem().FieldByName("ops")
	if !ops.IsValid() || !ops.FieldByName("writeAt").IsValid() {
		return nil, errOtherBolt
	}
	return (*func([]byte, int64) (int, error))(unsafe.Pointer(ops.FieldByName("writeAt").UnsafeAddr())), nil
}

// Before arranges for fn to run synchronously before each of the database's page writes.
func Before(db *bolt.DB, fn func()) error {
	tx, err := db.Begin(true) // block writers while installing the hook
	if err != nil {
		return err
	}
	defer tx.Rollback()
	write, err := writer(db)
	if err != nil {
		return err
	}
	real := *write
	*write = func(b []byte, off int64) (int, error) {
		fn()
		return real(b, off)
	}
	return nil
}

func (t *Trace) watch(name string, db *bolt.DB) error {
	if db.NoSync || db.NoGrowSync {
		return errors.New("the database has syncing disabled")
	}
	base, err := os.ReadFile(db.Path())
	if err != nil {
		return err
	}
	write, err := writer(db)
	lock := reflect.ValueOf(db).Elem().FieldByName("rwlock")
	if err != nil || !lock.IsValid() || lock.Type() != reflect.TypeFor[sync.Mutex]() {
		return errOtherBolt
	}
	stats := db.Stats()
	at, before := len(t.files), stats.TxStats.GetWrite()
	t.files = append(t.files, &file{
		name: name, db: db, page: db.Info().PageSize, base: base, counts: before > 0, before: before,
		writing: (*sync.Mutex)(unsafe.Pointer(lock.UnsafeAddr())),
	})
	real := *write
	*write = func(b []byte, off int64) (int, error) {
		t.wrote(at, b, off)
		return real(b, off)
	}
	return nil
}

// Mark adds a marker and returns the number of events so far. Anything acknowledged before the call must survive a
// failure at or after that event.
func (t *Trace) Mark() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.add(event{file: -1})
	return len(t.events)
}

// Len is the number of events so far.
func (t *Trace) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.events)
}

func (t *Trace) wrote(at int, b []byte, off int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := t.files[at]
	f.writes++
	t.add(event{file: at, off: off, data: bytes.Clone(b), meta: off < 2*int64(f.page)})
}

// add appends an event, together with each file's size and commit progress. The caller holds mu.
func (t *Trace) add(e event) {
	for i, f := range t.files {
		size := int64(0)
		if info, err := os.Stat(f.db.Path()); err == nil {
			size = info.Size()
		}
		e.sizes = append(e.sizes, size)
		returned := 0
		// Skip the file that is being written, because its sync points are inferred from its own writes.
		if i != e.file {
			returned = f.returned()
		}
		e.returned = append(e.returned, returned)
	}
	t.events = append(t.events, e)
}

// returned reports how many traced writes belong to completed commits. It uses bbolt's statistics if they are
// enabled. Without statistics, it returns 0 while a writer is active, and the total number of writes otherwise. That
// fallback underestimates the count for a database that is written continuously.
func (f *file) returned() int {
	if stats := f.db.Stats(); f.counts {
		return int(stats.TxStats.GetWrite() - f.before)
	}
	if !f.writing.TryLock() {
		return 0
	}
	defer f.writing.Unlock()
	return f.writes
}

// Check verifies that each commit ended with exactly one meta page write.
func (t *Trace) Check() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, f := range t.files {
		data, commits := 0, 0
		for _, e := range t.events {
			switch {
			case e.file != i:
			case !e.meta:
				data++
			case data == 0:
				return fmt.Errorf("%s: a meta page was written without any page of data", f.name)
			default:
				data, commits = 0, commits+1
			}
		}
		if commits == 0 {
			return fmt.Errorf("%s: no commit was seen", f.name)
		}
	}
	return nil
}

// Loss selects which unsynced writes are lost.
type Loss int

// A failure loses all unsynced data, none of it, random sectors, or every write after a random point.
const (
	All Loss = iota
	None
	Sectors
	Tail
	Losses
)

// Leave writes the files as they would be after a power failure following the first n events. paths maps database
// names to output paths.
func (t *Trace) Leave(n int, loss Loss, r *rand.Rand, paths map[string]string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, f := range t.files {
		if err := t.leave(i, f, n, loss, r, paths[f.name]); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
	}
	return nil
}

func (t *Trace) leave(at int, f *file, n int, loss Loss, r *rand.Rand, path string) error {
	var writes []event // writes to this file
	returned := 0
	size := int64(len(f.base))
	for _, e := range t.events[:n] {
		if e.file == at {
			writes = append(writes, e)
		} else {
			returned = max(returned, e.returned[at])
		}
		size = max(size, e.sizes[at])
	}
	synced := returned
	for i, e := range writes {
		if e.meta || i > 0 && writes[i-1].meta {
			synced = max(synced, i) // all earlier writes are synced
		}
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer out.Close()
	put := func(b []byte, off int64) {
		if err == nil {
			_, err = out.WriteAt(b, off)
		}
	}
	// Create a sparse file, because most of a database file is empty.
	if err = out.Truncate(size); err != nil {
		return err
	}
	for off := 0; off < len(f.base); off += f.page {
		if b := f.base[off:min(off+f.page, len(f.base))]; len(bytes.Trim(b, "\x00")) > 0 {
			put(b, int64(off))
		}
	}
	cut := synced
	if len(writes) > synced {
		cut += r.IntN(len(writes) - synced + 1)
	}
	for i, e := range writes {
		switch {
		case i < synced, loss == None, loss == Tail && i < cut:
			put(e.data, e.off)
		case loss == Sectors:
			for s := 0; s < len(e.data); s += sector {
				if r.IntN(2) == 0 {
					put(e.data[s:min(s+sector, len(e.data))], e.off+int64(s))
				}
			}
		}
	}
	return err
}
