package forkwatch

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/verify"
)

// tree is a Merkle tree in the storage order of package tlog.
type tree []tlog.Hash

const treeSize = 700 // more than two tiles

// newTree returns a tree whose leaves from the given index on are marked with the branch.
func newTree(divergesAt int64, branch string) (t tree) {
	for i := range int64(treeSize) {
		leaf := fmt.Sprint(i)
		if i >= divergesAt {
			leaf += branch
		}
		hashes, _ := tlog.StoredHashes(i, []byte(leaf), t)
		t = append(t, hashes...)
	}
	return t
}

func (t tree) ReadHashes(indexes []int64) (hashes []tlog.Hash, _ error) {
	for _, index := range indexes {
		hashes = append(hashes, t[index])
	}
	return hashes, nil
}

func (t tree) root(size int64) tlog.Hash {
	root, _ := tlog.TreeHash(size, t)
	return root
}

// The two trees share their first 100 leaves.
var honest, forged = newTree(0, ""), newTree(100, " forged")

// fixture has the example cluster's keys, and three imitation nodes whose responses the test controls.
type fixture struct {
	*nodetest.Harness
	cfg      Config
	ahead    time.Duration // of the monitor's clock
	handlers map[string]*atomic.Value
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{Harness: nodetest.New(t, nil), handlers: map[string]*atomic.Value{}}
	f.cfg = Config{
		Policy: f.TrustPolicy(), Dir: t.TempDir(), Timeout: time.Minute, MaxLag: time.Hour,
		Now: func() time.Time { return time.Now().Add(f.ahead) },
	}
	for _, id := range []string{"leeds", "lyon", "turin"} {
		identity, err := f.Key("node/"+id, keyfile.UseTLS).TLS()
		nodetest.Must(t, err)
		handler := new(atomic.Value)
		f.handlers[id] = handler
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			handler.Load().(http.HandlerFunc)(w, r)
		}))
		server.TLS = certs.ServerConfig(identity, func(string, string) error { return nil }, "http/1.1")
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		t.Cleanup(server.Close)
		f.cfg.Seeds = append(f.cfg.Seeds, Node{ID: id, Address: server.Listener.Addr().String(), Pin: identity.Pin()})
	}
	return f
}

// sign returns a checkpoint with a quorum. The quorums for the two trees share lyon and turin.
func (f *fixture) sign(t tree, size int64) []byte {
	third := "leeds"
	if t.root(treeSize) != honest.root(treeSize) {
		third = "mutual"
	}
	return f.Checkpoint(uint64(size), t.root(size), "lyon", "lyon", "turin", third)
}

// serving returns a handler for a checkpoint and the tiles of a tree, which is nil to withhold them.
func serving(note []byte, t tree) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		tile, err := tlog.ParseTilePath(strings.Replace(r.URL.Path, "/tile/", "tile/8/", 1))
		switch {
		case r.URL.Path == "/checkpoint":
			w.Write(note)
		case err == nil && t != nil:
			data, _ := tlog.ReadTileData(tile, t)
			w.Write(data)
		default:
			http.NotFound(w, r)
		}
	}
}

func (f *fixture) handle(id string, handler http.HandlerFunc) { f.handlers[id].Store(handler) }

// show makes the given nodes, or else all nodes, serve a tree of a size.
func (f *fixture) show(t tree, size int64, ids ...string) {
	if len(ids) == 0 {
		ids = []string{"leeds", "lyon", "turin"}
	}
	handler := serving(f.sign(t, size), t)
	for _, id := range ids {
		f.handle(id, handler)
	}
}

// checkOnce runs a round with a new watcher, so that everything it remembers must have been on disk.
func checkOnce(t testing.TB, cfg Config) *Report {
	t.Helper()
	w, err := Open(cfg)
	nodetest.Must(t, err)
	defer w.Close()
	report, err := w.Check(t.Context())
	nodetest.Must(t, err)
	return report
}

func statuses(report *Report) string {
	var words []string
	for _, node := range report.Nodes {
		words = append(words, string(node.Status))
	}
	return strings.Join(words, " ")
}

// want checks the statuses of leeds, lyon and turin, and the number of evidence files.
func (f *fixture) want(want string, evidence int) *Report {
	f.T.Helper()
	report := checkOnce(f.T, f.cfg)
	if statuses(report) != want || len(report.Evidence) != evidence || report.HasFork() != (evidence > 0) {
		f.T.Fatalf("got %+v, want %q and %d evidence files", report, want, evidence)
	}
	return report
}

func readEvidence(t testing.TB, path string) *Evidence {
	t.Helper()
	data, err := os.ReadFile(path)
	nodetest.Must(t, err)
	evidence, err := ParseEvidence(data)
	nodetest.Must(t, err)
	return evidence
}

func provedFork(t testing.TB, path string, policy *verify.Policy) *Fork {
	t.Helper()
	fork, err := readEvidence(t, path).Verify(policy, time.Now())
	nodetest.Must(t, err)
	return fork
}
