package node_test

import (
	"context"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/internal/testsupport/witnesstest"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

var witnessInterval = flag.Duration("witness.interval", time.Second, "the least time between two requests to a witness")

// The witness knows one key and limits the rate, like a public one. Two of the seven nodes hold that key.
func TestSevenNodesStayWitnessed_Long(t *testing.T) {
	t.Parallel()
	holders := map[string]bool{"turin": true, "site07": true}
	c := nodetest.NewWith(t, embed.Config{Text: nodetest.ClusterText(7, 7), Timeout: "3s"}, func(id string, cfg *node.Config) {
		if !holders[id] {
			cfg.WithoutSubmissionKey()
		}
	})
	c.StartAll()
	b := nodetest.NewBoard(c)
	key, _, err := cluster.KeyAt(c.Cluster.Cluster.KeyPath(witnessing.KeyHolder, keyfile.UseLog), keyfile.UseLog, c.Origin, nil)
	nodetest.Must(t, err)
	vkey, err := key.Public()
	nodetest.Must(t, err)
	witness := witnesstest.Start(t, "public.example", *witnessInterval, vkey)
	b.Outside = []string{
		"witness public.example " + witness.Key.VKey() + " " + witness.URL,
		witnessing.Settings{Name: "public.example", Interval: *witnessInterval}.String(), witnessing.KeyLine(vkey),
	}
	b.Decide("node.changed/1", b.Registered["lyon"])
	defer keepBusy(c)()

	car, readings := nodetest.NewVIN(), 0
	var files [][]byte
	wantWitnessed := func(when string) {
		t.Helper()
		readings++
		c.WaitPublished(c.Ack("leeds", c.Reading(car, int64(readings)*1000)))
		for _, id := range c.IDs() {
			var file []byte
			c.Eventually("a witnessed file from "+id+" "+when, func() bool {
				file, err = c.Proof(c.As(id, nodetest.Dealer), record.VehicleSubject(car))
				nodetest.Must(t, err)
				r := verify.Verify(file, verify.Options{
					Policy: c.TrustPolicy(), Now: time.Now(), Subject: record.VehicleSubject(car), RequireWitnesses: 1,
				})
				if !r.Genuine || len(r.Warnings) > 0 {
					t.Fatalf("%v; warnings %q", r.Failure, r.Warnings)
				}
				if !r.Verified {
					t.Logf("%s served a file without the witness %s", id, when)
				}
				return r.Verified && r.Records == readings
			})
			files = append(files, file)
		}
	}
	lead(c, "lyon")
	wantWitnessed("under a leader without the key")
	lead(c, "turin")
	wantWitnessed("under a holder")
	b.RotateKeys("turin")
	wantWitnessed("after the leader's key rotation")
	c.StopNode("turin")
	b.Remove("turin")
	b.Decide("node.added/1", newNode(b, "ghent"))
	c.StartNode("ghent")
	catchesUp(c, "ghent")
	wantWitnessed("after the leader was replaced")

	for _, status := range []int{http.StatusTooManyRequests, http.StatusForbidden, http.StatusUnprocessableEntity} {
		if n := witness.Responses(status); n > 0 {
			t.Errorf("%d responses with status %d", n, status)
		}
	}
	for _, id := range append(c.IDs(), "turin") {
		if c.Logged(id, "outside party is failing") {
			t.Errorf("%s raised an alarm", id)
		}
	}
	t.Logf("%d cosignatures, %d lost races", witness.Responses(http.StatusOK), witness.Responses(http.StatusConflict))
	wantAcceptedByReleases(t, c.Cluster.Cluster.PolicyPath(), files)
}

// keepBusy submits other vehicles' records until the returned function is called.
func keepBusy(c *nodetest.Harness) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	client := c.As("leeds", nodetest.Dealer)
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
			client.Submit(ctx, c.Reading(nodetest.NewVIN(), 1000)) // fails during elections
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

func wantAcceptedByReleases(t *testing.T, policy string, files [][]byte) {
	path := filepath.Join(t.TempDir(), "car.mileproof")
	for program := range strings.FieldsSeq(os.Getenv("MILEPOST_TEST_VERIFIERS")) {
		for _, file := range files {
			nodetest.Must(t, os.WriteFile(path, file, 0o600))
			if output, err := exec.CommandContext(t.Context(), program, "verify", path, "--policy", policy).CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", program, err, output)
			}
		}
	}
}
