package datadir_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// An audit identifies the first altered leaf. If all leaves are intact, it identifies whichever other data was
// altered.
func TestAuditNamesDamage(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	sound, note, leaf := stoppedNode(t, c)
	policy := c.TrustPolicy()
	c.Stop()
	tree, err := log.Open(filepath.Join(sound, "tree.db"), log.Config{ReadOnly: true})
	nodetest.Must(t, err)
	v := tree.View()
	size, root := v.Size, v.Root
	at, _, _, err := v.Place(leaf)
	nodetest.Must(t, err)
	v.Release()
	nodetest.Must(t, tree.Close())
	r, err := record.Open(note)
	nodetest.Must(t, err)
	vehicle, hash := r.Subject("vehicle"), verify.LeafHash(note)
	key := verify.SubjectKey(vehicle)
	doctored := c.Reading(strings.TrimPrefix(vehicle, "vehicle/"), 3_456)
	named := fmt.Sprintf("odometer.reading/1 by dealer.example/lyon, id %s, position 0 of ledger entry %d with leaf hash %s", r.ID, at, verify.Hex(hash))

	for _, s := range []struct {
		name  string
		spoil func(dir string)
		leaf  *uint64
		says  []string // expected findings; empty for intact data
	}{
		{"nothing", func(string) {}, nil, nil},
		{"a byte of a record", in("raft.db", func(p string) {
			alter(t, p, "log", binary.BigEndian.AppendUint64(nil, at), func(v []byte) []byte {
				v[bytes.Index(v, []byte(r.Text))+40] ^= 1
				return v
			})
		}), nil, []string{fmt.Sprintf("ledger entry %d cannot be read", at)}},
		{"a leaf hash", in("tree.db", func(p string) { nodetest.FlipAll(t, p, hash[:]) }), &leaf,
			[]string{fmt.Sprintf("leaf %d is wrong: the ledger gives %s, tree.db has ", leaf, named)}},
		{"a record in the ledger", func(dir string) {
			nodetest.Must(t, nodetest.TamperLedger(dir, note, doctored))
			nodetest.CopyFile(t, filepath.Join(sound, "tree.db"), filepath.Join(dir, "tree.db"))
			nodetest.CopyFile(t, filepath.Join(sound, "heads.db"), filepath.Join(dir, "heads.db"))
		}, &leaf, []string{fmt.Sprintf("leaf %d is wrong", leaf), "with leaf hash " + verify.Hex(verify.LeafHash(doctored)), "tree.db has " + verify.Hex(hash)}},
		{"a batch missing from the ledger", func(dir string) { lastBatchOut(t, dir) }, nil,
			[]string{"the ledger gives tree size ", fmt.Sprintf("; tree.db has %d, %s", size, verify.Hex(root)), "leaves are missing"}},
		{"the name of a history", in("tree.db", func(p string) { nodetest.FlipAll(t, p, key[:]) }), nil,
			[]string{"the history of " + vehicle + " has 9 records, tree.db lists 0"}},
		{"a history's commitment in the index", in("tree.db", func(p string) {
			alter(t, p, "histories", key[:], func(v []byte) []byte { v[31] ^= 1; return v })
		}), nil, []string{"tree.db: ", "the histories hash to index root"}},
		{"the first log index in a history", in("tree.db", func(p string) {
			alter(t, p, "histories", key[:], func(v []byte) []byte { return otherFirst(v, leaf) })
		}), nil, []string{"entry 0 of the history of " + vehicle + " is wrong in tree.db"}},
		{"a member", in("tree.db", func(p string) { nodetest.FlipAll(t, p, []byte("Garage de Lyon")) }), nil,
			[]string{"the state of member/dealer.example/lyon in tree.db does not match the ledger"}},
		{"a member that nobody admitted", in("tree.db", func(p string) {
			alter(t, p, "state", []byte("authority/member/dealer.example/oslo"), func([]byte) []byte { return []byte("{}") })
		}), nil, []string{"the state of member/dealer.example/oslo in tree.db has no source in the ledger"}},
		{"a case", in("tree.db", func(p string) { nodetest.FlipAll(t, p, []byte(`"reason":"digit_typo"`)) }), nil,
			[]string{"the state of case/" + vehicle + "/", "does not match the ledger"}},
		{"the case state of a record", in("tree.db", func(p string) { nodetest.FlipAll(t, p, []byte(`","open":"`)) }), nil,
			[]string{"the state of target/" + vehicle + "/", "does not match the ledger"}},
		{"a cosigned checkpoint", in("heads.db", func(p string) {
			alter(t, p, "cosigned", nil, func(v []byte) []byte { v[0] ^= 1; return v })
		}), nil, []string{"a checkpoint that this node cosigned at size ", ", the ledger gives "}},
		{"the published checkpoint", in("heads.db", func(p string) {
			alter(t, p, "published", []byte("newest"), func(v []byte) []byte {
				return bytes.Replace(v, []byte(fmt.Sprintf("\n%d\n", size)), []byte(fmt.Sprintf("\n%d\n", size-1)), 1)
			})
		}), nil, []string{fmt.Sprintf("the published checkpoint at size %d has root ", size-1)}},
		{"all checkpoints", in("heads.db", func(p string) { nodetest.Must(t, os.Remove(p)) }), nil, []string{"heads.db is missing"}},
	} {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for _, f := range []string{"raft.db", "tree.db", "heads.db"} {
				nodetest.CopyFile(t, filepath.Join(sound, f), filepath.Join(dir, f))
			}
			s.spoil(dir)
			rep, err := datadir.Audit(t.Context(), dir, datadir.AuditOptions{Policy: policy, Now: time.Now(), Temp: t.TempDir()})
			nodetest.Must(t, err)
			all := strings.Join(rep.Wrong, "\n")
			switch {
			case (rep.FirstLeaf == nil) != (s.leaf == nil), s.leaf != nil && *rep.FirstLeaf != *s.leaf:
				t.Errorf("want %s as the first wrong leaf:\n%s", number(s.leaf), all)
			case len(s.says) == 0 && (len(rep.Wrong) > 0 || rep.Size != size || !rep.Quorum):
				t.Errorf("findings for an intact directory: %+v", rep)
			case len(s.says) > 0 && len(rep.Wrong) == 0:
				t.Error("the audit found no problem")
			}
			for _, words := range s.says {
				if !strings.Contains(all, words) {
					t.Errorf("the findings do not contain %q:\n%s", words, all)
				}
			}
		})
	}
}

func number(n *uint64) string {
	if n == nil {
		return "none"
	}
	return fmt.Sprint(*n)
}

func in(file string, spoil func(path string)) func(dir string) {
	return func(dir string) { spoil(filepath.Join(dir, file)) }
}

// alter rewrites a value in a bbolt file, leaving valid checksums. Without a key, it alters the bucket's first
// value.
func alter(t testing.TB, path, bucket string, key []byte, change func([]byte) []byte) {
	t.Helper()
	db, err := bolt.Open(path, 0o600, &bolt.Options{Timeout: time.Second})
	nodetest.Must(t, err)
	defer db.Close()
	nodetest.Must(t, db.Update(func(tx *bolt.Tx) error {
		b := tx.Bucket([]byte(bucket))
		if key == nil {
			key, _ = b.Cursor().First()
		}
		before := b.Get(key)
		after := change(bytes.Clone(before))
		if bytes.Equal(before, after) {
			t.Fatalf("nothing is altered in %s", bucket)
		}
		return b.Put(bytes.Clone(key), after)
	}))
}

// otherFirst points a stored history's first entry at the genesis, without changing its commitment or later entries.
func otherFirst(value []byte, first uint64) []byte {
	head := 32 + 1 + 32*bits.OnesCount8(value[32]) // leaf, count, frontier
	i, n := binary.Uvarint(value[head:])
	next, m := binary.Uvarint(value[head+n:])
	if i != first || n <= 0 || m <= 0 {
		panic("the history does not begin at the given index")
	}
	out := binary.AppendUvarint(bytes.Clone(value[:head]), 0)
	out = binary.AppendUvarint(out, i+next)
	return append(out, value[head+n+m:]...)
}

// lastBatchOut empties the ledger entry of the tree's latest batch. It also empties later entries, which may hold
// resubmitted copies of its records.
func lastBatchOut(t testing.TB, dir string) {
	t.Helper()
	path := filepath.Join(dir, "raft.db")
	nodetest.Must(t, os.Rename(path, path+".true"))
	from, err := store.Open(path+".true", store.Config{ReadOnly: true})
	nodetest.Must(t, err)
	defer from.Close()
	to, err := store.Open(path, store.Config{})
	nodetest.Must(t, err)
	defer to.Close()
	end, err := from.LastIndex()
	nodetest.Must(t, err)
	tree, err := log.Open(filepath.Join(dir, "tree.db"), log.Config{ReadOnly: true})
	nodetest.Must(t, err)
	defer tree.Close()
	view := tree.View()
	defer view.Release()
	newest, err := view.Batch(view.Size - 1)
	nodetest.Must(t, err)
	var entries []*raft.Log
	for i := uint64(1); i <= end; i++ {
		e, err := from.Entry(i)
		nodetest.Must(t, err)
		if e.Type == raft.LogCommand && i >= newest.Entry {
			e.Type, e.Data = raft.LogNoop, nil
		}
		entries = append(entries, e)
	}
	nodetest.Must(t, to.StoreLogs(entries))
}
