package heads

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/verify"
)

// A node that is catching up applies thousands of leaves per transaction. It must not hold views of those
// intermediate seals, which would prevent page reuse and greatly inflate tree.db.
func TestCatchingUpKeepsTheTreeSmall(t *testing.T) {
	t.Parallel()
	grown := func(held bool) int64 {
		tree, err := log.Open(filepath.Join(t.TempDir(), "tree.db"), log.Config{Origin: "milepost.example/test/0"})
		if err != nil {
			t.Fatal(err)
		}
		defer tree.Close()
		h, err := Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		defer h.Close()
		r := rand.New(rand.NewPCG(1, 2))
		var size int64
		for entry := range uint64(30) {
			view := grow(t, tree, r, entry, 1000)
			if held {
				h.Add(view.Hold())
			}
			size = view.FileSize()
		}
		return size
	}
	if with, without := grown(true), grown(false); with > 3*without {
		t.Errorf("tree.db has %d bytes, compared with %d when no view is held", with, without)
	}
}

// grow appends a batch of records for one ledger entry.
func grow(t *testing.T, tree *log.Log, r *rand.Rand, entry uint64, records int) *log.View {
	t.Helper()
	tx, err := tree.Begin()
	if err != nil {
		t.Fatal(err)
	}
	for pos := range records {
		rec := log.Record{Author: "a", Subjects: []string{fmt.Sprintf("vehicle/%d", r.IntN(5000))}}
		binary.BigEndian.PutUint64(rec.ID[:], entry*1000+uint64(pos))
		binary.BigEndian.PutUint64(rec.Hash[:], r.Uint64())
		if _, err := tx.Add(entry+1, pos, rec); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := tx.Seal(int64(entry)); err != nil {
		t.Fatal(err)
	}
	view, err := tx.Commit()
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// Under load, many batches are applied between a node's cosignature and the arrival of the quorum's checkpoint. The
// node must still publish that checkpoint, because submitters are waiting for it.
func TestCosignedViewIsRetained(t *testing.T) {
	t.Parallel()
	tree, err := log.Open(filepath.Join(t.TempDir(), "tree.db"), log.Config{Origin: "milepost.example/test/0"})
	if err != nil {
		t.Fatal(err)
	}
	defer tree.Close()
	h, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	r, entry := rand.New(rand.NewPCG(1, 2)), uint64(0)
	write := func(batches int) (size uint64) {
		for range batches {
			view := grow(t, tree, r, entry, 1)
			size = view.Size
			h.Add(view.Hold())
			entry++
		}
		return size
	}
	write(3)
	for _, lost := range []bool{false, true} {
		size := write(1)
		if err := h.Keep(&verify.Checkpoint{Size: size}, "", 0); err != nil {
			t.Fatal(err)
		}
		h.settles = time.Now().Add(time.Hour) // independent of the machine's speed
		write(2 * maxRecent)
		if lost { // the round is long over
			h.settles = time.Now()
			write(1)
		}
		view := h.At(size)
		if (view == nil) != lost {
			t.Fatalf("round over: %t; view of the cosigned checkpoint retained: %t", lost, view != nil)
		}
		if view != nil {
			h.Publish(view, nil, time.Now())
			view.Release()
		}
		write(1)
		if len(h.recent) > maxRecent {
			t.Errorf("%d views are held", len(h.recent))
		}
	}
}

// If a page of heads.db is corrupted while open, every write returns an error rather than panicking.
func TestDamagedHeadsAreAnError(t *testing.T) {
	t.Parallel()
	told := 0
	for page := range 6 {
		dir := t.TempDir()
		h, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(filepath.Join(dir, File), os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		size := os.Getpagesize()
		if _, err := f.WriteAt(bytes.Repeat([]byte{0xff}, size), int64((2+page)*size)); err != nil {
			t.Fatal(err)
		}
		f.Close()
		if err := h.KeepBridge(1, []byte("proof")); fault.Code(err) == "heads_corrupt" {
			told++
		} else if err != nil {
			t.Error(err)
		}
		h.Close()
	}
	if told == 0 {
		t.Error("no corrupt page caused an error")
	}
}
