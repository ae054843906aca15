package node

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
)

// Internal access for the backup, repair and integrity tests.

// OtherEntry alters the first record of a stored entry and recomputes the checksum.
func OtherEntry(stored []byte) []byte {
	out := bytes.Clone(stored)
	body := out[:len(out)-store.SumSize]
	i := bytes.Index(body, []byte(`"value":`))
	if i < 0 {
		return out
	}
	body[i+len(`"value":`)] ^= 1
	sum := crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli))
	binary.BigEndian.PutUint32(out[len(body):], sum)
	return out
}

// OtherTerm raises the term of a stored entry and adjusts its unverified timestamp so that the checksum stays the
// same.
func OtherTerm(stored []byte) []byte {
	type flip struct{ sum, bits uint32 } // effect of flipped timestamp bits on the checksum
	var basis []flip
	reduce := func(f flip) flip {
		for _, b := range basis {
			if f.sum^b.sum < f.sum {
				f = flip{f.sum ^ b.sum, f.bits ^ b.bits}
			}
		}
		return f
	}
	out := bytes.Clone(stored)
	body := out[:len(out)-store.SumSize]
	sum := func() uint32 { return crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)) }
	const term, low = 17, 22 // last byte of the term, low half of the Unix time
	want := sum()
	body[term]++
	differs, at := sum(), binary.BigEndian.Uint32(body[low:])
	for i := range 32 {
		binary.BigEndian.PutUint32(body[low:], at^1<<i)
		if f := reduce(flip{sum() ^ differs, 1 << i}); f.sum != 0 {
			basis = append(basis, f)
		}
	}
	binary.BigEndian.PutUint32(body[low:], at^reduce(flip{want ^ differs, 0}).bits)
	return out
}

// Stores returns the node's three databases by file name.
func (n *Node) Stores() map[string]any {
	return map[string]any{datadir.LedgerFile: n.ledger, datadir.TreeFile: n.tree, heads.File: n.heads}
}

// CosignedRoots returns the roots that a stopped node has cosigned, by size.
func CosignedRoots(dir string) (map[uint64][32]byte, error) {
	roots := map[uint64][32]byte{}
	err := log.Guard(func() error {
		db, err := bolt.Open(filepath.Join(dir, heads.File), 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
		if err != nil {
			return err
		}
		defer db.Close()
		return db.View(func(tx *bolt.Tx) error {
			return tx.Bucket(heads.CosignedBucket).ForEach(func(k, v []byte) error {
				roots[binary.BigEndian.Uint64(k)] = [32]byte(v[:32])
				return nil
			})
		})
	})
	return roots, err
}

// NewerMeta returns the number of the newer meta page in a bbolt file.
func NewerMeta(path string) int {
	var ids [2]uint64
	f, err := os.Open(path)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	for i := range ids {
		m := make([]byte, 8)
		if _, err := f.ReadAt(m, int64(i*os.Getpagesize()+16+48)); err != nil {
			panic(err)
		}
		ids[i] = binary.LittleEndian.Uint64(m)
	}
	if ids[1] > ids[0] {
		return 1
	}
	return 0
}

// LastCosigned is the size of the newest head that the node cosigned.
func (n *Node) LastCosigned() uint64 { return n.heads.LastCosigned() }

// TellsOthers returns the size of the latest cosigned checkpoint that the node shares with peers.
func (n *Node) TellsOthers() uint64 { return n.witness.Announced() }

// FlushTree empties the journal of tree.db.
func (n *Node) FlushTree() error {
	resume, err := n.state.Flush()
	resume()
	return err
}
