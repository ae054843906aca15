package forkwatch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/verify"
)

func TestWitnessesCheckpointsAreCompared(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.show(honest, 500)
	key, err := certs.NewCosigner("notary.example", make([]byte, certs.SeedSize), time.Now)
	nodetest.Must(t, err)
	var handler atomic.Value
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		handler.Load().(http.HandlerFunc)(w, r)
	}))
	defer server.Close()
	f.cfg.Policy, err = verify.ParsePolicy(fmt.Appendf(nil, "%switness notary %s %s\n", f.cfg.Policy.Text(), key.VKey(), server.URL))
	nodetest.Must(t, err)
	cosigned := func(tree tree, size int64) http.HandlerFunc {
		text := f.CheckpointText(uint64(size), tree.root(size))
		sig, err := key.Sign([]byte(text))
		nodetest.Must(t, err)
		return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text, "\n", sig.Line()) }
	}
	busy := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "3000")
		w.WriteHeader(http.StatusTooManyRequests)
	}
	for _, c := range []struct {
		serve http.HandlerFunc
		want  Status
	}{
		{cosigned(honest, 300), OK},
		{http.NotFound, Unpublished},
		{busy, Unreachable},
		{func(w http.ResponseWriter, _ *http.Request) { w.Write(f.sign(forged, 300)) }, Invalid},
		{cosigned(honest, 600), Unverified},
		{cosigned(forged, 300), Conflict},
		{cosigned(honest, 300), Conflict}, // until the evidence is moved
	} {
		handler.Store(c.serve)
		report := f.want("ok ok ok", 0)
		if report.Witnesses[0].Status != c.want || report.Size != 500 || (fault.Code(report.Err()) == "witness_conflict") != (c.want == Conflict) {
			t.Errorf("want %s: %+v (%v)", c.want, report, report.Err())
		}
	}
	path := filepath.Join(f.cfg.Dir, evidenceDir, "witness-notary.json")
	data, err := os.ReadFile(path)
	nodetest.Must(t, err)
	evidence, err := ParseEvidence(data)
	nodetest.Must(t, err)
	if _, err := evidence.Verify(f.cfg.Policy, time.Now()); !strings.Contains(fault.Hint(err), "witness's operator") {
		t.Errorf("the evidence gives %v, with the hint %q", err, fault.Hint(err))
	}
	nodetest.Must(t, os.Remove(path))
	if report := f.want("ok ok ok", 0); report.Witnesses[0].Status != OK {
		t.Errorf("without the evidence: %+v", report.Witnesses)
	}

	handler.Store(http.HandlerFunc(busy))
	requests.Store(0)
	running, err := Open(f.cfg)
	nodetest.Must(t, err)
	defer running.Close()
	for _, f.ahead = range []time.Duration{0, 30 * time.Minute, time.Hour} {
		_, err := running.Check(t.Context())
		nodetest.Must(t, err)
	}
	if requests.Load() != 2 {
		t.Errorf("%d requests in an hour, with a pause of 50 minutes", requests.Load())
	}
}
