package web

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// governanceFile is the name of a file in Config.Dir. It stores the proof of the changes from the operator's policy
// to the current policy. The proof is verified on every load, so the disk need not be trusted.
const governanceFile = "governance.mileproof"

// trust tracks the policy that the site serves. It starts with the operator's policy and follows verified changes.
type trust struct {
	start *verify.Policy
	dir   string
	now   func() time.Time
	log   *slog.Logger

	mu    sync.Mutex // serialises calls to the method learn
	known atomic.Pointer[governed]
}

// governed is the state derived from the latest governance history.
type governed struct {
	policy  *verify.Policy
	nodes   map[string]*verify.Node // nil until a governance history has been received
	size    uint64                  // tree size at which the governance history was proved
	records int
}

func openTrust(cfg *Config) (*trust, error) {
	t := &trust{start: cfg.Policy, dir: cfg.Dir, now: cfg.Now, log: cfg.Log}
	t.known.Store(&governed{policy: cfg.Policy})
	data, err := os.ReadFile(filepath.Join(t.dir, governanceFile))
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	}
	if err == nil {
		_, err = t.follow(data)
	}
	// Ignore a file that is corrupt or older than the operator's policy. The nodes will supply a new history.
	if err != nil {
		t.log.Warn("ignoring the stored governance history, which does not follow from the trust policy", "err", err)
	}
	return t, nil
}

// learn adopts a proof file's governance history if it is newer than the known one. Every proof file contains that
// history.
func (t *trust) learn(data []byte) error {
	f, err := verify.ParseFile(data)
	if err != nil {
		return err
	}
	own := f.History(record.Governance)
	if own == nil {
		return fault.New("history_missing", "histories", "the file lacks the history of "+record.Governance)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	before := t.known.Load()
	if len(own.Entries) <= before.records {
		return nil
	}
	// Discard the vehicle's data before storing the file.
	f.Subject, f.Histories = record.Governance, []verify.FileHistory{*own}
	data = f.Bytes()
	g, err := t.follow(data)
	if err != nil {
		return err
	}
	if g.policy.Text() != before.policy.Text() {
		t.log.Info("the trust policy has changed", "size", g.size, "quorum", g.policy.Quorum(), "of", g.policy.Of())
	}
	return durable.WriteFile(filepath.Join(t.dir, governanceFile), data, 0o644)
}

// follow verifies a governance proof, starting from the initial policy, and adopts the resulting policy.
func (t *trust) follow(data []byte) (*governed, error) {
	policy, _, err := verify.Follow(t.start, data, t.now())
	if err != nil {
		return nil, err
	}
	r := verify.Verify(data, verify.Options{Policy: policy, Now: t.now(), Subject: record.Governance})
	if r.Failure != nil {
		return nil, r.Failure
	}
	g := &governed{policy: policy, nodes: r.Governance.Nodes, size: r.Size, records: r.Records}
	t.known.Store(g)
	return g, nil
}
