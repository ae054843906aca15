package main

import (
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Each submission adds one reading to every vehicle. The records of a history are therefore in different, full ledger
// entries, as in a busy log.
const (
	historyLength   = 100
	submissionSize  = 1000
	proofsPerRound  = 20
	readingInterval = 30 * 24 * time.Hour
)

// workload is a log on one node, whose members take turns to write readings.
type workload struct {
	cluster *embed.Cluster
	client  *client.Client
	policy  *verify.Policy
	next    int // vehicle for the next proof; no vehicle is proved twice, so no cache can help
}

func vehicle(n int) string { return fmt.Sprintf("vehicle/VF1BENCHMK%07d", n) }

func newWorkload(ctx context.Context, dir string) (_ *workload, err error) {
	oneNode := func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }
	c, err := embed.Start(ctx, embed.Config{Dir: dir, LastWord: oneNode})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.Stop()
		}
	}()
	w := &workload{cluster: c}
	if w.policy, err = c.Policy(); err != nil {
		return nil, err
	}
	for i := range historyLength {
		if err := w.addReadings(ctx, i); err != nil {
			return nil, err
		}
	}
	w.client, err = c.Client(c.IDs()[0], c.Cluster.Members[0].Name)
	return w, err
}

func (w *workload) close() {
	w.client.Close()
	w.cluster.Stop()
}

// addReadings submits the nth reading of every vehicle, in random order.
func (w *workload) addReadings(ctx context.Context, n int) error {
	members := w.cluster.Cluster.Members
	signer, err := w.cluster.Signer(members[n%len(members)].Name)
	if err != nil {
		return err
	}
	node := w.cluster.Nodes[w.cluster.IDs()[0]]
	notes := make([][]byte, submissionSize)
	for i, v := range mathrand.Perm(submissionSize) {
		if notes[i], err = reading(signer, node.Origin(), vehicle(v), n); err != nil {
			return err
		}
	}
	_, err = node.Submit(ctx, notes...)
	return err
}

func reading(signer certs.Signer, origin, subject string, n int) ([]byte, error) {
	id, err := record.NewUUIDv7(time.Now(), rand.Reader)
	if err != nil {
		return nil, err
	}
	at := record.FormatUTC(time.Now().Add(-time.Duration(historyLength-n) * readingInterval))
	text, err := record.Draft{
		Author: signer.Name(), Origin: origin, ID: id, Type: rectype.OdometerReading, Subjects: []string{subject},
		Captured: at, EventTime: at, Precision: "second",
		Body: jcs.Make(
			jcs.Field{Name: "precision", Value: jcs.Text("exact")},
			jcs.Field{Name: "purpose", Value: jcs.Text("service_in")},
			jcs.Field{Name: "result", Value: jcs.Text("read")},
			jcs.Field{Name: "source", Value: jcs.Text("visual")},
			jcs.Field{Name: "unit", Value: jcs.Text("KMT")},
			jcs.Field{Name: "value", Value: jcs.Number(int64(n)*1500 + 10 + mathrand.Int64N(500))}),
	}.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, signer)
}

// measure fetches and verifies the proof files of some vehicles, and returns the median times.
func (w *workload) measure(ctx context.Context) (timing, error) {
	var timings []timing
	for range proofsPerRound {
		subject := vehicle(w.next)
		w.next++
		start := time.Now()
		file, err := w.client.Proof(ctx, subject)
		if err != nil {
			return timing{}, err
		}
		created := time.Now()
		report := verify.Verify(file, verify.Options{Policy: w.policy, Now: created, Subject: subject})
		timings = append(timings, timing{create: created.Sub(start), verify: time.Since(created)})
		if !report.Verified || report.Records != historyLength {
			return timing{}, fmt.Errorf("the proof of %s has %d records: %v", subject, report.Records, report.Failure)
		}
	}
	return median(timings), nil
}
