package datadir_test

import (
	"encoding/binary"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// stoppedNode returns the data directory of a stopped node, and one of its records that has a case.
func stoppedNode(t *testing.T, c *nodetest.Harness) (dir string, note []byte, leaf uint64) {
	car := nodetest.NewVIN()
	note = c.Reading(car, 23_456)
	ans := c.Ack("turin", note)
	asked := c.CorrectionRequest(nodetest.OtherDealer, car, note, 123_456)
	c.Ack("turin", asked, c.CaseStep(nodetest.Dealer, "case.evidence/1", car, asked, asked)) // in one batch
	for range 6 {
		c.Ack("turin", c.Readings(30)...)
		c.Ack("turin", c.Reading(car, 30_000), note) // one record is a duplicate
	}
	size, _ := c.WaitAgreed()
	c.Eventually("lyon having the published checkpoint", func() bool {
		return strings.Contains(string(c.Published("lyon")), fmt.Sprintf("\n%d\n", size))
	})
	dir = t.TempDir()
	c.StopNode("lyon")
	for _, f := range []string{"raft.db", "tree.db", "heads.db"} {
		nodetest.CopyFile(t, filepath.Join(c.Cluster.Cluster.DataPath("lyon"), f), filepath.Join(dir, f))
	}
	return dir, note, *ans.Records[0].Index
}

// A finding identifies the record, leaf, ledger position, file and node.
func TestCheckNamesDamage(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	dir, note, leaf := stoppedNode(t, c)
	rep := nodetest.CheckDataDir(t, dir)
	if len(rep.Damage) > 0 || rep.Size == 0 || rep.Heads == 0 || rep.Histories < 180 || rep.Records < 190 {
		t.Fatalf("findings for an intact directory: %+v", rep)
	}
	hash := verify.LeafHash(note)
	r, err := record.Open(note)
	nodetest.Must(t, err)
	key := verify.SubjectKey(r.Subject("vehicle"))
	tree, err := log.Open(filepath.Join(dir, "tree.db"), log.Config{ReadOnly: true})
	nodetest.Must(t, err)
	applied, term := tree.Applied()
	nodetest.Must(t, tree.Close())
	place := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, applied), term)
	for _, s := range []struct {
		name, file string
		spoil      func(path string)
		says       []string
	}{
		{"a byte of a record", "raft.db", func(p string) { nodetest.FlipAll(t, p, []byte(r.Text[40:])) },
			[]string{"node lyon, raft.db", fmt.Sprintf("leaf %d,", leaf), verify.Hex(hash), "position 0 of ledger entry", "the record does not match its leaf hash in the tree"}},
		{"a leaf hash", "tree.db", func(p string) { nodetest.FlipAll(t, p, hash[:]) },
			[]string{"node lyon, tree.db", fmt.Sprintf("leaf %d,", leaf), "odometer.reading/1 by dealer.example/lyon", r.ID, "is not included in the tree's root"}},
		{"an id", "tree.db", func(p string) { nodetest.FlipAll(t, p, r.UUID[:]) }, []string{fmt.Sprintf("leaf %d,", leaf), "ID index"}},
		{"the name of a history", "tree.db", func(p string) { nodetest.FlipAll(t, p, key[:]) }, []string{"node lyon, tree.db", "histor"}},
		{"the authority", "tree.db", func(p string) { nodetest.FlipAll(t, p, []byte("Garage de Lyon")) }, []string{"tree.db", "member/dealer.example/lyon does not match the ledger"}},
		{"a case", "tree.db", func(p string) { nodetest.FlipAll(t, p, []byte(`"reason":"digit_typo"`)) },
			[]string{"tree.db", "the state of case/" + r.Subject("vehicle"), "does not match the ledger"}},
		{"the case state of a record", "tree.db", func(p string) { nodetest.FlipAll(t, p, []byte(`","open":"`)) },
			[]string{"tree.db", "the state of target/" + r.Subject("vehicle"), "does not match the ledger"}},
		{"the term of the applied entry", "tree.db", func(p string) { nodetest.FlipAll(t, p, place) },
			[]string{"tree.db", fmt.Sprintf("the tree applied ledger entry %d in term", applied)}},
		{"a truncated file", "tree.db", func(p string) { nodetest.Must(t, os.Truncate(p, 8192)) }, []string{"tree.db"}},
		{"a missing file", "heads.db", func(p string) { nodetest.Must(t, os.Remove(p)) }, []string{"heads.db", "missing"}},
		{"not a database", "raft.db", func(p string) { nodetest.Must(t, os.WriteFile(p, []byte("raft"), 0o600)) }, []string{"raft.db"}},
	} {
		t.Run(s.name, func(t *testing.T) {
			path := filepath.Join(dir, s.file)
			kept := filepath.Join(t.TempDir(), "kept")
			nodetest.CopyFile(t, path, kept)
			defer nodetest.CopyFile(t, kept, path)
			s.spoil(path)
			rep := nodetest.CheckDataDir(t, dir)
			all := ""
			for _, d := range rep.Damage {
				all += d.String() + "\n"
				if d.File != s.file {
					t.Errorf("%s is blamed: %s", d.File, d)
				}
			}
			for _, words := range s.says {
				if !strings.Contains(all, words) {
					t.Errorf("the findings do not contain %q:\n%s", words, all)
				}
			}
		})
	}
	// A running node locks its directory.
	_, err = datadir.Check(t.Context(), c.Cluster.Cluster.DataPath("turin"), datadir.CheckOptions{})
	nodetest.WantCode(t, err, "data_in_use")
	_, err = datadir.Check(t.Context(), t.TempDir(), datadir.CheckOptions{})
	nodetest.WantCode(t, err, "data_dir")
}

// Check detects any flipped bit in the three databases unless the bit is unused. It never panics, hangs or fails to
// run.
func TestCheckFindsFlippedBits_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	dir, _, _ := stoppedNode(t, c)
	c.Stop()
	flips := 60
	if nodetest.RaceEnabled || testing.Short() {
		flips = 12
	}
	rnd := mathrand.New(mathrand.NewPCG(1, 2))
	for _, file := range []string{"raft.db", "tree.db", "heads.db"} {
		path := filepath.Join(dir, file)
		before := dumpDatabase(path)
		used := usedPages(path)
		found, tries := 0, 0
		for ; tries < flips || found < flips/10 && tries < 20*flips; tries++ { // much of some files is unused space
			at := int64(used[rnd.IntN(len(used))])*int64(os.Getpagesize()) + rnd.Int64N(int64(os.Getpagesize()))
			bit := byte(1) << rnd.IntN(8)
			nodetest.FlipBit(t, path, at, bit)
			if rep := nodetest.CheckDataDir(t, dir); len(rep.Damage) > 0 {
				found++
			} else if after := dumpDatabase(path); after != before {
				t.Errorf("flipping bit %d of byte %d of %s was not detected:\n%s", bit, at, file, firstDifference(before, after))
			}
			nodetest.FlipBit(t, path, at, bit)
		}
		t.Logf("%s: %d of %d flips were found, the others hit unused space", file, found, tries)
		if found < flips/10 {
			t.Errorf("only %d of %d flips of %s were found", found, tries, file)
		}
	}
	if rep := nodetest.CheckDataDir(t, dir); len(rep.Damage) > 0 {
		t.Errorf("after all were flipped back: %v", rep.Damage)
	}
}

// A rebuilt tree has the same root, authority and ledger position. Rebuild changes nothing while the node runs, or
// if the ledger contradicts a cosigned checkpoint.
func TestRebuild(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	b.Join("ghent") // Raft's configuration changes
	c.StartNode("ghent")
	b.Eventually("ghent to catch up, so that the Raft configuration has changed", func() bool {
		return c.Nodes["ghent"].Status().Published >= c.Nodes["leeds"].Status().Published
	})
	car := nodetest.NewVIN()
	note := c.Reading(car, 40_000)
	c.Ack("turin", note)
	c.Ack("turin", c.Readings(50)...)
	size, root := c.WaitAgreed()
	applied := c.Nodes["lyon"].Status().Applied
	dir := c.Cluster.Cluster.DataPath("lyon")
	_, err := datadir.Rebuild(t.Context(), dir, nil)
	nodetest.WantCode(t, err, "data_in_use")
	c.StopNode("lyon")
	authority := storedAuthority(t, dir)
	for name, spoil := range map[string]func(){
		"whole":                  func() {},
		"no tree":                func() { nodetest.Must(t, os.Remove(filepath.Join(dir, "tree.db"))) },
		"garbage":                func() { nodetest.Must(t, os.WriteFile(filepath.Join(dir, "tree.db"), []byte("garbage"), 0o600)) },
		"an interrupted rebuild": func() { nodetest.Must(t, os.WriteFile(filepath.Join(dir, "tree.db.new"), []byte("half"), 0o600)) },
	} {
		spoil()
		rep, err := datadir.Rebuild(t.Context(), dir, nil)
		nodetest.Must(t, err)
		if rep.Size != size || rep.Root != verify.Hex(root) || rep.Heads == 0 || rep.Entries != applied {
			t.Errorf("%s: %+v, want %d leaves up to entry %d", name, rep, size, applied)
		}
		if rep := nodetest.CheckDataDir(t, dir); len(rep.Damage) > 0 {
			t.Errorf("%s: the new tree: %v", name, rep.Damage)
		}
	}
	if got := storedAuthority(t, dir); got != authority {
		t.Errorf("the authority state changed to:\n%s\nfrom:\n%s", got, authority)
	}
	c.StartNode("lyon")
	c.WaitReady()
	c.Ack("lyon", c.Readings(3)...)
	c.WaitAgreed()

	// An altered ledger produces a different root.
	c.StopNode("lyon")
	heads := filepath.Join(t.TempDir(), "heads.db")
	nodetest.CopyFile(t, filepath.Join(dir, "heads.db"), heads)
	before, err := os.ReadFile(filepath.Join(dir, "tree.db"))
	nodetest.Must(t, err)
	nodetest.Must(t, nodetest.TamperLedger(dir, note, c.Reading(car, 50_000)))
	nodetest.CopyFile(t, heads, filepath.Join(dir, "heads.db"))
	nodetest.Must(t, os.WriteFile(filepath.Join(dir, "tree.db"), before, 0o600))
	_, err = datadir.Rebuild(t.Context(), dir, nil)
	nodetest.WantCode(t, err, "rebuild_differs")
	if after, err := os.ReadFile(filepath.Join(dir, "tree.db")); err != nil || string(after) != string(before) {
		t.Error("a refused rebuild modified the tree")
	}
	if _, err := os.Stat(filepath.Join(dir, "tree.db.new")); err == nil {
		t.Error("a refused rebuild left its temporary tree behind")
	}
	_, err = datadir.Rebuild(t.Context(), t.TempDir(), nil)
	nodetest.WantCode(t, err, "data_dir")
}

// storedAuthority returns, as text, the members, keys and rules that a node would load from its tree.
func storedAuthority(t *testing.T, dir string) string {
	t.Helper()
	tree, err := log.Open(filepath.Join(dir, datadir.TreeFile), log.Config{ReadOnly: true})
	nodetest.Must(t, err)
	defer tree.Close()
	state, err := fsm.Open(tree, tree.Origin())
	nodetest.Must(t, err)
	var text strings.Builder
	for _, subject := range state.Auth.Subjects() {
		fmt.Fprintf(&text, "%s %s\n", subject, state.Auth.Encode(subject))
	}
	return text.String()
}
