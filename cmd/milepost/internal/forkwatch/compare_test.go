package forkwatch

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

func TestSplitView(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, size := range []int64{300, 101, 256, 299, 301, 600} { // the honest tree has 300 leaves
		f.cfg.Dir = t.TempDir()
		f.show(honest, 300)
		f.want("ok ok ok", 0)
		f.show(honest, 300, "leeds", "lyon")
		f.show(forged, size, "turin")
		report := f.want("ok ok forked", 1)
		nodetest.WantCode(t, report.Err(), "fork")
		fork := provedFork(t, report.Evidence[0], f.cfg.Policy)
		signers := []string{f.Origin + "/node/lyon", f.Origin + "/node/turin"}
		if fork.Smaller.Size != uint64(min(size, 300)) || fork.Larger.Size != uint64(max(size, 300)) ||
			!slices.Equal(fork.SignedBoth, signers) || report.Size != 300 {
			t.Errorf("size %d: proved %+v, and the log has %d leaves", size, fork, report.Size)
		}
	}
}

func TestSplitViewInTheFirstRound(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	f.show(forged, 100, "lyon") // the common part of both trees
	f.show(forged, 200, "turin")
	f.want("ok ok forked", 1)
}

func TestRewrittenHistoryIsAForkUntilTheEvidenceIsMoved(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 50)
	f.want("ok ok ok", 0)
	f.show(honest, 300)
	f.want("ok ok ok", 0)
	f.show(forged, 400)
	first := readEvidence(t, f.want("forked forked forked", 3).Evidence[0])
	f.show(forged, 401)
	if again := readEvidence(t, f.want("forked forked forked", 3).Evidence[0]); again.Larger != first.Larger {
		t.Error("the first evidence was replaced")
	}
	f.show(honest, 500)
	f.want("ok ok ok", 3)
	nodetest.Must(t, os.Rename(filepath.Join(f.cfg.Dir, evidenceDir), filepath.Join(f.cfg.Dir, "reported")))
	f.want("ok ok ok", 0)
}

func TestWithheldTilesOnlyDelayTheProof(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	f.handle("leeds", serving(f.sign(forged, 400), nil))
	f.want("unverified ok ok", 0)
	f.handle("leeds", serving(f.sign(forged, 700), nil)) // must not displace the checkpoint that is proved first
	f.want("unverified ok ok", 0)
	f.show(honest, 350)
	f.want("unverified ok ok", 0)
	f.show(honest, 450)
	provedFork(t, f.want("forked ok ok", 1).Evidence[0], f.cfg.Policy)
	f.want("ok ok ok", 1)
}

func TestForkBelowAnUnavailableTree(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 600)
	f.want("ok ok ok", 0)
	f.show(honest, 300)
	f.want("rolled_back rolled_back rolled_back", 0)
	f.show(forged, 200, "turin")
	provedFork(t, f.want("forked forked forked", 1).Evidence[0], f.cfg.Policy)
}

func TestUnsignedDataIsNoFork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	f.want("ok ok ok", 0)
	signatures := f.sign(honest, 300)[len(f.CheckpointText(300, honest.root(300))):]
	for _, note := range [][]byte{
		f.Checkpoint(300, forged.root(300), "leeds", "leeds", "lyon"), // one short of a quorum
		f.Checkpoint(600, forged.root(600), "leeds", "leeds"),
		append([]byte(f.CheckpointText(300, forged.root(300))), signatures...),
		[]byte(f.CheckpointText(300, forged.root(300))),
		f.Checkpoint(1<<63-1, forged.root(300), "lyon", "lyon", "turin", "leeds"),
		{},
	} {
		f.handle("leeds", serving(note, forged))
		f.want("invalid ok ok", 0)
	}

	// Tiles are unsigned too. Wrong ones prove nothing, and another node's tiles replace them.
	f.handle("leeds", serving(f.sign(honest, 400), forged))
	f.want("unverified ok ok", 0)
	f.show(honest, 400, "turin")
	f.want("ok ok ok", 0)
}

func TestUnknownSignatureLinesAreIgnored(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	line := certs.Sig{Name: "timestamps.example", ID: 7, Bytes: make([]byte, 5000)}.Line()
	f.show(honest, 300)
	f.handle("leeds", serving(append(f.sign(honest, 300), line...), honest))
	f.want("ok ok ok", 0)
	f.handle("leeds", serving(append(f.sign(forged, 300), line...), forged))
	provedFork(t, f.want("forked ok ok", 1).Evidence[0], f.cfg.Policy)
}
