package attest_test

import (
	"cmp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/node/internal/fixture"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

var must = fixture.Must

// testLog is a log of one node without Raft or background loops, so that tests control every step.
type testLog struct {
	*fixture.Node
	*attest.Attester
	t      *testing.T
	author *nodetest.Harness // only signs records
	policy *verify.Policy
	next   atomic.Pointer[verify.Policy] // replaces policy for the Attester, once set
	skew   atomic.Int64                  // offset of the log's clock, in nanoseconds
	entry  uint64                        // index of the latest ledger entry
}

var vin = nodetest.VIN(1)

// newLog bootstraps a log whose policy has the given additional lines.
func newLog(t *testing.T, lines string) *testLog {
	c := fixture.Cluster(t, 1)
	l := &testLog{Node: fixture.Open(t, c, "lyon"), t: t, entry: 1}
	l.Bootstrap(t, time.Now().Add(-time.Minute))
	key, err := keyfile.ReadKeyFile(c.KeyPath(nodetest.Dealer, keyfile.UseRecord), nil)
	must(t, err)
	l.author = &nodetest.Harness{T: t, Origin: l.Origin}
	l.author.DealerSigner, err = key.Signer()
	must(t, err)
	l.policy, err = verify.ParsePolicy([]byte(l.Registry.Policy().Text() + lines))
	must(t, err)
	l.Attester = attest.New(attest.Config{
		Origin: l.Origin, Policy: func() *verify.Policy { return cmp.Or(l.next.Load(), l.policy) }, Heads: l.Heads, Peers: l.Peers,
		Life: l.Life, Metrics: l.Metrics, Log: l.Log, Now: l.now, Leads: fixture.Raft{}.Leads, Term: fixture.Raft{}.Term,
	})
	return l
}

func (l *testLog) now() time.Time { return time.Now().Add(time.Duration(l.skew.Load())) }

// grow appends a batch of readings, publishes its checkpoint with any extra lines, and returns the new size.
func (l *testLog) grow(readings int, extra ...certs.Signer) uint64 {
	return l.growVehicle(vin, readings, extra...)
}

func (l *testLog) growVehicle(vin string, readings int, extra ...certs.Signer) uint64 {
	batch := fsm.Batch{Time: l.now().UnixMilli()}
	for range readings {
		batch.Notes = append(batch.Notes, l.author.Reading(vin, 1000))
	}
	l.entry++
	entry := &raft.Log{Index: l.entry, Term: 1, Type: raft.LogCommand, Data: batch.Encode()}
	must(l.t, l.Ledger.StoreLog(entry))
	_, err := l.State.Take([]*raft.Log{entry})
	must(l.t, err)

	view := l.Heads.Newest()
	defer view.Release()
	text := (&verify.Checkpoint{Origin: l.Origin, Size: view.Size, Root: view.Root}).Text()
	policies := []*verify.Policy{l.policy}
	var sigs []certs.Sig
	for _, signer := range append([]certs.Signer{l.Keys.LogSigners(policies)[0], l.Keys.Cosigners(policies)[0]}, extra...) {
		sig, err := signer.Sign([]byte(text))
		must(l.t, err)
		sigs = append(sigs, sig)
	}
	l.Heads.Publish(view, heads.Assemble(text, sigs...), l.now())
	return view.Size
}

// prove builds the vehicle's proof file with its outside evidence.
func (l *testLog) prove() (f *verify.File) {
	must(l.t, l.Heads.View(func(h *heads.Head) (err error) {
		if f, err = api.ProofFile(h.View, []string{record.VehicleSubject(vin)}, h.Note, nil, nil); err != nil {
			return err
		}
		return l.Attach(l.t.Context(), h.View, f)
	}))
	return f
}

// evidence returns the outside evidence of a file, which must verify without warnings.
func (l *testLog) evidence(f *verify.File) *verify.Outside {
	l.t.Helper()
	r := verify.Verify(f.Bytes(), verify.Options{Policy: l.policy, Now: l.now(), Subject: f.Subject})
	if !r.Verified || len(r.Warnings) > 0 {
		l.t.Fatalf("%v; warnings %q", r.Failure, r.Warnings)
	}
	return &r.Outside
}

// failures returns the error codes that the metrics have counted.
func (l *testLog) failures() (codes []string) {
	families, err := l.Metrics.Registry.Gather()
	must(l.t, err)
	for _, family := range families {
		for _, metric := range family.Metric {
			if family.GetName() == "milepost_outside_failures_total" {
				codes = append(codes, metric.Label[0].GetValue()) // labels are sorted, so the code is first
			}
		}
	}
	return codes
}
