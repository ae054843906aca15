package datadir_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
)

// ownMemory returns a stopped node's Raft vote and the number of checkpoints that it cosigned.
func ownMemory(dir string) (votes []string, cosigned int) {
	l, err := store.Open(filepath.Join(dir, datadir.LedgerFile), store.Config{ReadOnly: true})
	if err != nil {
		panic(err)
	}
	defer l.Close()
	for _, key := range []string{"LastVoteTerm", "LastVoteCand"} {
		if v, err := l.Get([]byte(key)); err == nil {
			votes = append(votes, string(v))
		}
	}
	h, err := heads.Open(dir)
	if err != nil {
		panic(err)
	}
	defer h.Close()
	h.DB.View(func(tx *bolt.Tx) error {
		cosigned = tx.Bucket(heads.CosignedBucket).Stats().KeyN
		return nil
	})
	return votes, cosigned
}

// dumpDatabase returns a bbolt file's content as text. It omits values that no checksum or root covers: Raft's term
// and vote, the applied marker and cosigning times.
func dumpDatabase(path string) string {
	var b strings.Builder
	err := log.Guard(func() error {
		db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
		if err != nil {
			return err
		}
		defer db.Close()
		return db.View(func(tx *bolt.Tx) error {
			return tx.ForEach(func(name []byte, bucket *bolt.Bucket) error {
				return bucket.ForEach(func(k, v []byte) error {
					switch {
					case string(name) == "stable", string(k) == "floor":
						return nil
					case string(name) == "cosigned" && len(v) > 40:
						v = append(append([]byte{}, v[:32]...), v[40:]...)
					}
					fmt.Fprintf(&b, "%s %x %x\n", name, k, v)
					return nil
				})
			})
		})
	})
	if err != nil {
		return err.Error()
	}
	return b.String()
}

// firstDifference returns the first lines in which two dumps differ.
func firstDifference(before, after string) string {
	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("%.150s\n%.150s", a[i], b[i])
		}
	}
	return fmt.Sprintf("%d and %d lines", len(a), len(b))
}

// usedPages lists the pages of a bbolt file that are in use.
func usedPages(path string) []int { return nodetest.PagesOf(path, "free") }
