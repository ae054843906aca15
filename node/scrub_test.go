package node_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/verify"
)

// scrubbed starts a cluster in which lyon scrubs its data every 200 ms.
func scrubbed(t *testing.T) *nodetest.Harness {
	return nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Scrub = -1
		if id == "lyon" {
			cfg.Scrub = 200 * time.Millisecond
		}
	})
}

// scrubbedWithDishonestPeers is like scrubbed, but has dishonest peers. While the returned flag is set, they alter their
// repair responses with the given function.
func scrubbedWithDishonestPeers(t *testing.T, lie func(stored []byte) []byte) (c *nodetest.Harness, lying *atomic.Bool) {
	lying = new(atomic.Bool)
	return nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Scrub = -1
		if id == "lyon" {
			cfg.Scrub = 200 * time.Millisecond
			return
		}
		cfg.Lie(node.Lies{LedgerEntry: func(stored []byte) []byte {
			if lying.Load() {
				return lie(stored)
			}
			return stored
		}})
	}), lying
}

func passes(c *nodetest.Harness, n float64) {
	c.T.Helper()
	before := metric(c, "lyon", "milepost_scrub_passes_total")
	c.Eventually("passes of the scrub", func() bool { return metric(c, "lyon", "milepost_scrub_passes_total") >= before+n })
}

// damageLedger flips a bit in a running node's ledger. A concurrent write can restore the page from memory.
func damageLedger(c *nodetest.Harness, id string, what []byte) {
	c.T.Helper()
	path := filepath.Join(c.Cluster.Cluster.DataPath(id), "raft.db")
	nodetest.FlipAll(c.T, path, what)
	for n := 1; n > 0; n = nodetest.FlipEach(c.T, path, what) {
		nodetest.Must(c.T, c.Nodes[id].AwaitLedgerWrite())
	}
}

// The scrubber finds a flipped bit in a record, reports it and repairs it from a peer while the node keeps running.
func TestScrubRepairsTheLedger(t *testing.T) {
	t.Parallel()
	c := scrubbed(t)
	car := nodetest.NewVIN()
	note, ans := ackOnce(c, "turin", car, 77_777)
	c.Ack("turin", c.Readings(30)...)
	c.WaitAgreed()
	passes(c, 2)
	if n := metric(c, "lyon", "milepost_damage_found_total"); n > 0 {
		t.Fatalf("corruption was reported for intact data: %s", logOf(c, "lyon"))
	}
	dir := c.Cluster.Cluster.DataPath("lyon")
	damageLedger(c, "lyon", note[60:])
	c.Eventually("the corruption to be repaired", func() bool { return metric(c, "lyon", "milepost_damage_mended_total") > 0 })
	hash := verify.Hex(verify.LeafHash(note))
	if !c.Logged("lyon", "leaf hash "+hash) || !c.Logged("lyon", "node lyon, raft.db: leaf ") || !c.Logged("lyon", "repaired corrupt ledger entry") {
		t.Errorf("the diagnostic log does not identify the corruption:\n%s", logOf(c, "lyon"))
	}
	// damageLedger may have flipped the bits again after the repair.
	c.Eventually("the repaired record", func() bool {
		got, err := c.As("lyon", nodetest.Dealer).Get(t.Context(), "/v1/records/"+ans.Records[0].LeafHash)
		if err == nil && string(got) != string(note) {
			t.Fatalf("the record is %q", got)
		}
		return err == nil
	})
	c.Ack("lyon", c.Readings(3)...)
	passes(c, 2)
	c.Eventually("no damage being left", func() bool { return metric(c, "lyon", "milepost_damaged_entries") == 0 })
	c.WaitAgreed()
	c.StopNode("lyon")
	if rep := nodetest.CheckDataDir(t, dir); len(rep.Damage) > 0 {
		t.Errorf("after the repair: %v", rep.Damage)
	}
}

// An unverifiable replacement is rejected. Until a peer supplies a valid one, the node is not ready, does not cosign
// and never serves the corrupt bytes.
func TestDamagedNodeCosignsNothing(t *testing.T) {
	t.Parallel()
	c, lying := scrubbedWithDishonestPeers(t, node.OtherEntry)
	note, ans := ackOnce(c, "turin", nodetest.NewVIN(), 66_666)
	c.Ack("turin", c.Readings(10)...)
	c.WaitAgreed()
	passes(c, 1)
	lying.Store(true)
	damageLedger(c, "lyon", note[60:])
	c.Eventually("the damage being noticed", func() bool {
		_, err := c.As("lyon", "").Get(t.Context(), "/readyz")
		return fault.Code(err) == "damaged"
	})
	c.Eventually("the forged replacements to be refused", func() bool { return c.Logged("lyon", "does not match the published checkpoint") })
	if n := metric(c, "lyon", "milepost_damage_mended_total"); n > 0 {
		t.Error("a forged entry was written to the ledger")
	}
	_, err := c.As("lyon", nodetest.Dealer).Get(t.Context(), "/v1/records/"+ans.Records[0].LeafHash)
	if code := fault.Code(err); code != "ledger_corrupt" {
		t.Errorf("the damaged record: %v (%s)", err, code)
	}
	head, err := c.As("turin", "").Get(t.Context(), "/checkpoint")
	nodetest.Must(t, err)
	peer, err := c.Key("node/turin", keyfile.UseTLS).TLS()
	nodetest.Must(t, err)
	_, err = node.AskCosign(t.Context(), c.ClientAs("lyon", peer), head, nil)
	nodetest.WantCode(t, err, "damaged")
	_, err = c.Backup("lyon", filepath.Join(t.TempDir(), "backup"))
	nodetest.WantCode(t, err, "damaged")
	// The others have their quorum, three of four.
	c.Ack("turin", c.Readings(3)...)
	if n := metric(c, "lyon", "milepost_damaged_entries"); n != 1 {
		t.Errorf("milepost_damaged_entries is %v", n)
	}
	lying.Store(false)
	c.Eventually("the node being ready again", func() bool {
		_, err := c.As("lyon", "").Get(t.Context(), "/readyz")
		return err == nil
	})
	c.WaitAgreed()
}

// An entry's header, which no leaf hash covers, is corrupt. A peer offers a different term with the same checksum.
func TestRepairRejectsAForgedTerm(t *testing.T) {
	t.Parallel()
	c, lying := scrubbedWithDishonestPeers(t, node.OtherTerm)
	var entry, term uint64
	for entry == 0 { // nodes that have just started may elect once more
		ackOnce(c, "turin", nodetest.NewVIN(), 66_666)
		c.WaitAgreed()
		entry, term = c.Nodes["lyon"].EntryWithin()
	}
	passes(c, 1)
	lying.Store(true)
	header := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{1, 0}, entry), term)
	damageLedger(c, "lyon", header)
	c.Eventually("the other term being refused", func() bool {
		if metric(c, "lyon", "milepost_damage_mended_total") > 0 {
			t.Fatal("a forged entry was written to the ledger")
		}
		return c.Logged("lyon", "but the neighbouring entries have terms")
	})
	lying.Store(false)
	c.Eventually("the entry to be repaired", func() bool { return metric(c, "lyon", "milepost_damage_mended_total") > 0 })
	if _, got := c.Nodes["lyon"].Entry(entry); got != term {
		t.Errorf("the entry has term %d, want %d", got, term)
	}
}

// A corrupt tree stops the node and prevents a restart until tree.db is rebuilt.
func TestScrubFindsADamagedTree(t *testing.T) {
	t.Parallel()
	c := scrubbed(t)
	note := c.Reading(nodetest.NewVIN(), 55_555)
	c.Ack("turin", note)
	c.Ack("turin", c.Readings(40)...)
	size, root := c.WaitAgreed()
	passes(c, 1)
	hash := verify.LeafHash(note)
	dir := c.Cluster.Cluster.DataPath("lyon")
	nodetest.Must(t, c.Nodes["lyon"].FlushTree()) // otherwise the hash is still served from memory
	nodetest.FlipAll(t, filepath.Join(dir, "tree.db"), hash[:])
	err := c.WaitStopped("lyon")
	nodetest.WantCode(t, err, "damaged")
	// Either the leaf hash or its parent may be reported first.
	if !strings.Contains(err.Error(), "node lyon, tree.db: ") || !strings.Contains(err.Error(), " lea") || !strings.Contains(fault.Hint(err), "node rebuild") {
		t.Errorf("the node stopped with %v, hint %q", err, fault.Hint(err))
	}
	nodetest.WantCode(t, c.Run("lyon"), "damaged")
	c.Ack("turin", c.Readings(3)...) // the others continue
	rep, err := datadir.Rebuild(t.Context(), dir, nil)
	nodetest.Must(t, err)
	if rep.Size < size || len(nodetest.CheckDataDir(t, dir).Damage) > 0 {
		t.Errorf("the new tree: %+v", rep)
	}
	if cleared, err := datadir.ClearDamage(dir); err != nil || !cleared {
		t.Errorf("clearing the corruption marker: %v %v", cleared, err)
	}
	c.StartNode("lyon")
	c.WaitReady()
	c.WaitAgreed()
	if got, err := c.Nodes["lyon"].RootAt(size); err != nil || got != root {
		t.Errorf("root %x, %v", got, err)
	}
	if _, err := os.Stat(filepath.Join(dir, "tree.db.old")); err != nil {
		t.Error("the damaged tree was not set aside")
	}
}

// A node refuses to start, with a clear error, if bbolt cannot parse its files.
func TestGarbageIsRefusedAtTheStart(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(20)...)
	c.WaitAgreed()
	c.StopNode("lyon")
	dir := c.Cluster.Cluster.DataPath("lyon")
	page := int64(os.Getpagesize())
	for file, code := range map[string]string{"raft.db": "ledger_corrupt", "tree.db": "tree_corrupt", "heads.db": "heads_corrupt"} {
		path := filepath.Join(dir, file)
		kept := filepath.Join(t.TempDir(), "kept")
		nodetest.CopyFile(t, path, kept)
		for _, at := range dataPages(kept) {
			if at > 1 { // skip the meta pages
				nodetest.FlipAt(t, path, int64(at)*page) // the number of the page
			}
		}
		if err := c.Run("lyon"); err == nil || fault.Code(err) != code {
			t.Errorf("%s: started with %v (%s), want %s", file, err, fault.Code(err), code)
		}
		nodetest.CopyFile(t, kept, path)
	}
	c.StartNode("lyon")
	c.WaitReady()
	c.WaitAgreed()
}

func logOf(c *nodetest.Harness, id string) string {
	book, _ := c.Logs.Load(id)
	return book.(*nodetest.LogBuffer).String()
}
