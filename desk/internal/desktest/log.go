package desktest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Members of the test log, in addition to the others in embed.Example.
const (
	Lyon         = "dealer.example/lyon"
	Turin        = "dealer.example/turin"
	Manufacturer = "maker.example"
	Arbitration  = "arbiter.example"
	Appeals      = "appeals.example"
)

// Campaign is the recall to which Log.Enter assigns campaign records.
const Campaign = "26V-014"

// VIN returns the VIN of the manufacturer's nth vehicle.
func VIN(n int) string { return fmt.Sprintf("VF1AAAA%010d", n) }

func member(name, legalName, kind string) string {
	return fmt.Sprintf(`
[[member]]
name = %q
legal_name = "%s (example)"
kind = [%q]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
`, name, legalName, kind)
}

// ClusterFile is the configuration of the test log.
var ClusterFile = `website = "https://check.example/"` + "\n" + embed.Example +
	member(Arbitration, "Rhone Arbitration", "ARB") + member(Appeals, "Appeals", "ARB") +
	member(Manufacturer, "Example Motors", "MFR") + `wmi = ["VF1"]`

// Must fails the test if err is not nil.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Eventually polls check until it returns nil, and fails the test with its last error after a minute.
func Eventually(t testing.TB, check func() error) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// Log is a log whose nodes run in the test's process.
type Log struct {
	*embed.Cluster
	Origin string

	t      testing.TB
	offset atomic.Int64 // difference between Now and the real time
	desks  []*Desk
}

// StartLog bootstraps and starts a log with a single node, "lyon".
func StartLog(t testing.TB) *Log { return StartCluster(t, 1) }

// StartCluster bootstraps and starts a log with up to four nodes.
func StartCluster(t testing.TB, nodes int) *Log {
	t.Helper()
	bootstrapped, err := embed.New(embed.Config{
		Dir: t.TempDir(), Text: ClusterFile, LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:nodes] },
	})
	Must(t, err)
	l := OpenLog(t, bootstrapped.Cluster)
	l.Start()
	return l
}

// OpenLog returns an existing log without starting its nodes.
func OpenLog(t testing.TB, config *cluster.Cluster) *Log {
	t.Helper()
	founding, err := cluster.ReadFounding(config.FoundingPath())
	Must(t, err)
	l := &Log{t: t, Origin: founding.Origin, Cluster: &embed.Cluster{Cluster: config, Nodes: map[string]*node.Node{}}}
	t.Cleanup(l.Stop)
	return l
}

// Config returns the log's cluster file.
func (l *Log) Config() *cluster.Cluster { return l.Cluster.Cluster }

// Start starts every stopped node, and waits until the log accepts records.
func (l *Log) Start() {
	l.t.Helper()
	for _, n := range l.Config().Nodes {
		if l.Nodes[n.ID] != nil {
			continue
		}
		config := *l.Config()
		config.Nodes = slices.Clone(config.Nodes)
		started, err := node.Start(node.Config{Cluster: &config, ID: n.ID, Now: l.Now})
		Must(l.t, err)
		l.Nodes[n.ID] = started
	}
	ctx, cancel := context.WithTimeout(l.t.Context(), time.Minute)
	defer cancel()
	Must(l.t, l.Ready(ctx))
}

// Now returns the time on the clock of the nodes and desks.
func (l *Log) Now() time.Time { return time.Now().Add(time.Duration(l.offset.Load())) }

// Advance moves the shared clock of the nodes and desks forward by d.
func (l *Log) Advance(d time.Duration) { l.offset.Add(int64(d)) }

// As returns a client that connects to the first node as the given member, or anonymously if member is empty.
func (l *Log) As(member string) *client.Client {
	l.t.Helper()
	c, err := l.Client(l.Config().Nodes[0].ID, member)
	Must(l.t, err)
	l.t.Cleanup(c.Close)
	return c
}

// Enter submits a record directly to the log, bypassing the desk, and returns its leaf hash. The body is JSON.
func (l *Log) Enter(member, recordType, vin, body string) string {
	l.t.Helper()
	return l.EnterAt(l.Now(), member, recordType, vin, body)
}

// EnterAt is like Enter with the given event time.
func (l *Log) EnterAt(at time.Time, member, recordType, vin, body string) string {
	l.t.Helper()
	parsed, err := jcs.Read([]byte(body))
	Must(l.t, err)
	subjects, err := record.Lookup(recordType).
		SubjectsOf(parsed, member, record.VehicleSubject(vin), record.CampaignSubject(Campaign))
	Must(l.t, err)
	signer, err := l.Signer(member)
	Must(l.t, err)
	draft := record.Draft{Author: member, Type: recordType, Subjects: subjects, Body: parsed}
	draft.EventTime = record.FormatUTC(at)
	leaf := l.Submit(member, draft, signer)
	for _, d := range l.desks {
		d.Model.Invalidate(vin)
	}
	return leaf
}

// Reading submits an odometer reading in kilometres, and returns its leaf hash.
func (l *Log) Reading(member, vin string, km int64, daysAgo int) string {
	l.t.Helper()
	return l.EnterAt(l.Now().AddDate(0, 0, -daysAgo), member, rectype.OdometerReading, vin, fmt.Sprintf(
		`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":%d}`, km))
}

// Submit sets a draft's ID, origin and times, signs it, submits it as a member and returns its leaf hash.
func (l *Log) Submit(member string, draft record.Draft, signers ...certs.Signer) string {
	l.t.Helper()
	now := l.Now()
	draft.ID, draft.Origin, draft.Captured = drafts.NewID(now), l.Origin, record.FormatUTC(now)
	draft.EventTime, draft.Precision = cmp.Or(draft.EventTime, draft.Captured), "second"
	text, err := draft.Text()
	Must(l.t, err)
	note, err := record.Sign(text, signers...)
	Must(l.t, err)
	c := l.As(member)
	defer c.Close()
	response, err := c.SubmitAgain(l.t.Context(), note)
	Must(l.t, err)
	if refusal := response.Records[0].Error; refusal != nil {
		l.t.Fatalf("the log refused %s: %+v", draft.Type, refusal)
	}
	return response.Records[0].LeafHash
}

// Verify verifies a vehicle's proof file.
func (l *Log) Verify(vin string, file []byte) *verify.Report {
	l.t.Helper()
	policy, err := l.Policy()
	Must(l.t, err)
	return verify.Verify(file, verify.Options{Policy: policy, Now: l.Now(), Subject: record.VehicleSubject(vin)})
}

// Records reads a vehicle's main history as the member Lyon and returns its verified records.
func (l *Log) Records(vin string) (records []*record.Record) {
	l.t.Helper()
	c := l.As(Lyon)
	defer c.Close()
	var file []byte
	Must(l.t, client.Again(l.t.Context(), func() (err error) {
		file, err = c.Proof(l.t.Context(), record.VehicleSubject(vin))
		return err
	}))
	report := l.Verify(vin, file)
	if !report.Verified {
		l.t.Fatalf("the proof of %s does not verify: %v", vin, report.Failure)
	}
	for _, result := range report.Results {
		if result.Subject == record.VehicleSubject(vin) {
			records = append(records, result.Record)
		}
	}
	return records
}
