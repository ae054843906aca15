package fsm

import (
	"bytes"
	"testing"
)

// Only canonical ledger entries are accepted, and they survive a round trip.
func FuzzBatch(f *testing.F) {
	f.Add((&Batch{Time: 1777880000000, Notes: [][]byte{[]byte("a"), []byte("bb")}}).Encode())
	f.Add((&Batch{Time: 0, Notes: [][]byte{bytes.Repeat([]byte("x"), 300)}}).Encode())
	f.Add((&Batch{Time: maxTime + 1, Notes: [][]byte{[]byte("a")}}).Encode())
	f.Add([]byte{1, 0, 0, 0, 0, 0, 0, 0, 0, 0x81, 0x00, 1, 'a'}) // non-minimal count encoding
	f.Add([]byte{1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01, 'a'})
	f.Add([]byte{2, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 'a'})
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		second := noteAt(data, 1) // also called for invalid batches, because Store.Peek skips the checksum
		b, err := DecodeBatch(data)
		if err != nil {
			return
		}
		if (second == nil) != (len(b.Notes) == 1) {
			t.Errorf("the second of %d notes is %q", len(b.Notes), second)
		}
		for pos, want := range b.Notes {
			if got := noteAt(data, uint64(pos)); !bytes.Equal(got, want) {
				t.Errorf("note %d is %q, want %q", pos, got, want)
			}
		}
		if again := b.Encode(); !bytes.Equal(again, data) {
			t.Errorf("%x was accepted, but is re-encoded as %x", data, again)
		}
		if len(b.Notes) == 0 || len(b.Notes) > MaxBatchRecords || b.Time < 0 || b.Time > maxTime {
			t.Errorf("%d notes at %d", len(b.Notes), b.Time)
		}
	})
}

func TestBatchCaps(t *testing.T) {
	t.Parallel()
	note := []byte("x")
	many := func(n int) [][]byte {
		notes := make([][]byte, n)
		for i := range notes {
			notes[i] = note
		}
		return notes
	}
	for _, c := range []struct {
		what string
		b    Batch
		ok   bool
	}{
		{"one note", Batch{0, many(1)}, true},
		{"the maximum number of notes", Batch{maxTime, many(MaxBatchRecords)}, true},
		{"too many notes", Batch{0, many(MaxBatchRecords + 1)}, false},
		{"none", Batch{0, nil}, false},
		{"an empty note", Batch{0, [][]byte{{}}}, false},
		{"the largest note", Batch{0, [][]byte{make([]byte, 60_000)}}, true},
		{"an oversized note", Batch{0, [][]byte{make([]byte, 60_001)}}, false},
		{"the year 3000", Batch{maxTime + 1, many(1)}, false},
		{"before 1970", Batch{-1, many(1)}, false},
	} {
		if _, err := DecodeBatch(c.b.Encode()); (err == nil) != c.ok {
			t.Errorf("%s: %v", c.what, err)
		}
	}
}
