package node_test

import (
	"context"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// A suspended member immediately loses its connections and its read and write access at every node. After
// reinstatement its keys work again.
func TestSuspendedMember(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	follower := c.Followers()[0]
	mine := c.Reading(nodetest.NewVIN(), 10_000)
	_, err := c.As(follower, nodetest.Dealer).Status(ctx) // a connection is open
	nodetest.Must(t, err)
	c.ChangeMember(nodetest.Dealer, "member.suspended/1", jcs.Make(jcs.Field{Name: "reason", Value: jcs.Text("fraud")}), "")
	for _, id := range c.IDs() {
		_, err := c.As(id, nodetest.Dealer).Status(ctx)
		nodetest.WantCode(t, err, "forbidden")
	}
	// Another member submits the suspended member's record.
	_, err = c.As(follower, nodetest.OtherDealer).Submit(ctx, mine)
	nodetest.WantCode(t, err, "suspended")
	c.ChangeMember(nodetest.Dealer, "member.reinstated/1", jcs.Make(), "")
	c.Ack(follower, mine)
}

// Revoking a TLS key closes its connections at every node and blocks new ones. Revoking a record key takes effect
// from the next record.
func TestRevokedKeyOnOpenConnection(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	k := c.Key(nodetest.Dealer, keyfile.UseTLS)
	pin, err := k.Public()
	nodetest.Must(t, err)
	for _, id := range c.IDs() {
		_, err := c.As(id, nodetest.Dealer).Status(ctx)
		nodetest.Must(t, err)
	}
	revoke := func(id string) {
		c.ChangeMember(nodetest.Dealer, "key.revoked/1", jcs.Make(jcs.Field{Name: "key_id", Value: jcs.Text(id)}, jcs.Field{Name: "reason", Value: jcs.Text("lost")}), "chief")
	}
	recordID := certs.FormatID(c.DealerSigner.ID())
	revoke(recordID)
	_, err = c.As("turin", nodetest.OtherDealer).Submit(ctx, c.Reading(nodetest.NewVIN(), 10))
	nodetest.WantCode(t, err, "key_revoked")
	revoke(pin[len(pin)-8:])
	for _, id := range c.IDs() {
		c.Eventually("the key being cut off at "+id, func() bool {
			_, err := c.As(id, nodetest.Dealer).Status(ctx)
			return err != nil
		})
	}
	// A different key with the same certificate name is rejected too.
	seed := make([]byte, 32)
	stranger, err := certs.NewTLSIdentity(seed)
	nodetest.Must(t, err)
	_, err = c.ClientAs("turin", stranger).Status(ctx)
	nodetest.WantCode(t, err, "forbidden")
}

// Nothing expires: ten years later the same keys and certificates still work.
func TestTenYearsAhead(t *testing.T) {
	t.Parallel()
	later := func() time.Time { return time.Now().AddDate(10, 0, 0) }
	c := nodetest.Start(t, func(id string, cfg *node.Config) { cfg.Now = later })
	car := nodetest.NewVIN()
	c.Ack("leeds", c.Reading(car, 10_000))
	data, err := c.As("leeds", nodetest.Dealer).Proof(context.Background(), record.VehicleSubject(car))
	nodetest.Must(t, err)
	rep := verify.Verify(data, verify.Options{Policy: c.TrustPolicy(), Now: later(), Subject: record.VehicleSubject(car)})
	if !rep.Verified || time.UnixMilli(rep.SealTime).Year() != later().UTC().Year() {
		t.Fatalf("%s: %v", rep.Scope(), rep.Failure)
	}
}
