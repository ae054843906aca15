package api_test

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestChecking(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "warnings", Run: warnings},
		nodetest.Subtest{Name: "refusals", Run: wouldBeRefused},
		nodetest.Subtest{Name: "nothing is written", Run: checkingWritesNothing},
		nodetest.Subtest{Name: "a proof with the other histories", Run: proofWithOthers})
}

// dated returns the dealer's reading at noon on a given day.
func dated(c *nodetest.Harness, vin, day string, value int64, confirmed ...string) record.Draft {
	d := c.Draft(vin)
	d.EventTime, d.Precision = day+"T12:00:00Z", "minute"
	d.Body = d.Body.With("value", jcs.Number(value)).With("unit", jcs.Text("KMT"))
	if len(confirmed) > 0 {
		d.Body = d.Body.With("confirmed", jcs.Texts(confirmed))
	}
	return d
}

// knownEverywhere submits records and waits until every node serves them.
func knownEverywhere(c *nodetest.Harness, notes ...[]byte) {
	c.T.Helper()
	answer := c.Ack("leeds", notes...)
	for _, id := range c.IDs() {
		c.Eventually("the records at "+id, func() bool { return c.Nodes[id].Status().Published >= answer.Size })
	}
}

// The author of an implausible record receives a warning and a suggestion until it confirms the record.
func warnings(t *testing.T, c *nodetest.Harness) {
	ctx, yesterday := t.Context(), time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
	car := nodetest.NewVIN()
	first := c.Sign(dated(c, car, "2020-01-10", 61_100), c.DealerSigner)
	ans, err := c.As("lyon", nodetest.Dealer).Check(ctx, first)
	nodetest.Must(t, err)
	if got := nodetest.CodesOf(ans.Records[0]); got != "first_record" || ans.Records[0].Status != "acceptable" {
		t.Errorf("warnings for a first record: %q, %+v", got, ans.Records[0])
	}
	knownEverywhere(c, first, c.Sign(dated(c, car, "2021-01-10", 81_200), c.DealerSigner), c.Sign(dated(c, car, "2023-01-10", 121_900), c.DealerSigner))

	slip := c.Sign(dated(c, car, "2022-01-10", 10_145), c.DealerSigner)
	ans, err = c.As("turin", nodetest.Dealer).Check(ctx, slip)
	nodetest.Must(t, err)
	w := ans.Records[0].Warnings
	if len(w) == 0 || w[0].Code != "drop" || !strings.Contains(w[0].Suggestion, "101,45") || !strings.Contains(w[0].Text, "81,200 km") {
		t.Errorf("warnings for a typo: %+v", w)
	}
	// A warning does not block submission, and a confirmed warning is not repeated.
	kept := c.Sign(dated(c, car, "2022-01-10", 10_145, "drop"), c.DealerSigner)
	ans, err = c.As("turin", nodetest.Dealer).Check(ctx, kept)
	nodetest.Must(t, err)
	if strings.Contains(nodetest.CodesOf(ans.Records[0]), "drop") {
		t.Errorf("a confirmed warning was repeated: %q", nodetest.CodesOf(ans.Records[0]))
	}
	// Earlier records in the same request are taken into account.
	two := nodetest.NewVIN()
	ans, err = c.As("leeds", nodetest.Dealer).Check(ctx, c.Sign(dated(c, two, "2025-01-10", 90_000), c.DealerSigner), c.Sign(dated(c, two, "2026-01-10", 9_000), c.DealerSigner))
	nodetest.Must(t, err)
	if got := nodetest.CodesOf(ans.Records[1]); !strings.Contains(got, "drop") || strings.Contains(got, "first_record") {
		t.Errorf("warnings for the second record in a request: %q", got)
	}

	// An author without read access receives the code but no figures.
	stranger, err := c.Signer(nodetest.OtherDealer)
	nodetest.Must(t, err)
	d := dated(c, car, yesterday, 9_000)
	d.Author = nodetest.OtherDealer
	ans, err = c.As("turin", nodetest.OtherDealer).Check(ctx, c.Sign(d, stranger))
	nodetest.Must(t, err)
	said := ""
	for _, w := range ans.Records[0].Warnings {
		if w.Code == "drop" {
			said = w.Text
		}
		if strings.Contains(w.Text, "121,9") || w.Suggestion != "" {
			t.Errorf("the warning reveals details to an author without access: %+v", w)
		}
	}
	if said == "" {
		t.Errorf("an author without access received no warning: %+v", ans.Records[0])
	}
	// Other members receive no warnings.
	ans, err = c.As("turin", nodetest.OtherDealer).Check(ctx, slip)
	nodetest.Must(t, err)
	if len(ans.Records[0].Warnings) > 0 {
		t.Errorf("another member received warnings: %+v", ans.Records[0].Warnings)
	}
	_, err = c.As("turin", "").Check(ctx, slip)
	nodetest.WantCode(t, err, "unauthenticated")
}

// The check predicts each refusal separately.
func wouldBeRefused(t *testing.T, c *nodetest.Harness) {
	ctx, car := t.Context(), nodetest.NewVIN()
	good := c.Sign(dated(c, car, "2024-01-10", 10_000), c.DealerSigner)
	knownEverywhere(c, good)
	future := c.Sign(dated(c, car, "2999-01-10", 10_000), c.DealerSigner)
	visit := c.Draft(car)
	visit.Type = "service.visit/1"
	visitOf := func(hash string) []byte {
		visit.Body = jcs.Make(jcs.Field{Name: "lines", Value: jcs.Array(jcs.Make(jcs.Field{Name: "pay", Value: jcs.Text("customer")}, jcs.Field{Name: "work_type", Value: jcs.Text("oil")}))},
			jcs.Field{Name: "odometer_work", Value: jcs.Boolean(false)}, jcs.Field{Name: "order_no", Value: jcs.Text("A-1")},
			jcs.Field{Name: "reading_in", Value: jcs.Text(hash)}, jcs.Field{Name: "service_type", Value: jcs.Text("maintenance")})
		return c.Sign(visit, c.DealerSigner)
	}
	stranger, err := certs.NewEd25519Signer(nodetest.Dealer, make([]byte, 32))
	nodetest.Must(t, err)
	forged := c.Sign(dated(c, car, "2024-02-10", 10_000), stranger)
	next := c.Sign(dated(c, car, "2024-03-10", 11_000), c.DealerSigner)
	created := c.Draft(car)
	created.Type = "vehicle.created/1"
	created.Body = jcs.Make(jcs.Field{Name: "imported", Value: jcs.Boolean(false)}, jcs.Field{Name: "make", Value: jcs.Text("Nissan")}, jcs.Field{Name: "model", Value: jcs.Text("Leaf")})
	once := c.Sign(created, c.DealerSigner)
	created.ID = c.Draft(car).ID
	twice := c.Sign(created, c.DealerSigner)
	requested := c.Draft(car)
	requested.Type = "correction.requested/1"
	requested.Body = jcs.Make(jcs.Field{Name: "claim", Value: jcs.Make(jcs.Field{Name: "value", Value: jcs.Number(10_000)})}, jcs.Field{Name: "field", Value: jcs.Text("value")},
		jcs.Field{Name: "for", Value: jcs.Text("self")}, jcs.Field{Name: "noticed_by", Value: jcs.Text("author")}, jcs.Field{Name: "reason", Value: jcs.Text("digit_typo")},
		jcs.Field{Name: "target", Value: jcs.Text(verify.Hex(verify.LeafHash(good)))})
	nothing := c.Sign(requested, c.DealerSigner)

	want := []string{"present", "future", "reference", "acceptable", "acceptable", "key_unknown", "acceptable", "created_twice", "no_change", "note_form"}
	ans, err := c.As("mutual", nodetest.Dealer).Check(ctx, good, future, visitOf(strings.Repeat("0", 64)), next, visitOf(verify.Hex(verify.LeafHash(next))), forged, once, twice, nothing, []byte("nonsense"))
	nodetest.Must(t, err)
	for i, r := range ans.Records {
		got := r.Status
		if r.Error != nil {
			got = r.Error.Code
		}
		if got != want[i] {
			t.Errorf("record %d: %s, want %s: %+v", i, got, want[i], r.Error)
		}
	}
	many := make([][]byte, 257)
	for i := range many {
		many[i] = good
	}
	_, err = c.As("mutual", nodetest.Dealer).Check(ctx, many...)
	nodetest.WantCode(t, err, "request_form")
}

// Checking changes neither the log nor the cases, and needs no leader.
func checkingWritesNothing(t *testing.T, c *nodetest.Harness) {
	size, root := c.WaitAgreed()
	car := nodetest.NewVIN()
	note := c.Sign(dated(c, car, "2024-01-10", 10_000), c.DealerSigner)
	for _, id := range c.IDs() {
		if _, err := c.As(id, nodetest.Dealer).Check(t.Context(), note); err != nil {
			t.Error(err)
		}
	}
	if s, r := c.WaitAgreed(); s != size || r != root {
		t.Errorf("the tree grew from %d to %d", size, s)
	}
	if ans, err := c.As("lyon", nodetest.Dealer).Check(t.Context(), note); err != nil || ans.Records[0].Status != "acceptable" {
		t.Errorf("%+v, %v", ans, err)
	}
}

// A proof file includes the workshop and access histories only for readers entitled to each.
func proofWithOthers(t *testing.T, c *nodetest.Harness) {
	ctx, car := t.Context(), nodetest.NewVIN()
	subject := record.VehicleSubject(car)
	knownEverywhere(c, c.Sign(dated(c, car, "2024-01-10", 10_000), c.DealerSigner))
	c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Texts([]string{"odometer.reading/1"}))
	data, err := c.As("leeds", nodetest.Dealer).Proof(ctx, subject, "workshop", "access")
	nodetest.Must(t, err)
	f, err := verify.ParseFile(data)
	nodetest.Must(t, err)
	if f.History("workshop/"+car) == nil || f.History("access/"+car) == nil {
		t.Error("the file lacks the requested histories")
	}
	if rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: subject}); !rep.Verified || len(rep.Results) != 2 {
		t.Errorf("%d results: %v", len(rep.Results), rep.Failure)
	}
	// A grant for readings gives access to neither history. An auditor may read the access history but not the
	// workshop history.
	_, err = c.As("leeds", nodetest.OtherDealer).Proof(ctx, subject, "access")
	nodetest.WantCode(t, err, "grant_scope")
	_, err = c.As("leeds", nodetest.Auditor).Proof(ctx, subject, "access")
	nodetest.Must(t, err)
	_, err = c.As("leeds", nodetest.Auditor).Proof(ctx, subject, "workshop")
	nodetest.WantCode(t, err, "no_access")
	for _, with := range []string{"member", "workshop,workshop", "workshop,", "vehicle", base64.StdEncoding.EncodeToString([]byte{255})} {
		_, err := c.As("leeds", nodetest.Dealer).Proof(ctx, subject, with)
		nodetest.WantCode(t, err, "request_form")
	}
}
