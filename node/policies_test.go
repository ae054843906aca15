package node_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func proofFile(b *nodetest.Board, vin string) []byte {
	b.T.Helper()
	data, err := b.As("leeds", nodetest.Dealer).Proof(context.Background(), record.VehicleSubject(vin))
	nodetest.Must(b.T, err)
	return data
}

// writer submits readings of one vehicle in sequence until it is stopped.
type writer struct {
	*nodetest.Harness
	vin  string
	stop context.CancelFunc
	done chan struct{}
	n    atomic.Int64      // number of acknowledged records
	sent map[string]uint64 // maps each leaf hash to its log index; read only after the method end
	err  error             // first unexpected error
}

func startWriter(c *nodetest.Harness, id string) *writer {
	ctx, stop := context.WithCancel(context.Background())
	w := &writer{Harness: c, vin: nodetest.NewVIN(), stop: stop, done: make(chan struct{}), sent: map[string]uint64{}}
	client := c.As(id, nodetest.Dealer) // created here, because the goroutine must not call t.Fatal
	go func() {
		defer close(w.done)
		for ctx.Err() == nil && w.err == nil {
			w.err = w.one(ctx, client)
		}
	}()
	c.T.Cleanup(func() { stop(); <-w.done })
	return w
}

// one submits a record and retries until it is acknowledged, even if the writer is stopped in the meantime.
func (w *writer) one(ctx context.Context, client *client.Client) error {
	id, err := record.NewUUIDv7(time.Now(), rand.Reader)
	if err != nil {
		return err
	}
	now := record.FormatUTC(time.Now())
	text, err := record.Draft{
		Author: nodetest.Dealer, Origin: w.Origin, ID: id, Type: "odometer.reading/1", Subjects: []string{record.VehicleSubject(w.vin)},
		Captured: now, EventTime: now, Precision: "second", Body: nodetest.Odometer(50_000),
	}.Text()
	if err != nil {
		return err
	}
	note, err := record.Sign(text, w.DealerSigner)
	if err != nil {
		return err
	}
	for end := time.Now().Add(nodetest.Timeout); ; nodetest.Pause(10 * time.Millisecond) {
		answer, err := client.Submit(context.WithoutCancel(ctx), note)
		switch {
		case err == nil && answer.Records[0].Index == nil:
			return fmt.Errorf("the record has no log index: %+v", answer.Records[0].Error)
		case err == nil:
			w.sent[answer.Records[0].LeafHash] = *answer.Records[0].Index
			w.n.Add(1)
			return nil
		case !nodetest.IsOutage(err) || time.Now().After(end):
			return err
		}
	}
}

// awaitProgress waits for one more acknowledgement.
func (w *writer) awaitProgress(when string) {
	w.T.Helper()
	before := w.n.Load()
	w.Eventually("a record acknowledged "+when, func() bool {
		select {
		case <-w.done:
			w.T.Fatalf("%s, the writer failed: %v", when, w.err)
		default:
		}
		return w.n.Load() > before
	})
}

// end stops the writer and checks that each of its records is on the log exactly once.
func (w *writer) end() {
	w.T.Helper()
	w.stop()
	<-w.done
	if w.err != nil {
		w.T.Fatalf("the writer failed: %v (%s)", w.err, fault.Code(w.err))
	}
	subject := record.VehicleSubject(w.vin)
	data, err := w.As("leeds", nodetest.Dealer).Proof(context.Background(), subject)
	nodetest.Must(w.T, err)
	if rep := verify.Verify(data, verify.Options{Policy: w.TrustPolicy(), Now: time.Now(), Subject: subject}); !rep.Verified || rep.Records != len(w.sent) {
		w.T.Errorf("%d records were acknowledged, the file proves %d: %v", len(w.sent), rep.Records, rep.Failure)
	}
	f, err := verify.ParseFile(data)
	nodetest.Must(w.T, err)
	found := map[string]uint64{}
	entries := f.History(subject).Entries
	for _, e := range entries {
		found[verify.Hex(e.Hash)] = e.Index
	}
	if len(entries) != len(w.sent) || !maps.Equal(found, w.sent) {
		w.T.Errorf("%d records were acknowledged, %d are on the log, %d different ones", len(w.sent), len(entries), len(found))
	}
}

// Under load and without restarts, a node joins, another rotates its keys, and the first is removed. Each step
// satisfies both the previous and the new policy, so a verifier with the first policy can follow them all.
func TestPolicyIsFollowed(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	first := c.TrustPolicy()
	car := nodetest.NewVIN()
	b.Ack("leeds", b.Reading(car, 10_000))
	early := proofFile(b, car)
	w := startWriter(c, "leeds")

	address, err := embed.FreeAddress()
	nodetest.Must(t, err)
	ghent := jcs.Make(jcs.Field{Name: "id", Value: jcs.Text("ghent")}, jcs.Field{Name: "member", Value: jcs.Text(nodetest.Dealer)},
		jcs.Field{Name: "address", Value: jcs.Text(address)})
	c.Cluster.Cluster.Nodes = append(c.Cluster.Cluster.Nodes, cluster.NodeConfig{ID: "ghent", Member: nodetest.Dealer, Address: address})
	ghent, pops := b.NewKeys("ghent", ghent, c.Cluster.Cluster.KeyPath)
	b.Registered["ghent"] = ghent
	b.Decide("node.added/1", ghent.With("pop", pops))
	w.awaitProgress("before the new node has started")
	c.StartNode("ghent")
	b.Eventually("ghent catching up", func() bool {
		return c.Nodes["ghent"].Status().Published >= c.Nodes["leeds"].Status().Published
	})
	b.Ack("leeds", b.Reading(car, 20_000))
	middle := proofFile(b, car)

	turin, pops := b.NewKeys("turin", b.Registered["turin"], c.Cluster.Cluster.NextKeyPath)
	b.Registered["turin"] = turin
	w.awaitProgress("with the new node")
	b.Decide("node.changed/1", turin.With("pop", pops))
	w.awaitProgress("after the key rotation")
	b.Ack("leeds", b.Reading(car, 30_000))
	b.Eventually("turin following under its new keys", func() bool {
		return c.Nodes["turin"].Status().Published >= c.Nodes["leeds"].Status().Published
	})

	delete(b.Registered, "ghent")
	gone := c.Nodes["ghent"]
	b.Decide("node.removed/1", nodetest.Removal("ghent"))
	select {
	case <-gone.Done():
	case <-time.After(nodetest.Timeout):
		t.Fatal("the removed node did not stop")
	}
	if code := fault.Code(gone.Err()); code != "node_removed" {
		t.Fatalf("the removed node stopped with %v", gone.Err())
	}
	c.StopNode("ghent")
	if err := c.Run("ghent"); err == nil {
		t.Fatal("the removed node could be restarted")
	}
	b.Ack("leeds", b.Reading(car, 40_000))
	late := proofFile(b, car)
	w.awaitProgress("after the removal")
	w.end()

	// After a full restart the state is intact. A node that lost its tree rebuilds it, with all governance state,
	// from the ledger.
	size, root := c.WaitAgreed("lyon", "turin", "leeds", "mutual")
	authority := c.Nodes["leeds"].Authority()
	c.Stop()
	nodetest.Must(t, os.Remove(filepath.Join(c.Cluster.Cluster.DataPath("mutual"), "tree.db")))
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		c.StartNode(id)
	}
	b.Eventually("a quorum after the restart", func() bool { return c.Nodes["leeds"].Status().Published > 0 })
	if s, r := c.WaitAgreed("lyon", "turin", "leeds", "mutual"); s != size || r != root {
		t.Errorf("the tree changed: %d leaves, previously %d", s, size)
	}
	for id, n := range c.Nodes {
		if got := n.Authority(); got != authority {
			t.Errorf("the authority state of %s changed to:\n%s\nfrom:\n%s", id, got, authority)
		}
	}

	for name, data := range map[string][]byte{"early": early, "middle": middle, "late": late} {
		rep := verify.Verify(data, verify.Options{Policy: first, Now: time.Now(), Subject: record.VehicleSubject(car)})
		if !rep.Verified {
			t.Errorf("the %s file under the first policy: %v", name, rep.Failure)
		}
	}
	last, steps, err := verify.Follow(first, late, time.Now())
	nodetest.Must(t, err)
	if len(steps) != 3 || last.Of() != 4 || strings.Contains(last.Text(), ghent.Get("cosigner_key").Str) {
		t.Errorf("the first policy leads in %d steps to:\n%s", len(steps), last.Text())
	}
	// A policy change without its signatures is not followed.
	f, err := verify.ParseFile(late)
	nodetest.Must(t, err)
	lines := strings.SplitAfter(string(f.Bridges[0]), "\n")
	f.Bridges[0] = []byte(strings.Join(lines[:len(lines)-3], ""))
	if rep := verify.Verify(f.Bytes(), verify.Options{Policy: first, Now: time.Now()}); fault.Code(rep.Failure) != "bridge" {
		t.Errorf("a bridge without its quorum gave %v", rep.Failure)
	}
}

// The leader is removed. The policy change is still published, and another node takes over.
func TestTheLeaderIsRemoved(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	first := c.TrustPolicy()
	car := nodetest.NewVIN()
	lead(c, "turin")
	b.Ack("leeds", b.Reading(car, 10_000))
	gone := c.Nodes["turin"]
	delete(b.Registered, "turin")
	b.Decide("node.removed/1", jcs.Make(jcs.Field{Name: "id", Value: jcs.Text("turin")}, jcs.Field{Name: "reason", Value: jcs.Text("left")}))
	select {
	case <-gone.Done():
	case <-time.After(nodetest.Timeout):
		t.Fatal("the removed leader did not stop")
	}
	if code := fault.Code(gone.Err()); code != "node_removed" {
		t.Fatalf("the removed leader stopped with %v", gone.Err())
	}
	c.StopNode("turin")
	b.Ack("leeds", b.Reading(car, 20_000))
	last, steps, err := verify.Follow(first, proofFile(b, car), time.Now())
	nodetest.Must(t, err)
	if len(steps) != 1 || last.Of() != 3 {
		t.Errorf("the first policy leads in %d steps to:\n%s", len(steps), last.Text())
	}
}

// A stopped node is reported as missing only until it is removed.
func TestARemovedNodeIsNotMissed(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	lead(c, "lyon")
	c.StopNode("mutual")
	b.Ack("leeds", b.Reading(nodetest.NewVIN(), 10_000))
	missed := func() int { return len(c.Nodes[c.WaitLeader()].Status().Silent) }
	b.Eventually("mutual to be reported as missing", func() bool { return missed() == 1 })
	delete(b.Registered, "mutual")
	b.Decide("node.removed/1", jcs.Make(jcs.Field{Name: "id", Value: jcs.Text("mutual")}, jcs.Field{Name: "reason", Value: jcs.Text("left")}))
	b.Ack("leeds", b.Reading(nodetest.NewVIN(), 20_000))
	b.Eventually("no node to be reported as missing", func() bool { return missed() == 0 })
}

// Governance changes that concern other nodes do not prompt for the passphrase.
func TestPassphraseIsAskedForAtTheStartOnly_Long(t *testing.T) {
	t.Parallel()
	var alone atomic.Bool
	c := nodetest.New(t, func(id string, cfg *node.Config) {
		cfg.Passphrase = func() ([]byte, error) {
			if alone.Load() {
				return nil, errors.New("nobody is there")
			}
			return []byte("secret"), nil
		}
	})
	k, path := c.Key("node/turin", keyfile.UseLog), c.Cluster.Cluster.KeyPath("node/turin", keyfile.UseLog)
	nodetest.Must(t, os.Remove(path))
	nodetest.Must(t, k.WriteFile(path, []byte("secret")))
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	alone.Store(true)
	nodetest.NewBoard(c).Remove("mutual")
	nodetest.Must(t, c.Nodes["turin"].Err())
}

// The cluster continues while the leader waits for the passphrase of its new key.
func TestAPassphraseMayTakeLong_Long(t *testing.T) {
	t.Parallel()
	asked, typed := make(chan struct{}), make(chan struct{})
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "turin" {
			cfg.Passphrase = func() ([]byte, error) {
				close(asked)
				<-typed
				return []byte("secret"), nil
			}
		}
	})
	b := nodetest.NewBoard(c)
	lead(c, "turin")
	turin, pops := b.NewKeys("turin", b.Registered["turin"], c.Cluster.Cluster.NextKeyPath)
	path := c.Cluster.Cluster.NextKeyPath("node/turin", keyfile.UseLog)
	k, err := keyfile.ReadKeyFile(path, nil)
	nodetest.Must(t, err)
	nodetest.Must(t, os.Remove(path))
	nodetest.Must(t, k.WriteFile(path, []byte("secret")))
	b.Registered["turin"] = turin
	answer := b.Pass("node.changed/1", turin.With("pop", pops).With("policy", jcs.Texts(b.PolicyText())))
	<-asked
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
	close(typed)
	b.Follow(answer)
	nodetest.Must(t, c.Nodes["turin"].Err())
}
