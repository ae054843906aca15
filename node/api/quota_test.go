package api_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// A dealer cannot hide its records by growing a history beyond the size of a proof file. Other members can still
// write, and the file verifies.
func TestQuotaLimitsHistoryGrowth_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	car := nodetest.NewVIN()
	first := c.Ack("leeds", c.Reading(car, 50_000)).Records[0].LeafHash
	var notes [][]byte
	for i := range 260 {
		notes = append(notes, c.Reading(car, int64(50_001+i)))
	}
	c.Ack("leeds", notes...)
	taken, full := 0, error(nil)
	for full == nil && taken < 30 {
		full = nodetest.Retry(func() error {
			_, err := c.As("leeds", nodetest.Dealer).Submit(t.Context(), c.Visits(car, first, 1)[0])
			return err
		})
		if full == nil {
			taken++
		}
	}
	nodetest.WantCode(t, full, "history_share")
	if taken < 10 {
		t.Errorf("%d large records were accepted", taken)
	}
	signer, err := c.Signer(nodetest.OtherDealer)
	nodetest.Must(t, err)
	// Quotas also cover grants and notices, which could otherwise slow down every read.
	text, field := jcs.Text, func(name string, v jcs.Value) jcs.Field { return jcs.Field{Name: name, Value: v} }
	photo := jcs.Make(field("bytes", jcs.Number(1)), field("digest", text(record.FormatDigest(make([]byte, 32)))), field("kind", text("photo")),
		field("media_type", text(strings.Repeat("a", 64))), field("salted", jcs.Boolean(true)))
	for typ, of := range map[string]struct {
		subject string
		body    jcs.Value
	}{
		"access.granted/1": {"access/" + car, jcs.Make(field("basis", text("consent")), field("expires", text("2999-01-01T00:00:00Z")),
			field("grantee", jcs.Make(field("member", text(nodetest.OtherDealer)))), field("purpose", text("purchase")), field("types", text("all")))},
		"outage.declared/1": {"notice/" + nodetest.OtherDealer, jcs.Make(field("from", text("2026-05-04T08:00:00Z")), field("reason", text("network")))},
	} {
		notes = nil
		for range 450 {
			d := c.Draft(car)
			d.Author, d.Type, d.Subjects, d.Body = nodetest.OtherDealer, typ, []string{of.subject}, of.body
			d.More = []jcs.Field{field("attachments", jcs.Array(slices.Repeat([]jcs.Value{photo}, 32)...))}
			notes = append(notes, c.Sign(d, signer))
		}
		ans, err := c.As("turin", nodetest.OtherDealer).Submit(t.Context(), notes...)
		nodetest.Must(t, err)
		if first, last := ans.Records[255].Error, ans.Records[449].Error; first != nil || last == nil || last.Code != "history_share" {
			t.Errorf("%s: first outcome %+v, last outcome %+v", typ, first, last)
		}
	}
	d := c.Draft(car)
	d.Author = nodetest.OtherDealer
	c.AckAs("turin", nodetest.OtherDealer, c.Sign(d, signer))
	data, err := c.Proof(c.As("turin", nodetest.OtherDealer), record.VehicleSubject(car))
	nodetest.Must(t, err)
	if rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: record.VehicleSubject(car)}); !rep.Verified || rep.Records != 262+taken {
		t.Errorf("%s: %v", rep.Scope(), rep.Failure)
	}
}
