package nodetest

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
)

// FlipAt flips a bit of a file.
func FlipAt(t testing.TB, path string, at int64) { FlipBit(t, path, at, 4) }

// FlipBit flips bits of one byte of a file.
func FlipBit(t testing.TB, path string, at int64, bits byte) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	Must(t, err)
	defer f.Close()
	b := make([]byte, 1)
	_, err = f.ReadAt(b, at)
	Must(t, err)
	b[0] ^= bits
	_, err = f.WriteAt(b, at)
	Must(t, err)
}

// FlipAll flips a bit in every occurrence of a byte sequence in a file. Changing only the first occurrence would not
// be enough, because bbolt files also contain obsolete copies of pages.
func FlipAll(t testing.TB, path string, what []byte) {
	t.Helper()
	if FlipEach(t, path, what) == 0 {
		t.Fatalf("%s does not contain the bytes to corrupt", path)
	}
}

// FlipEach is like FlipAll, but returns the number of occurrences and does not fail if there are none.
func FlipEach(t testing.TB, path string, what []byte) (n int) {
	t.Helper()
	data, err := os.ReadFile(path)
	Must(t, err)
	for at := 0; ; n++ {
		i := bytes.Index(data[at:], what)
		if i < 0 {
			return n
		}
		FlipAt(t, path, int64(at+i+len(what)/2))
		at += i + 1
	}
}

// TamperLedger replaces a record in a stopped node's raft.db. It deletes the derived databases, so that the node
// rebuilds its tree from the altered ledger.
func TamperLedger(dir string, old, doctored []byte) error {
	return TamperBatch(dir, old, func(notes [][]byte) [][]byte {
		for i := range notes {
			if bytes.Equal(notes[i], old) {
				notes[i] = doctored
			}
		}
		return notes
	})
}

// TamperBatch is like TamperLedger, but applies an arbitrary change to the batch that contains the given record.
func TamperBatch(dir string, held []byte, change func(notes [][]byte) [][]byte) error {
	path := filepath.Join(dir, "raft.db")
	if err := os.Rename(path, path+".true"); err != nil {
		return err
	}
	from, err := store.Open(path+".true", store.Config{ReadOnly: true})
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := store.Open(path, store.Config{})
	if err != nil {
		return err
	}
	defer to.Close()
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		v, err := from.Get([]byte(key))
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err == nil {
			err = to.Set([]byte(key), v)
		}
		if err != nil {
			return err
		}
	}
	found := false
	last, _ := from.LastIndex()
	for i := uint64(1); i <= last; i++ {
		e, err := from.Entry(i)
		if err != nil {
			return err
		}
		if e.Type == raft.LogCommand && bytes.Contains(e.Data, held) {
			b, err := fsm.DecodeBatch(e.Data)
			if err != nil {
				return err
			}
			b.Notes, found = change(b.Notes), true
			e.Data = b.Encode()
		}
		if err := to.StoreLog(e); err != nil {
			return err
		}
	}
	if !found {
		return errors.New("the note is not in the ledger")
	}
	return errors.Join(os.Remove(filepath.Join(dir, "tree.db")), os.Remove(filepath.Join(dir, "heads.db")))
}

func PagesOf(path string, without ...string) (pages []int) {
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true, PreLoadFreelist: true, Timeout: time.Second})
	if err != nil {
		panic(err)
	}
	defer db.Close()
	db.View(func(tx *bolt.Tx) error {
		for id := 0; ; id++ {
			p, err := tx.Page(id)
			if p == nil || err != nil {
				return err
			}
			if !slices.Contains(without, p.Type) {
				for i := 0; i <= p.OverflowCount; i++ {
					pages = append(pages, id+i)
				}
			}
			id += p.OverflowCount
		}
	})
	return pages
}

func CopyFile(t testing.TB, from, to string) {
	t.Helper()
	in, err := os.Open(from)
	Must(t, err)
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	Must(t, err)
	_, err = io.Copy(out, in)
	Must(t, err)
	Must(t, out.Close())
}
