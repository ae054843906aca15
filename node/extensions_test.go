package node_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Record types without a feature level are enabled only once every node announces them. Released verifiers must accept
// the rules that enable them and the records themselves; `make verifiers` builds those releases and runs this test.
func TestExtensionTypes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	archive, err := os.ReadFile("testdata/formats/v1/cluster.zip")
	nodetest.Must(t, err)
	unzip(t, archive, dir)
	c, err := cluster.LoadCluster(filepath.Join(dir, "cluster.toml"))
	nodetest.Must(t, err)
	var upgraded atomic.Bool
	nodes, turin, h := startStoredCluster(t, c, func(cfg *node.Config) {
		cfg.SightEvery(50 * time.Millisecond)
		cfg.Lie(node.Lies{Status: func(status *client.Status) {
			if status.Node == "mutual" && !upgraded.Load() {
				status.Extensions = nil
			}
		}})
	}, func(string, *node.Node) {})
	accept := func(note []byte) {
		nodetest.Eventually(t, "acceptance of a record", func() bool {
			_, err := turin.Submit(t.Context(), note)
			if err != nil && !nodetest.IsOutage(err) && fault.Code(err) != "newer_needed" {
				t.Fatal(err)
			}
			return err == nil
		})
	}
	vin := "VF1AAAA0000099999"
	reading := h.Reading(vin, 41_000)
	accept(reading)

	extensions := slices.DeleteFunc(record.Types(), func(def *record.Type) bool { return !def.Extension })
	rules := rulesWith(h, c, "DLR", extensions...)
	nodetest.Eventually(t, "a status from every peer", func() bool {
		return !slices.ContainsFunc(nodes["turin"].Status().Peers, func(p client.PeerStatus) bool {
			return p.Sighting == nil || p.Supports == 0
		})
	})
	nodetest.Eventually(t, "a refusal that names the old node", func() bool {
		_, err := turin.Submit(t.Context(), rules)
		if err == nil {
			t.Fatal("the types were enabled although a node does not support them")
		}
		return fault.Code(err) == "newer_needed" && strings.Contains(err.Error(), "node mutual")
	})
	upgraded.Store(true)
	accept(rules)

	for _, def := range extensions {
		draft := h.Draft(vin)
		draft.Type, draft.Body = def.Name, nodetest.JSONBody(t, "%s", def.Example)
		if draft.Body.Has("reading_in") {
			draft.Body = draft.Body.With("reading_in", jcs.Text(verify.Hex(verify.LeafHash(reading))))
		}
		if draft.Body.Has("target") {
			target := h.Draft(vin)
			target.Type, target.Body = "software.updated/1", nodetest.JSONBody(t, `{"after":"1","ecu":"VCM","method":"ota"}`)
			note := h.Sign(target, h.DealerSigner)
			accept(note)
			draft.Body = draft.Body.With("target", jcs.Text(verify.Hex(verify.LeafHash(note))))
		}
		draft.Subjects, err = def.SubjectsOf(draft.Body, nodetest.Dealer, record.VehicleSubject(vin), "")
		nodetest.Must(t, err)
		note := h.Sign(draft, h.DealerSigner)
		if accept(note); def.Name != "odometer.reading/2" {
			continue
		}
		standIn := h.Sign(effective.StandIn(h.Draft(vin), draft.Body, verify.Hex(verify.LeafHash(note))), h.DealerSigner)
		accept(standIn)
		sale := h.Draft(vin)
		sale.Type = "vehicle.sold/1"
		sale.Body = nodetest.JSONBody(t, `{"kind":"resale","reading_ref":%q}`, verify.Hex(verify.LeafHash(standIn)))
		accept(h.Sign(sale, h.DealerSigner))
	}
	file, err := turin.Proof(t.Context(), record.VehicleSubject(vin), "workshop", "notices")
	nodetest.Must(t, err)
	for _, field := range []string{"awaiting_parts", "5SH0B", "wrong_vehicle", "replacement_type", "2031450", "stand_in"} {
		if !bytes.Contains(file, []byte(field)) {
			t.Errorf("the proof file lacks the record with %s", field)
		}
	}
	t.Run("released verifiers", func(t *testing.T) { verifyWithReleases(t, file, c.PolicyPath(), vin) })
}

func verifyWithReleases(t *testing.T, file []byte, policyPath, vin string) {
	programs := strings.Fields(os.Getenv("MILEPOST_TEST_VERIFIERS"))
	if len(programs) == 0 {
		t.Skip("MILEPOST_TEST_VERIFIERS lists no programs; run make verifiers")
	}
	path := filepath.Join(t.TempDir(), "vehicle.mileproof")
	forged := bytes.Replace(file, []byte("awaiting_parts"), []byte("in_progress"), 1)
	for wantStatus, content := range [][]byte{file, forged} {
		nodetest.Must(t, os.WriteFile(path, content, 0o600))
		for _, program := range programs {
			command := exec.CommandContext(t.Context(), program, "verify", path, "--policy", policyPath, "--vin", vin)
			if output, err := command.CombinedOutput(); command.ProcessState.ExitCode() != wantStatus {
				t.Errorf("%s: %v, want exit status %d\n%s", program, err, wantStatus, output)
			}
		}
	}
}
