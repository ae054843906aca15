package api_test

import (
	"bufio"
	"crypto/tls"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestReads(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "strict reads", Run: strictReads},
		nodetest.Subtest{Name: "receipts and proofs", Run: receiptsAndProofs},
		nodetest.Subtest{Name: "proofs while writing", Run: proofsWhileWriting})
}

// A strict read on any node includes all previously acknowledged records.
func strictReads(t *testing.T, c *nodetest.Harness) {
	ids := []string{"lyon", "turin", "leeds", "mutual"}
	strict := func(at, vin string) (out client.HistoryAnswer) {
		data, err := c.As(at, nodetest.Dealer).Get(t.Context(), "/v1/vehicles/"+vin+"?consistency=strict")
		nodetest.Must(t, err)
		nodetest.Must(t, json.Unmarshal(data, &out))
		return out
	}
	car := nodetest.NewVIN()
	for i := range 12 {
		ans := c.Ack(ids[mathrand.IntN(4)], c.Reading(car, int64(1000+i)))
		at := ids[mathrand.IntN(4)]
		h := strict(at, car)
		if len(h.Entries) != i+1 || h.Entries[i].Index != *ans.Records[0].Index || h.Size < ans.Size {
			t.Fatalf("%s shows %d of %d readings up to size %d", at, len(h.Entries), i+1, h.Size)
		}
	}
	// This also holds during concurrent writes.
	var wg sync.WaitGroup
	for w := range 4 {
		wg.Go(func() {
			mine := nodetest.NewVIN()
			for i := range 5 {
				if _, err := c.As(ids[w], nodetest.Dealer).Submit(t.Context(), c.Reading(mine, int64(1000+i))); err != nil {
					t.Error(err)
					return
				}
				if h := strict(ids[(w+i)%4], mine); len(h.Entries) != i+1 {
					t.Errorf("%d of %d readings", len(h.Entries), i+1)
				}
			}
		})
	}
	wg.Wait()
}

// Every node serves a receipt and a proof file for each acknowledged record, and a proof of absence for an unknown
// vehicle.
func receiptsAndProofs(t *testing.T, c *nodetest.Harness) {
	policy := c.TrustPolicy()
	cars := map[string]int{}
	var notes [][]byte
	for range 40 {
		car := nodetest.VIN(mathrand.IntN(10))
		cars[car]++
		notes = append(notes, c.Reading(car, int64(1000*cars[car])))
	}
	ans := c.Ack("turin", notes...)
	for i, r := range ans.Records {
		at := []string{"lyon", "turin", "leeds", "mutual"}[i%4]
		c.Eventually(at+" publishing it", func() bool { return c.Nodes[at].Status().Published >= ans.Size })
		data, err := c.As(at, "").Receipt(t.Context(), r.LeafHash)
		nodetest.Must(t, err)
		nodetest.CheckReceipt(t, policy, data, verify.LeafHash(notes[i]), *r.Index)
	}
	prove := func(at, car string, want int) {
		t.Helper()
		file, err := c.As(at, nodetest.Dealer).Proof(t.Context(), record.VehicleSubject(car))
		nodetest.Must(t, err)
		rep := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now(), Subject: record.VehicleSubject(car)})
		if !rep.Verified || rep.Records != want {
			t.Errorf("%s proves %d records of %s, want %d: %v", at, rep.Records, car, want, rep.Failure)
		}
	}
	for car, n := range cars {
		for _, at := range []string{"lyon", "mutual"} {
			prove(at, car, n)
		}
	}
	for _, at := range c.IDs() {
		prove(at, nodetest.VIN(999_999), 0)
	}
}

// Proof files created during writes verify against their own checkpoints.
func proofsWhileWriting(t *testing.T, c *nodetest.Harness) {
	policy := c.TrustPolicy()
	ids := []string{"lyon", "turin", "leeds", "mutual"}
	car := nodetest.NewVIN()
	c.Ack("turin", c.Reading(car, 1000))
	stop := make(chan struct{})
	var writers, provers sync.WaitGroup
	for w := range 2 {
		writers.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-stop:
					return
				default:
				}
				notes := append(c.Readings(3), c.Reading(car, int64(2000+i)))
				if _, err := c.As(ids[w+1], nodetest.Dealer).Submit(t.Context(), notes...); err != nil && !nodetest.IsOutage(err) {
					t.Error(err)
					return
				}
			}
		})
	}
	for p := range 5 {
		provers.Go(func() {
			var size uint64
			records := 0
			for i := range 10 {
				file, err := c.As(ids[(p+i)%4], nodetest.Dealer).Get(t.Context(), client.HistoryPath("vehicle/"+car)+"/proof?consistency=strict")
				if err != nil && nodetest.IsOutage(err) {
					continue
				}
				if err != nil {
					t.Error(err)
					return
				}
				rep := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now(), Subject: record.VehicleSubject(car)})
				if !rep.Verified {
					t.Errorf("size %d: %v", rep.Size, rep.Failure)
				}
				if rep.Size < size || rep.Records < records {
					t.Errorf("%d records at size %d, but previously %d at size %d", rep.Records, rep.Size, records, size)
				}
				size, records = rep.Size, rep.Records
			}
		})
	}
	provers.Wait()
	close(stop)
	writers.Wait()
}

// Requesting a proof from an idle log renews the cosignatures. Without a quorum, the node uses the existing
// checkpoint.
func TestProofIsFresh(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Now = clock.Of(id) })
	policy := c.TrustPolicy()
	car := nodetest.NewVIN()
	c.Ack("turin", c.Reading(car, 1000))
	size, _ := c.WaitAgreed()
	var ahead time.Duration
	age := func(at string) time.Duration {
		t.Helper()
		file, err := c.As(at, nodetest.Dealer).Proof(t.Context(), record.VehicleSubject(car))
		nodetest.Must(t, err)
		now := time.Now().Add(ahead)
		rep := verify.Verify(file, verify.Options{Policy: policy, Now: now, Subject: record.VehicleSubject(car)})
		if !rep.Verified || rep.Size != size {
			t.Fatalf("size %d: %v", rep.Size, rep.Failure)
		}
		return now.Sub(time.Unix(rep.AsOf, 0))
	}
	for _, at := range append([]string{c.WaitLeader()}, c.Followers()...) {
		ahead += time.Minute
		for id := range clock {
			clock.Set(id, ahead)
		}
		if a := age(at); a > 40*time.Second {
			t.Errorf("a proof by %s is %v old", at, a)
		}
	}
	// Two of four nodes are not a quorum.
	rest := c.Followers()
	c.StopNode(rest[2])
	for _, id := range rest[1:2] {
		c.StopNode(id)
	}
	ahead += time.Minute
	for id := range clock {
		clock.Set(id, ahead)
	}
	if a := age(rest[0]); a < 50*time.Second {
		t.Errorf("without a quorum a proof is %v old", a)
	}
}

// Revoking a TLS key closes its idle connections on every node and prevents new ones.
func TestRevokedKeyIsCutOff(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	k := c.Key(nodetest.OtherDealer, keyfile.UseTLS)
	id, err := k.TLS()
	nodetest.Must(t, err)
	dial := func(at string) (*tls.Conn, *bufio.Reader, error) {
		pin, err := c.Key("node/"+at, keyfile.UseTLS).Public()
		nodetest.Must(t, err)
		entry, err := c.Cluster.Cluster.Node(at)
		nodetest.Must(t, err)
		conn, err := tls.Dial("tcp", entry.Address, certs.ClientConfig(id, pin, "http/1.1"))
		nodetest.Must(t, err)
		t.Cleanup(func() { conn.Close() })
		r := bufio.NewReader(conn)
		if _, err := fmt.Fprintf(conn, "GET /v1/status HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
			return nil, nil, err
		}
		resp, err := http.ReadResponse(r, nil)
		if err != nil {
			return nil, nil, err
		}
		if resp.StatusCode != http.StatusOK {
			return nil, nil, fmt.Errorf("status %s", resp.Status)
		}
		if _, err := r.Discard(int(resp.ContentLength)); err != nil {
			return nil, nil, err
		}
		return conn, r, nil
	}
	open := map[string]*bufio.Reader{}
	for _, at := range c.IDs() {
		conn, r, err := dial(at)
		nodetest.Must(t, err)
		nodetest.Must(t, conn.SetReadDeadline(time.Now().Add(nodetest.Timeout)))
		open[at] = r
	}
	pin := id.Pin()
	c.ChangeMember(nodetest.OtherDealer, "key.revoked/1", jcs.Make(
		jcs.Field{Name: "key_id", Value: jcs.Text(pin[len(pin)-8:])}, jcs.Field{Name: "reason", Value: jcs.Text("lost")}), "chief")
	for at, r := range open {
		if _, err := r.ReadByte(); err == nil || isTimeout(err) {
			t.Errorf("%s keeps the connection open: %v", at, err)
		}
		if _, _, err := dial(at); err == nil {
			t.Errorf("%s accepted a new connection with the revoked key", at)
		}
	}
}

func isTimeout(err error) bool {
	t, ok := err.(interface{ Timeout() bool })
	return ok && t.Timeout()
}
