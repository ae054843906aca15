package scrub_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/node/internal/scrub"
)

func TestCorruptEntryIsReportedUntilRepaired(t *testing.T) {
	n := fixture.Open(t, fixture.Cluster(t, 1), "lyon")
	n.Bootstrap(t, time.Now())
	s := scrub.New(scrub.Config{
		ID: n.ID, Origin: n.Origin, Dir: n.Dir, Ledger: n.Ledger, Tree: n.Tree, Heads: n.Heads,
		Life: n.Life, Metrics: n.Metrics, Log: n.Log, Links: n.Peers.Links, UsedBytes: func() uint64 { return 1 },
	})
	path := filepath.Join(n.Dir, datadir.LedgerFile)
	contents, err := os.ReadFile(path)
	fixture.Must(t, err)
	offset := bytes.Index(contents, n.Founding.Records[len(n.Founding.Records)-1].Note)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	fixture.Must(t, err)
	defer file.Close()
	for _, flip := range []byte{0, 1, 0} {
		_, err := file.WriteAt([]byte{contents[offset] ^ flip}, int64(offset))
		fixture.Must(t, err)
		s.Pass(t.Context())
		if err := s.Err(); (err != nil) != (flip != 0) {
			t.Errorf("with %d flipped bits: %v", flip, err)
		}
		fixture.Must(t, n.Life.Err())
	}
}

func TestReplacementMustMatchTheTree(t *testing.T) {
	c, now := fixture.Cluster(t, 2), time.Now()
	lyon, turin := fixture.Open(t, c, "lyon"), fixture.Open(t, c, "turin")
	lyon.Bootstrap(t, now)
	turin.Bootstrap(t, now.Add(time.Second))
	intact, err := lyon.Ledger.Stored(1)
	fixture.Must(t, err)
	different, err := turin.Ledger.Stored(1)
	fixture.Must(t, err)
	corrupt := bytes.Clone(intact)
	corrupt[len(corrupt)/2] ^= 1

	view := lyon.Heads.Newest()
	defer view.Release()
	fixture.Must(t, scrub.VerifyReplacement(view, 1, corrupt, intact, 1, 1))
	if err := scrub.VerifyReplacement(view, 1, corrupt, different, 1, 1); fault.Code(err) != "ledger_repair" {
		t.Errorf("entry with another time: %v", err)
	}
}
