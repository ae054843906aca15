package log

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/certs/fault"
)

func must(t tester, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// journaled returns a test log that has written its first batch to the main buckets and journals later batches.
func journaled(t *testing.T) *world {
	w := newWorld(t, t.TempDir())
	w.cfg.Journal = true
	w.reopen()
	t.Cleanup(func() { w.log.Close() })
	w.vehicles(30)
	return w
}

// vehicles commits a record for each of the first n vehicles.
func (w *world) vehicles(n int) *View {
	subjects := make([][]string, n)
	for i := range subjects {
		subjects[i] = []string{fmt.Sprint("vehicle/", i)}
	}
	tx := w.begin()
	w.batch(tx, 5, subjects...)
	tx.SetApplied(w.ledger.Len(), 1)
	return w.commit(tx)
}

// A table behaves like a map, whether its keys are in the bucket or the journal.
func TestTableProperty(t *testing.T) {
	t.Parallel()
	db := testFile(t)
	rapid.Check(t, func(t *rapid.T) {
		scratch(t, db, func(b *buckets) {
			want := map[string]string{}
			key := rapid.StringMatching("[a-e]{1,4}")
			write := func() {
				for range rapid.IntRange(0, 300).Draw(t, "changes") {
					k := key.Draw(t, "key")
					if want[k] = rapid.SampledFrom([]string{"", "x", "yz", "gone"}).Draw(t, "value"); want[k] == "gone" {
						delete(want, k)
						must(t, b.ids.Delete([]byte(k)))
					} else {
						must(t, b.ids.Put([]byte(k), []byte(want[k])))
					}
				}
			}
			compare := func() {
				c := b.ids.Cursor()
				for _, from := range []string{key.Draw(t, "from"), "", key.Draw(t, "from")} {
					k, v := c.Seek([]byte(from))
					for _, next := range slices.Sorted(maps.Keys(want)) {
						if next < from {
							continue
						}
						if got := b.ids.Get(k); string(k) != next || string(v) != want[next] || got == nil || string(got) != want[next] {
							t.Fatalf("from %q: %q is %q and %q, want %q to be %q", from, k, v, got, next, want[next])
						}
						k, v = c.Next()
					}
					if _, has := want[from]; k != nil || has != (b.ids.Get([]byte(from)) != nil) {
						t.Fatalf("%q should be there: %v; beyond the end: %q", from, has, k)
					}
				}
			}
			write()
			var j journal
			f := j.begin(b)
			write()
			compare()

			tx := b.authors.Tx()
			must(t, j.append(tx, b, *f))
			j, err := readJournal(tx, b)
			must(t, err)
			j.overlay(b)
			compare()

			must(t, j.flush(tx, b))
			compare()
		})
	})
}

// After a flush, the buckets are the same as if journalling had been disabled.
func TestAFlushLeavesFormatOne(t *testing.T) {
	t.Parallel()
	with, without := journaled(t), newWorld(t, t.TempDir())
	defer without.log.Close()
	without.vehicles(30)
	var contents [2]bytes.Buffer
	for i, w := range []*world{with, without} {
		for range 70 { // enough batches to use the spill bucket and to merge runs of hashes
			w.vehicles(80)
		}
		held := w.vehicles(3 * parallelThreshold).Hold()
		if w.log.Flushed() != (w == without) {
			t.Errorf("flushed: %v", w.log.Flushed())
		}
		must(t, w.log.Flush())
		w.check(t, held, 211)
		held.Release()
		must(t, w.log.db.View(func(tx *bbolt.Tx) error {
			return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
				fmt.Fprintf(&contents[i], "%s\n", name)
				return b.ForEach(func(k, v []byte) error { fmt.Fprintf(&contents[i], "%x %x\n", k, v); return nil })
			})
		}))
	}
	if !bytes.Equal(contents[0].Bytes(), contents[1].Bytes()) {
		t.Error("the files differ")
	}
}

func TestTheJournalIsBounded(t *testing.T) {
	t.Parallel()
	w := journaled(t)
	commits := func(bytes int) (n int) {
		for ; n == 0 || !w.log.Flushed() && n < 2*maxJournalCommits; n++ {
			tx := w.begin()
			tx.PutState("one", make([]byte, bytes))
			w.commit(tx)
		}
		return n - 1 // the last commit triggered a flush
	}
	if n := commits(1 << 20); n != minJournalBytes>>20 {
		t.Errorf("the first journal took %d MiB", n)
	}
	if n := commits(1 << 20); n != maxJournalBytes>>20 {
		t.Errorf("after a flush of few pages it took %d MiB", n)
	}
	if n := commits(1); n != maxJournalCommits {
		t.Errorf("it took %d small commits", n)
	}
	if got := limitAfter(maxJournalBytes, 2*flushPages); got != maxJournalBytes/2 {
		t.Errorf("after a flush of twice too many pages it takes %d bytes", got)
	}
}

// A version without journal support continues from the last flush.
func TestStaleJournalIsDiscarded(t *testing.T) {
	t.Parallel()
	w := journaled(t)
	flushed := w.model.clone()
	w.vehicles(50)
	// Simulate such a version by hiding the journal inside another bucket.
	move := func(away bool) {
		must(t, w.log.db.Update(func(tx *bbolt.Tx) error {
			aside, err := tx.CreateBucketIfNotExists([]byte("aside"))
			must(t, err)
			if away {
				return tx.MoveBucket(journalBucket, nil, aside)
			}
			return tx.MoveBucket(journalBucket, aside, nil)
		}))
		w.cfg.Journal = !away
		w.reopen()
	}
	move(true)
	w.model = flushed
	w.check(t, w.vehicles(5), 1)
	move(false)
	w.check(t, w.vehicles(7), 1)
	w.reopen()
	w.check(t, w.vehicles(1), 1)
}

func TestADamagedJournalIsRefused(t *testing.T) {
	t.Parallel()
	w := journaled(t)
	w.vehicles(50)
	offset := func(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n*pieceLen) }
	flip := func(piece uint64, at int) func(*bbolt.Bucket) error {
		return func(b *bbolt.Bucket) error {
			v := bytes.Clone(b.Get(offset(piece)))
			v[at] ^= 1
			return b.Put(offset(piece), v)
		}
	}
	for name, damage := range map[string]func(*bbolt.Bucket) error{
		"a length":             flip(0, 0),
		"where the tree stood": flip(0, 20),
		"a change":             flip(2, 20),
		"a piece is missing":   func(b *bbolt.Bucket) error { return b.Delete(offset(1)) },
		"the end is missing":   func(b *bbolt.Bucket) error { k, _ := b.Cursor().Last(); return b.Delete(k) },
	} {
		path := copyFile(t, w.path)
		db, err := bbolt.Open(path, 0o600, nil)
		must(t, err)
		must(t, db.Update(func(tx *bbolt.Tx) error { return damage(tx.Bucket(journalBucket)) }))
		must(t, db.Close())
		if _, err := Open(path, w.cfg); fault.Code(err) != "tree_corrupt" || !strings.Contains(err.Error(), "journal") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A flush on a full disk loses no data.
func TestAFlushOnAFullDisk(t *testing.T) {
	t.Parallel()
	w := journaled(t)
	w.vehicles(3000)
	w.cfg.MaxSize = 1
	w.reopen()
	if err := w.log.Flush(); err == nil {
		t.Fatal("there was room")
	}
	w.cfg.MaxSize = 0
	w.reopen()
	must(t, w.log.Flush())
	w.check(t, w.vehicles(1), 211)
}

func TestJournalRejectsInvalidBoltKeys(t *testing.T) {
	t.Parallel()
	w := journaled(t)
	for _, key := range []string{"", strings.Repeat("k", bbolt.MaxKeySize+1)} {
		tx := w.begin()
		tx.PutState(key, []byte{1})
		if _, err := tx.Commit(); err == nil {
			t.Errorf("a key of %d bytes was accepted", len(key))
		}
	}
	must(t, w.log.Flush())
}

// A frame with a valid checksum must either be rejected, or be unchanged after it is decoded and encoded again.
func FuzzJournal(f *testing.F) {
	var seed frame
	seed.add(3, &change{[]byte("key"), []byte("value")})
	seed.add(7, &change{key: []byte("gone")})
	f.Add([]byte(seed))
	f.Fuzz(func(t *testing.T, content []byte) {
		again := func(content []byte) (out frame, err error) {
			j, err := parseJournal(appendFrame(appendFrame(nil, nil), content), nil)
			for i := 0; i < tableCount && err == nil; i++ {
				j.tables[i].Scan(func(c *change) bool { out.add(byte(i), c); return true })
			}
			return out, err
		}
		if first, err := again(content); err == nil {
			if second, err := again(first); err != nil || !bytes.Equal(first, second) {
				t.Fatalf("%x, then %x, %v", first, second, err)
			}
		}
	})
}
