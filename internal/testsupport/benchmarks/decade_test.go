package benchmarks

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	staffPerMember  = 10
	leaversPerYear  = 2 // from each member
	readingsPerYear = 3 // by each member
)

// employee has a personal record key and a role.
type employee struct {
	member, name string
	signer       certs.Signer
}

func hire(c *nodetest.Harness, member, name string) employee {
	key, err := keyfile.NewKey(keyfile.UseRecord, member, rand.Reader)
	nodetest.Must(c.T, err)
	request := &cluster.Request{Kind: cluster.AskKey, Name: member, Origin: c.Origin, Details: jcs.Make()}
	nodetest.Must(c.T, request.Add(key, name, jcs.Value{}))
	c.ChangeMember(member, "key.added/1", request.Body(), "chief")
	e := employee{member: member, name: name}
	e.changeRole(c, "role.granted/1")
	e.signer, err = key.Signer()
	nodetest.Must(c.T, err)
	return e
}

func (e employee) changeRole(c *nodetest.Harness, recordType string) {
	c.ChangeMember(e.member, recordType, nodetest.JSONBody(c.T, `{"actor":%q,"role":"technician"}`, e.name), "chief")
}

func (e employee) leave(c *nodetest.Harness) {
	e.changeRole(c, "role.revoked/1")
	body := nodetest.JSONBody(c.T, `{"key_id":%q,"reason":"retired"}`, certs.FormatID(e.signer.ID()))
	c.ChangeMember(e.member, "key.revoked/1", body, "chief")
}

// BenchmarkProofAfterTenYears measures a proof file after the changes of ten years, made without waiting. In each year,
// every node rotates all its keys, and each of the vehicle's three garages replaces some of its staff.
func BenchmarkProofAfterTenYears(b *testing.B) {
	c := nodetest.Start(b, nil)
	board := nodetest.NewBoard(c)
	firstPolicy := c.TrustPolicy()
	members := []string{nodetest.Dealer, nodetest.OtherDealer, "inspection.example/leeds"}
	staff := map[string][]employee{}
	vin, readings := nodetest.VIN(1), 0
	for year := 1; year <= 10; year++ {
		for _, member := range members {
			for n := len(staff[member]); n < staffPerMember; n++ {
				staff[member] = append(staff[member], hire(c, member, fmt.Sprintf("staff%d-%d", year, n)))
			}
			for _, e := range staff[member][:readingsPerYear] {
				readings++
				draft := c.Draft(vin)
				draft.Author, draft.Actor, draft.Body = member, e.name, nodetest.Odometer(int64(1500*readings))
				c.Ack("leeds", c.Sign(draft, e.signer))
			}
			for _, e := range staff[member][:leaversPerYear] {
				e.leave(c)
			}
			staff[member] = staff[member][leaversPerYear:]
		}
		for _, id := range c.IDs() {
			board.RotateKeys(id)
		}
	}
	file, err := c.Proof(c.As("leeds", nodetest.Auditor), record.VehicleSubject(vin))
	nodetest.Must(b, err)
	for b.Loop() {
		report := verify.Verify(file, verify.Options{Policy: firstPolicy, Now: time.Now()})
		if !report.Verified || report.Records != readings {
			b.Fatalf("the proof has %d of %d records: %v", report.Records, readings, report.Failure)
		}
	}
	reportSizes(b, file)
}

func reportSizes(b *testing.B, file []byte) {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write(file)
	nodetest.Must(b, err)
	nodetest.Must(b, w.Close())
	b.ReportMetric(float64(len(file))/1000, "kB")
	b.ReportMetric(float64(compressed.Len())/1000, "kB-gzip")

	parsed, err := verify.ParseFile(file)
	nodetest.Must(b, err)
	sizes := map[string]int{"bridges": len(bytes.Join(parsed.Bridges, nil))}
	for _, h := range parsed.Histories {
		class, _, _ := strings.Cut(h.Subject, "/")
		for _, e := range h.Entries {
			sizes[class] += len(e.Note)
		}
	}
	for part, size := range sizes {
		b.ReportMetric(float64(size)/1000, "kB-"+part)
	}
}
