package api_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// The governance and member endpoints are restricted to members, match a replay of their histories, and reveal no
// secrets.
func TestMemberAndGovernanceEndpoints(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	client := c.As("mutual", nodetest.Dealer)
	g, err := client.Governance(ctx, true)
	nodetest.Must(t, err)
	if g.Origin != c.Origin || g.Threshold != 2 || len(g.Governors) != 3 || len(g.Nodes) != 4 || g.Nodes[0].ID != "leeds" || g.Policies != 1 ||
		g.Rules != 1 || g.Level != 1 || g.Closed != "" || g.Policy != c.TrustPolicy().Text() || len(g.History) != 1 || g.History[0].LeafHash != g.Last {
		t.Fatalf("governance: %+v", g)
	}
	ms, err := client.Members(ctx)
	nodetest.Must(t, err)
	if len(ms) != 4 || ms[0].Name != nodetest.Dealer || ms[3].Name != "insurer.example/mutual" || len(ms[0].History) != 0 {
		t.Fatalf("members: %+v", ms)
	}
	m, err := client.Member(ctx, nodetest.Dealer, true)
	nodetest.Must(t, err)
	if len(m.Keys) != 4 || m.Keys[0].Use != verify.UseAdmin || m.Keys[0].Actor != "chief" || m.Keys[0].State != "live" ||
		strings.Join(m.Roles["deputy"], "") != record.RoleAdministrator || m.Suspended != nil || m.LegalName == "" || m.ValidFrom == "" {
		t.Fatalf("the member: %+v", m)
	}
	auth := verify.NewAuthority(g.Origin)
	for _, e := range append(g.History, m.History...) {
		r, err := record.Open([]byte(e.Note))
		nodetest.Must(t, err)
		at := verify.Place{Index: e.Index, Time: e.Time}
		nodetest.Must(t, auth.Check(r, at, certs.VerifyEd25519))
		auth.Apply(r, at)
	}
	if auth.Members[nodetest.Dealer].Last != m.Last || auth.Governance.Last != g.Last || auth.Members[nodetest.Dealer].Keys[2].VKey != m.Keys[2].Public {
		t.Fatal("the response differs from a replay of the histories")
	}

	for name, try := range map[string]struct {
		member, path, code string
	}{
		"anonymous governance request": {"", "/v1/governance", "unauthenticated"},
		"anonymous member list":        {"", "/v1/members", "unauthenticated"},
		"anonymous member request":     {"", "/v1/members/" + strings.ReplaceAll(nodetest.Dealer, "/", "%2F"), "unauthenticated"},
		"an unknown member":            {nodetest.Dealer, "/v1/members/dealer.example%2Fnobody", "no_member"},
		"an invalid name":              {nodetest.Dealer, "/v1/members/Lyon", "request_form"},
		"neither true nor false":       {nodetest.Dealer, "/v1/governance?history=perhaps", "request_form"},
		"an unknown consistency":       {nodetest.Dealer, "/v1/members?consistency=some", "request_form"},
		"a bridge for a non-seal":      {"", "/v1/bridge?seal=0", "no_record"},
		"a bridge for a future seal":   {"", "/v1/bridge?seal=1000000", "no_record"},
		"a bridge without its seal":    {"", "/v1/bridge", "request_form"},
		"a negative seal index":        {"", "/v1/bridge?seal=-1", "request_form"},
	} {
		if _, err := c.As("turin", try.member).Get(ctx, try.path); fault.Code(err) != try.code {
			t.Errorf("%s: want %s, got %v [%s]", name, try.code, err, fault.Code(err))
		}
	}
}

// A bridge links an old proof file's seal to the current checkpoint.
func TestASealsBridgeVerifies(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	car := nodetest.NewVIN()
	c.Ack("lyon", c.Reading(car, 10))
	data, err := c.As("lyon", nodetest.Dealer).Proof(ctx, record.VehicleSubject(car))
	nodetest.Must(t, err)
	f, err := verify.ParseFile(data)
	nodetest.Must(t, err)
	seal, err := verify.ParseSeal(f.Seal)
	nodetest.Must(t, err)
	c.Ack("turin", c.Reading(car, 20))
	raw, err := c.As("turin", "").Bridge(ctx, seal.Index)
	nodetest.Must(t, err)
	p, err := verify.ParseTLogProof(raw)
	nodetest.Must(t, err)
	head, err := p.CheckInclusion(verify.LeafHash(f.Seal))
	nodetest.Must(t, err)
	if head.Size <= seal.Index+1 {
		t.Fatalf("the bridge leads to tree size %d, the file had %d", head.Size, seal.Index+1)
	}
	f.Bridges = append(f.Bridges, raw)
	if rep := verify.Verify(f.Bytes(), verify.Options{Policy: c.TrustPolicy(), Now: time.Now()}); !rep.Verified || rep.Records != 1 {
		t.Fatalf("with the bridge: %v", rep.Failure)
	}
}
