package datadir_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/verify"
)

// Backups taken during writes are consistent. A new node restored from one catches up with every acknowledged
// record.
func TestBackupUnderLoad_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	var stop atomic.Bool
	var wg sync.WaitGroup
	var mu sync.Mutex
	acked := map[string]uint64{}
	count := func() int { mu.Lock(); defer mu.Unlock(); return len(acked) }
	for range 2 {
		wg.Go(func() {
			for !stop.Load() {
				ans := c.Ack("turin", c.Readings(4)...)
				mu.Lock()
				for _, r := range ans.Records {
					acked[r.LeafHash] = *r.Index
				}
				mu.Unlock()
			}
		})
	}
	c.Eventually("some records", func() bool { return count() > 40 })
	base := t.TempDir()
	var dirs []string
	for i, id := range []string{"lyon", "turin", "mutual"} {
		before := c.Nodes[id].Status()
		dir := filepath.Join(base, fmt.Sprint(i))
		m, err := c.Backup(id, dir)
		nodetest.Must(t, err)
		if m.Node != id || m.Origin != c.Origin || m.TreeSize < before.TreeSize || m.Applied < before.Applied || m.LedgerLast < m.Applied {
			t.Errorf("the manifest is %+v, and %s was at %+v before", m, id, before)
		}
		rep, err := datadir.Audit(t.Context(), dir, datadir.AuditOptions{Checkpoint: []byte(m.Checkpoint), Now: time.Now()})
		nodetest.Must(t, err)
		if len(rep.Wrong) > 0 || rep.Size != m.TreeSize || rep.Root != m.Root || !rep.Quorum {
			t.Errorf("the audit of a backup: %+v, its manifest: %+v", rep, m)
		}
		dirs = append(dirs, dir)
		now := count()
		c.Eventually("more records", func() bool { return count() > now+10 })
	}
	stop.Store(true)
	wg.Wait()
	if left, _ := filepath.Glob(filepath.Join(base, ".*")); len(left) > 0 {
		t.Errorf("the backups left files behind: %v", left)
	}

	// A stopped node is backed up from its files.
	c.WaitAgreed()
	c.StopNode("mutual")
	stopped := filepath.Join(base, "stopped")
	m, err := c.Backup("mutual", stopped)
	nodetest.Must(t, err)
	if size, _ := c.WaitAgreed(); m.TreeSize != size {
		t.Errorf("the backup of a stopped node has %d leaves of %d", m.TreeSize, size)
	}
	c.StartNode("mutual")
	c.WaitReady()

	// The new node is registered after the backup, so the backup does not contain it.
	b.Join("ghent")
	if _, err := c.Restore("ghent", dirs[0]); err != nil {
		t.Fatal(err)
	}
	data := c.Cluster.Cluster.DataPath("ghent")
	if votes, cosigned := ownMemory(data); len(votes) > 0 || cosigned > 0 {
		t.Errorf("the restored node inherited the votes %q and %d cosigned checkpoints", votes, cosigned)
	}
	c.StartNode("ghent")
	c.Eventually("ghent catching up", func() bool {
		return c.Nodes["ghent"].Status().Published >= c.Nodes["turin"].Status().Published
	})
	c.WaitAgreed()
	for hash, index := range acked {
		receipt, err := c.Nodes["ghent"].Receipt(t.Context(), hash)
		nodetest.Must(t, err)
		if proof, err := verify.ParseTLogProof(receipt); err != nil || proof.Index != index {
			t.Fatalf("the record acknowledged at index %d has the receipt %+v, %v", index, proof, err)
		}
	}
	// The restored node cosigns.
	signed := "" // a peer's backup whose checkpoint the new node cosigned
	c.Eventually("a cosignature of ghent", func() bool {
		c.Ack("leeds", c.Reading(nodetest.NewVIN(), 1000))
		signed = filepath.Join(t.TempDir(), "leeds")
		m, err := c.Backup("leeds", signed)
		nodetest.Must(t, err)
		return strings.Contains(m.Checkpoint, "/node/ghent ")
	})
	c.WaitAgreed()

	// A node that has run is marked as rejoining, whichever evidence shows that it has.
	own := filepath.Join(base, "own")
	_, err = c.Backup("ghent", own)
	nodetest.Must(t, err)
	for _, s := range []struct {
		evidence, backup string
		loseMarkers      bool
	}{{"its marker", dirs[0], false}, {"its own backup", own, true}, {"its cosignature", signed, true}} {
		c.LoseDisk("ghent", s.loseMarkers)
		_, err = c.Restore("ghent", s.backup)
		nodetest.Must(t, err)
		if marked, err := rejoin.Marked(data); !marked {
			t.Errorf("the node is not rejoining despite %s (%v)", s.evidence, err)
		}
	}
}

// Only the node's own key can request a backup.
func TestBackupIsForTheNodeItself(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(2)...)
	other, err := c.Key("node/turin", keyfile.UseTLS).TLS()
	nodetest.Must(t, err)
	for who, client := range map[string]*client.Client{
		"nobody": c.As("lyon", ""), "the member that operates the node": c.As("lyon", nodetest.Dealer), "another node": c.ClientAs("lyon", other),
	} {
		_, err := client.Get(t.Context(), "/v1/backup")
		if code := fault.Code(err); code != "forbidden" && code != "unauthenticated" {
			t.Errorf("%s asking for a backup: %v", who, err)
		}
	}
	// Only nodes can request ledger entries.
	_, err = c.As("lyon", nodetest.Dealer).Get(t.Context(), "/v1/ledger/2")
	nodetest.WantCode(t, err, "forbidden")
	_, err = c.ClientAs("lyon", other).Get(t.Context(), "/v1/ledger/999999")
	nodetest.WantCode(t, err, "behind")
	if _, err = c.ClientAs("lyon", other).Get(t.Context(), "/v1/ledger/2"); err != nil {
		t.Error(err)
	}
}

// Restore refuses any altered backup and leaves nothing behind, even if the manifest was altered to match.
func TestDamagedBackups_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	car := nodetest.NewVIN()
	c.Ack("turin", append(c.Readings(40), c.Reading(car, 12_345))...)
	c.WaitAgreed()
	dir := filepath.Join(t.TempDir(), "backup")
	_, err := c.Backup("lyon", dir)
	nodetest.Must(t, err)
	b.Join("ghent")
	data := c.Cluster.Cluster.DataPath("ghent")
	spoilt := filepath.Join(t.TempDir(), "spoilt")
	files := []string{"manifest.json", "raft.db", "tree.db", "heads.db"}
	// try copies the backup, applies spoil, and restores the result.
	try := func(what, changed string, codes []string, spoil func()) {
		t.Helper()
		nodetest.Must(t, os.RemoveAll(spoilt))
		nodetest.Must(t, os.Mkdir(spoilt, 0o700))
		for _, f := range files {
			if changed == f || changed == "any" {
				nodetest.CopyFile(t, filepath.Join(dir, f), filepath.Join(spoilt, f))
			} else {
				nodetest.Must(t, os.Link(filepath.Join(dir, f), filepath.Join(spoilt, f)))
			}
		}
		spoil()
		_, err := c.Restore("ghent", spoilt)
		ok := false
		for _, code := range codes {
			ok = ok || err != nil && fault.Code(err) == code
		}
		if !ok {
			t.Errorf("%s: %v (%s)", what, err, fault.Code(err))
		}
		left, _ := os.ReadDir(filepath.Dir(data))
		for _, e := range left {
			if strings.Contains(e.Name(), "ghent") {
				t.Fatalf("%s: the attempt leaves %s", what, e.Name())
			}
		}
	}
	path := func(f string) string { return filepath.Join(spoilt, f) }
	flip := func(f string, at int64) { nodetest.FlipAt(t, path(f), at) }

	manifest, err := os.ReadFile(filepath.Join(dir, "manifest.json"))
	nodetest.Must(t, err)
	for at := 0; at < len(manifest); at += 13 {
		try(fmt.Sprintf("manifest.json, byte %d", at), "manifest.json", []string{"backup_damaged", "backup_version"}, func() { flip("manifest.json", int64(at)) })
	}
	for _, f := range files[1:] {
		info, err := os.Stat(filepath.Join(dir, f))
		nodetest.Must(t, err)
		// Corrupt a meta page, the next page, the middle and the last byte.
		for _, at := range []int64{20, 8192 + 3, info.Size() / 2, info.Size() - 1} {
			try(fmt.Sprintf("%s, byte %d", f, at), f, []string{"backup_damaged"}, func() { flip(f, at) })
		}
		try(f+" truncated", f, []string{"backup_damaged"}, func() { nodetest.Must(t, os.Truncate(path(f), info.Size()-4096)) })
		try(f+" grown", f, []string{"backup_damaged"}, func() { nodetest.Must(t, os.Truncate(path(f), info.Size()+1)) })
		try(f+" missing", f, []string{"backup_damaged"}, func() { nodetest.Must(t, os.Remove(path(f))) })
	}
	try("no manifest", "manifest.json", []string{"backup_missing"}, func() { nodetest.Must(t, os.Remove(path("manifest.json"))) })

	// The signed checkpoint exposes a backup whose manifest was rewritten too.
	sums := func() {
		m, err := datadir.ReadManifest(spoilt)
		nodetest.Must(t, err)
		for i := range m.Files {
			content, err := os.ReadFile(path(m.Files[i].Name))
			nodetest.Must(t, err)
			h := sha256.Sum256(content)
			m.Files[i].Size, m.Files[i].SHA256 = int64(len(content)), hex.EncodeToString(h[:])
		}
		nodetest.Must(t, os.WriteFile(path("manifest.json"), m.Bytes(), 0o600))
	}
	try("a record and the checksums", "any", []string{"restore_wrong"}, func() { nodetest.FlipAll(t, path("raft.db"), []byte(car)); sums() })
	try("another record, the tree and the checksums", "any", []string{"restore_wrong"}, func() {
		note := c.Reading(car, 54_321)
		old, err := c.As("leeds", nodetest.Dealer).Get(t.Context(), "/v1/vehicles/"+car)
		nodetest.Must(t, err)
		var h client.HistoryAnswer
		nodetest.Must(t, json.Unmarshal(old, &h))
		nodetest.Must(t, nodetest.TamperLedger(spoilt, []byte(h.Entries[0].Note), note))
		nodetest.CopyFile(t, filepath.Join(dir, "tree.db"), path("tree.db")) // determines how far the ledger is replayed
		_, err = datadir.Rebuild(t.Context(), spoilt, nil)
		nodetest.Must(t, err)
		nodetest.Must(t, os.Remove(path("raft.db.true")))
		nodetest.Must(t, os.Remove(path("tree.db.old")))
		nodetest.CopyFile(t, filepath.Join(dir, "heads.db"), path("heads.db"))
		m, err := datadir.ReadManifest(spoilt)
		nodetest.Must(t, err)
		rep, err := datadir.Check(t.Context(), spoilt, datadir.CheckOptions{})
		nodetest.Must(t, err)
		m.TreeSize, m.Root = rep.Size, rep.Root
		nodetest.Must(t, os.WriteFile(path("manifest.json"), m.Bytes(), 0o600))
		sums()
	})
	nodetest.Must(t, os.RemoveAll(spoilt))

	// The unaltered backup can be restored.
	if _, err := c.Restore("ghent", dir); err != nil {
		t.Fatal(err)
	}
	_, err = c.Restore("ghent", dir)
	nodetest.WantCode(t, err, "dir_not_empty")
	if marked, err := rejoin.Marked(c.Cluster.Cluster.DataPath("ghent")); marked || err != nil {
		t.Errorf("a new node is marked as rejoining (%v)", err)
	}
	_, err = c.Restore("nowhere", dir)
	nodetest.WantCode(t, err, "config")
	_, err = c.Backup("lyon", dir)
	nodetest.WantCode(t, err, "dir_not_empty")
}

// Every accepted manifest is in canonical form.
func FuzzManifest(f *testing.F) {
	m := datadir.Manifest{Format: "milepost/backup@v1", Origin: "milepost.example/demo", Node: "lyon", TreeSize: 13}
	for _, name := range []string{"heads", "tree", "raft"} {
		f.Add(m.Bytes()) // files are missing
		format := strings.Replace(name, "raft", "ledger", 1)
		m.Files = append(m.Files, datadir.ManifestFile{Name: name + ".db", Format: "milepost/" + format + "@v1", Size: 1})
	}
	whole := m.Bytes()
	if _, err := datadir.ParseManifest(whole); err != nil {
		f.Fatal(err)
	}
	f.Add(whole)
	f.Add([]byte("null"))
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := datadir.ParseManifest(data)
		switch code := fault.Code(err); {
		case err == nil && !bytes.Equal(m.Bytes(), data):
			t.Errorf("%q was accepted, but is re-encoded as %q", data, m.Bytes())
		case err != nil && code != "backup_damaged" && code != "backup_version":
			t.Errorf("%v (%s)", err, code)
		}
	})
}

// A backup or restore that runs out of disk space leaves nothing behind.
func TestBackupOnAFullDisk(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	c.Ack("turin", c.Readings(20)...)
	base := t.TempDir()
	for _, room := range []int{0, 10_000, 60_000} {
		opt := datadir.BackupOptions{Cluster: c.Cluster.Cluster, ID: "lyon", Dir: filepath.Join(base, "short")}
		opt.Wrap = func(w io.Writer) io.Writer { return &smallDisk{w, room} }
		_, err := datadir.Backup(t.Context(), opt)
		nodetest.WantCode(t, err, "disk_full")
		if left, _ := os.ReadDir(base); len(left) > 0 {
			t.Errorf("%s was left behind", left[0].Name())
		}
	}
	dir := filepath.Join(base, "whole")
	_, err := c.Backup("lyon", dir)
	nodetest.Must(t, err)
	b.Join("ghent")
	opt := datadir.RestoreOptions{Cluster: c.Cluster.Cluster, ID: "ghent", Backup: dir, Now: time.Now()}
	opt.Wrap = func(w io.Writer) io.Writer { return &smallDisk{w, 10_000} }
	_, err = datadir.Restore(t.Context(), opt)
	nodetest.WantCode(t, err, "disk_full")
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(c.Cluster.Cluster.DataPath("ghent")), "*ghent*")); len(left) > 0 {
		t.Errorf("%v was left behind", left)
	}
	// Cancellation leaves nothing behind either.
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := datadir.Restore(ctx, datadir.RestoreOptions{Cluster: c.Cluster.Cluster, ID: "ghent", Backup: dir, Now: time.Now()}); err == nil {
		t.Error("the restore continued after it was cancelled")
	}
	if _, err := os.Stat(c.Cluster.Cluster.DataPath("ghent")); err == nil {
		t.Error("a cancelled restore left a data directory")
	}
}

// smallDisk fails after a given number of bytes.
type smallDisk struct {
	w    io.Writer
	room int
}

func (d *smallDisk) Write(p []byte) (int, error) {
	if d.room -= len(p); d.room < 0 {
		return 0, syscall.ENOSPC
	}
	return d.w.Write(p)
}
