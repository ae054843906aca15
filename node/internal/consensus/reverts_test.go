package consensus

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

var runReverts = flag.Bool("simulation.reverts", false, "check that the tests fail when a workaround is reverted")

// reverts undo one workaround each, by replacing source text in a build overlay.
var reverts = []struct {
	name, file string
	edits      map[string]string
	want       []string // expected in the output of the failing tests
}{
	{
		name: "heartbeat fast path", file: "../../../node/wire/guard.go",
		edits: map[string]string{
			"type Guard struct {":                   "type Guard struct { fastPath func(raft.RPC)",
			"SetHeartbeatHandler(func(raft.RPC)) {": "SetHeartbeatHandler(fn func(raft.RPC)) { g.fastPath = fn",
			"case !g.passes(peer, rpc):":            "case !g.passes(peer, rpc):\ncase g.fastPath != nil: g.fastPath(rpc)",
		},
		want: []string{"FAIL: TestSimulation/", "FAIL: TestLateVote", "FAIL: TestDeposedLeader", "two leaders in term"},
	},
	{
		name: "heartbeat acknowledgement", file: "../../../node/wire/guard.go",
		edits: map[string]string{"g.deliverOrAcknowledge(rpc, deferred)": "deliver(rpc)"},
		want:  []string{"FAIL: TestSlowFollowerDisks"},
	},
	{
		name: "stuck transfer", file: "writable.go",
		edits: map[string]string{"case e.wedged <- struct{}{}:": ""},
		want:  []string{"FAIL: TestSimulation/", "FAIL: TestRecoveryFromTwoFailedTransfers", "no progress"},
	},
}

func TestRevertedWorkaroundsAreDetected(t *testing.T) {
	for _, revert := range reverts {
		t.Run(revert.name, func(t *testing.T) {
			overlay := writeOverlay(t, revert.file, revert.edits)
			if !*runReverts {
				t.Skip("rebuilds the package; run `make simulation`")
			}
			output, _ := exec.Command("go", "test", "-vet=off", "-overlay", overlay, ".", "-simulation.seeds=100").CombinedOutput()
			t.Logf("%d of 100 seeds fail", bytes.Count(output, []byte("FAIL: TestSimulation/")))
			for _, want := range revert.want {
				if !bytes.Contains(output, []byte(want)) {
					t.Errorf("the output lacks %q:\n%.2000s", want, output)
				}
			}
		})
	}
}

// writeOverlay returns the path of a build overlay that applies edits to a source file.
func writeOverlay(t *testing.T, file string, edits map[string]string) string {
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for from, to := range edits {
		if bytes.Count(source, []byte(from)) != 1 {
			t.Fatalf("%s must contain %q exactly once", file, from)
		}
		source = bytes.Replace(source, []byte(from), []byte(to), 1)
	}
	edited, overlay := filepath.Join(t.TempDir(), "edited.go"), filepath.Join(t.TempDir(), "overlay.json")
	mapping := fmt.Appendf(nil, `{"Replace": {%q: %q}}`, file, edited)
	if err := errors.Join(os.WriteFile(edited, source, 0o600), os.WriteFile(overlay, mapping, 0o600)); err != nil {
		t.Fatal(err)
	}
	return overlay
}
