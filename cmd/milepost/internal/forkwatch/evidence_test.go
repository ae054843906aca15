package forkwatch

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/verify"
)

var update = flag.Bool("update", false, "rewrite the golden files with new keys")

func readFile(t testing.TB, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	nodetest.Must(t, err)
	return data
}

func goldenPolicy(t testing.TB) *verify.Policy {
	policy, err := verify.ParsePolicy(readFile(t, "testdata/trust.policy"))
	nodetest.Must(t, err)
	return policy
}

func TestGoldenEvidence(t *testing.T) {
	if *update {
		f := newFixture(t)
		f.show(honest, 300)
		f.show(forged, 200, "turin")
		for name, content := range map[string][]byte{
			"fork.json":    readFile(t, f.want("ok ok forked", 1).Evidence[0]),
			"state.json":   readFile(t, filepath.Join(f.cfg.Dir, stateFile)),
			"trust.policy": []byte(f.cfg.Policy.Text()),
		} {
			nodetest.Must(t, os.WriteFile(filepath.Join("testdata", name), content, 0o644))
		}
	}
	fork := provedFork(t, "testdata/fork.json", goldenPolicy(t))
	if fork.Smaller.Root != forged.root(200) || fork.Larger.Root != honest.root(300) {
		t.Errorf("proved %+v", fork)
	}
	if !bytes.Equal(readEvidence(t, "testdata/fork.json").Bytes(), readFile(t, "testdata/fork.json")) {
		t.Error("the encoding has changed")
	}
}

func TestFalseEvidenceIsRejected(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	proof, err := tlog.ProveTree(300, 200, honest)
	nodetest.Must(t, err)
	genuine := Evidence{
		Format: evidenceFormat, Smaller: string(f.sign(forged, 200)), Larger: string(f.sign(honest, 300)),
		Prefix: honest.root(200), Proof: proof,
	}
	check := func(data []byte) error {
		e, err := ParseEvidence(data)
		if err == nil {
			_, err = e.Verify(f.cfg.Policy, time.Now())
		}
		return err
	}
	nodetest.Must(t, check(genuine.Bytes()))
	consistent := string(f.sign(honest, 200))
	withoutQuorum := string(f.Checkpoint(200, forged.root(200), "lyon", "lyon"))
	for name, change := range map[string]func(*Evidence){
		"consistent checkpoints": func(e *Evidence) { e.Smaller = consistent },
		"invented prefix":        func(e *Evidence) { e.Smaller, e.Prefix = consistent, forged.root(200) },
		"one checkpoint twice":   func(e *Evidence) { e.Smaller, e.Proof = e.Larger, nil },
		"swapped checkpoints":    func(e *Evidence) { e.Smaller, e.Larger = e.Larger, e.Smaller },
		"no proof":               func(e *Evidence) { e.Proof = nil },
		"long proof":             func(e *Evidence) { e.Proof = slices.Repeat(proof, 100) },
		"no quorum":              func(e *Evidence) { e.Smaller = withoutQuorum },
		"another log":            func(e *Evidence) { *e = *readEvidence(t, "testdata/fork.json") },
		"another format":         func(e *Evidence) { e.Format += "0" },
		"many governance proofs": func(e *Evidence) { e.Governance = []string{"", "", ""} },
	} {
		t.Run(name, func(t *testing.T) {
			changed := genuine
			change(&changed)
			nodetest.WantCode(t, check(changed.Bytes()), "fork_evidence")
		})
	}
	nodetest.WantCode(t, check(append(genuine.Bytes(), '}')), "fork_evidence")
}

// FuzzEvidence checks that no change to genuine evidence proves a conflict between other trees.
func FuzzEvidence(f *testing.F) {
	f.Add(readFile(f, "testdata/fork.json"))
	policy := goldenPolicy(f)
	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := ParseEvidence(data)
		if err != nil {
			return
		}
		fork, err := e.Verify(policy, time.Now())
		if err == nil && (fork.Smaller.Root != forged.root(200) || fork.Larger.Root != honest.root(300)) {
			t.Errorf("proved %+v", fork)
		}
	})
}
