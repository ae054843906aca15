package api_test

import (
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestScreening(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "duplicates add no ledger entry", Run: nothingNew},
		nodetest.Subtest{Name: "telematics cannot exhaust the quota", Run: telematicsLeaveRoom},
		nodetest.Subtest{Name: "one's own records", Run: ownRecords},
		nodetest.Subtest{Name: "entered twice", Run: enteredTwice})
}

// Duplicates, and records that are certain to be refused, add no ledger entry.
func nothingNew(t *testing.T, c *nodetest.Harness) {
	car := nodetest.NewVIN()
	d := c.Draft(car)
	first := c.Sign(d)
	hash := c.Ack("leeds", first).Records[0].LeafHash
	visit := c.Visits(car, hash, 1)[0]
	c.Ack("leeds", visit)
	d.Body = nodetest.Odometer(60_000)
	other := c.Sign(d) // the same id
	lost := c.Draft(car)
	lost.Type = "service.visit/1"
	lost.Body = jcs.Make(jcs.Field{Name: "lines", Value: jcs.Array(jcs.Make(jcs.Field{Name: "pay", Value: jcs.Text("customer")}, jcs.Field{Name: "work_type", Value: jcs.Text("oil")}))},
		jcs.Field{Name: "odometer_work", Value: jcs.Boolean(false)}, jcs.Field{Name: "order_no", Value: jcs.Text("A-2")},
		jcs.Field{Name: "reading_in", Value: jcs.Text(leafHash(other))}, jcs.Field{Name: "service_type", Value: jcs.Text("repair")})
	leader := c.WaitLeader()
	before := c.Nodes[leader].Status().Applied
	for range 3 {
		ans, err := c.As("turin", nodetest.Dealer).Submit(t.Context(), first, visit, other, c.Sign(lost))
		nodetest.Must(t, err)
		r := ans.Records
		if r[0].Status != "present" || r[0].LeafHash != hash || r[1].Status != "present" || r[2].Error == nil || r[2].Error.Code != "id_reused" || r[3].Error == nil || r[3].Error.Code != "reference" {
			t.Fatalf("%+v %+v", r, r[3].Error)
		}
	}
	if after := c.Nodes[leader].Status().Applied; after != before && c.WaitLeader() == leader {
		t.Errorf("the ledger has grown from %d to %d entries", before, after)
	}
}

// A telematics unit that reports every minute cannot use up the quota of the same dealer's workshop.
func telematicsLeaveRoom(t *testing.T, c *nodetest.Harness) {
	car := nodetest.NewVIN()
	code := ""
	for range 8 {
		var notes [][]byte
		for i := range 250 {
			d := c.Draft(car)
			d.Body = nodetest.Odometer(int64(50_000+i)).With("source", jcs.Text("telematics"))
			notes = append(notes, c.Sign(d))
		}
		ans, err := c.As("leeds", nodetest.Dealer).Submit(t.Context(), notes...)
		nodetest.Must(t, err)
		if e := ans.Records[len(notes)-1].Error; e != nil {
			code = e.Code
			break
		}
	}
	if code != "history_share" {
		t.Fatalf("2,000 readings of telematics: %q", code)
	}
	hash := c.Ack("turin", c.Reading(car, 60_000)).Records[0].LeafHash
	c.Ack("turin", c.Visits(car, hash, 4)...)
}

// A member receives only its own records.
func ownRecords(t *testing.T, c *nodetest.Harness) {
	car, none := nodetest.NewVIN(), nodetest.NewVIN()
	hash := c.Ack("leeds", c.Reading(car, 50_000)).Records[0].LeafHash
	foreign := c.Draft(car)
	foreign.Author = nodetest.OtherDealer
	signer, err := c.Signer(nodetest.OtherDealer)
	nodetest.Must(t, err)
	knownEverywhere(c, c.Reading(nodetest.NewVIN(), 1000))
	c.AckAs("leeds", nodetest.OtherDealer, c.Sign(foreign, signer))
	own, err := c.As("leeds", nodetest.Dealer).Own(t.Context(), none, car)
	nodetest.Must(t, err)
	if own.Vehicles != 2 || len(own.Records) != 1 || own.Records[0].LeafHash != hash || own.Records[0].Vehicle != car || own.Records[0].Type != "odometer.reading/1" {
		t.Errorf("%+v", own)
	}
	if own, err = c.As("leeds", nodetest.OtherDealer).Own(t.Context(), car); err != nil || len(own.Records) != 1 || own.Records[0].LeafHash == hash {
		t.Errorf("%+v, %v", own, err)
	}
	_, err = c.As("leeds", nodetest.Dealer).Own(t.Context(), "no VIN")
	nodetest.WantCode(t, err, "vin_form")
	_, err = c.As("leeds", nodetest.Dealer).Own(t.Context())
	nodetest.WantCode(t, err, "request_form")
}

// A repeated order number and a wrong check digit each produce a warning.
func enteredTwice(t *testing.T, c *nodetest.Harness) {
	car := nodetest.NewVIN()
	hash := c.Ack("leeds", c.Reading(car, 50_000)).Records[0].LeafHash
	visits := c.Visits(car, hash, 2)
	c.Ack("leeds", visits[0])
	ans, err := c.As("leeds", nodetest.Dealer).Check(t.Context(), visits[1], c.Reading("1HGCM82633A004353", 84_210))
	nodetest.Must(t, err)
	if got := nodetest.CodesOf(ans.Records[0]); got != "entered_twice" {
		t.Errorf("an order entered twice: %q", got)
	}
	if got := nodetest.CodesOf(ans.Records[1]); got != "first_record check_digit" {
		t.Errorf("a mistyped VIN: %q", got)
	}
}

func leafHash(note []byte) string {
	r, err := record.Open(note)
	if err != nil {
		panic(err)
	}
	return verify.Hex(r.Hash)
}
