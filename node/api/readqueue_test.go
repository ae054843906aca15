package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

func testRead(i int) pendingRead {
	return pendingRead{VIN: fmt.Sprintf("VF1ZZZZ00%08d", i), Member: "dealer.example", Right: "work", Size: 1, At: time.Unix(1e9, 0).UTC()}
}

// survivesCrash reports whether a node that started now would find the read.
func survivesCrash(path string, want pendingRead) bool {
	q, err := openReadQueue(path)
	return err == nil && slices.ContainsFunc(q.list(), func(r pendingRead) bool { return r.key() == want.key() })
}

func TestReadIsOnDiskWhenAddReturns(t *testing.T) {
	q, _ := openReadQueue(filepath.Join(t.TempDir(), readsFile))
	var requests sync.WaitGroup
	for i := range 60 {
		requests.Go(func() {
			r := testRead(i / 3) // duplicates must wait for the disk too
			if err := q.add(r); err != nil || !survivesCrash(q.path, r) {
				t.Errorf("read %d is not on disk: %v", i, err)
			}
		})
	}
	requests.Wait()
}

func TestReadFailsUntilItCanBeSaved(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "missing")
	q, _ := openReadQueue(filepath.Join(dir, readsFile))
	for attempt := range 2 {
		if q.add(testRead(1)) == nil {
			t.Fatalf("attempt %d succeeded without a file", attempt)
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := q.add(testRead(1)); err != nil || !survivesCrash(q.path, testRead(1)) {
		t.Errorf("the read is not on disk: %v", err)
	}
}

func TestFullQueueRefusesNewReads(t *testing.T) {
	q, _ := openReadQueue(filepath.Join(t.TempDir(), readsFile))
	reads := make([]pendingRead, maxPendingReads)
	for i := range reads {
		reads[i] = testRead(i)
	}
	if err := q.add(reads...); err != nil {
		t.Fatal(err)
	}
	if err := q.add(testRead(maxPendingReads)); fault.Code(err) != "overloaded" || len(q.list()) != maxPendingReads {
		t.Errorf("new read: %v, with %d pending", err, len(q.list()))
	}
	if err := q.add(reads[0]); err != nil {
		t.Errorf("repeated read: %v", err)
	}
}

func TestInterruptedAppendLosesNoEarlierRead(t *testing.T) {
	q, _ := openReadQueue(filepath.Join(t.TempDir(), readsFile))
	var complete []byte
	for i := range 3 {
		complete, _ = os.ReadFile(q.path)
		if err := q.add(testRead(i)); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(q.path)
	if err != nil || bytes.Count(data, []byte("\n")) != 2 {
		t.Fatalf("the reads were not appended: %q, %v", data, err)
	}
	for size := len(complete); size < len(data); size += 20 {
		if err := os.WriteFile(q.path, data[:size], 0o600); err != nil {
			t.Fatal(err)
		}
		restarted, err := openReadQueue(q.path)
		if err != nil {
			t.Fatalf("%d bytes: %v", size, err)
		}
		if err := restarted.add(testRead(3)); err != nil {
			t.Fatal(err)
		}
		for _, i := range []int{0, 1, 3} {
			if !survivesCrash(q.path, testRead(i)) {
				t.Errorf("%d bytes: read %d is lost", size, i)
			}
		}
	}

	data[len(complete)-1] = '?'
	if reads, err := parseReads(data); err == nil || len(reads) != 2 {
		t.Errorf("a damaged second line gives %d reads and the error %v", len(reads), err)
	}
}

// Whatever the file already contains, a line appended to it is read back.
func FuzzParseReads(f *testing.F) {
	want := testRead(1)
	line, err := json.Marshal([]pendingRead{want})
	if err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{nil, line, line[:len(line)/2], []byte("null\n[{}]\n\x00")} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		before, _ := parseReads(data)
		after, _ := parseReads(slices.Concat(data, []byte("\n"), line))
		if len(after) != len(before)+1 || after[len(before)].key() != want.key() {
			t.Errorf("got %v before the append and %v after it", before, after)
		}
	})
}
