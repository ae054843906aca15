package forkwatch

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

func TestUnusableStateIsRefused(t *testing.T) {
	t.Parallel()
	cfg := Config{Policy: goldenPolicy(t), Dir: t.TempDir()}
	first, err := Open(cfg)
	nodetest.Must(t, err)
	_, err = Open(cfg)
	nodetest.WantCode(t, err, "monitor_state")
	nodetest.Must(t, first.Close())

	golden := readFile(t, "testdata/state.json")
	for _, content := range [][]byte{
		{}, golden[:len(golden)/2], []byte("{}"),
		bytes.Replace(golden, []byte(`"origin": "`), []byte(`"origin": "other.`), 1),
	} {
		nodetest.Must(t, os.WriteFile(filepath.Join(cfg.Dir, stateFile), content, 0o600))
		_, err := Open(cfg)
		nodetest.WantCode(t, err, "monitor_state")
	}
	nodetest.Must(t, os.WriteFile(filepath.Join(cfg.Dir, stateFile), golden, 0o600))
	report := checkOnce(t, cfg)
	if report.Size != 300 || !bytes.Equal(readFile(t, filepath.Join(cfg.Dir, stateFile)), golden) {
		t.Errorf("the golden state has %d leaves, or changed when it was saved", report.Size)
	}
}

func TestForkIsReportedAndRetriedIfEvidenceCannotBeSaved(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 300)
	f.show(forged, 200, "turin")
	obstacle := filepath.Join(f.cfg.Dir, evidenceDir)
	nodetest.Must(t, os.WriteFile(obstacle, nil, 0o600))
	w, err := Open(f.cfg)
	nodetest.Must(t, err)
	report, err := w.Check(t.Context())
	nodetest.WantCode(t, err, "file")
	nodetest.WantCode(t, report.Err(), "fork")
	wantMetrics(t, w, "milepost_monitor_storage_failed 1", "milepost_monitor_fork 1")
	nodetest.Must(t, w.Close())

	nodetest.Must(t, os.Remove(obstacle))
	f.show(honest, 300)
	f.want("ok ok forked", 1)
}

func FuzzState(f *testing.F) {
	f.Add(readFile(f, "testdata/state.json"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var first, second state
		if json.Unmarshal(data, &first) != nil {
			return
		}
		if saved, err := json.Marshal(&first); err == nil {
			nodetest.Must(t, json.Unmarshal(saved, &second))
		}
	})
}
