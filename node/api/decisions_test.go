package api_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func signerOf(c *nodetest.Harness, holder, use string) certs.Signer {
	s, err := c.Key(holder, use).Signer()
	nodetest.Must(c.T, err)
	return s
}

// draftSuspension drafts the dealer's suspension for any quorum.
func draftSuspension(c *nodetest.Harness) *record.Proposal {
	state, err := proposal.FetchState(c.T.Context(), c.As("lyon", nodetest.Auditor), nodetest.Dealer)
	nodetest.Must(c.T, err)
	p, err := proposal.Draft(proposal.Options{Type: record.Lookup("member.suspended/1"), State: state, Now: time.Now(),
		Body: nodetest.JSONBody(c.T, `{"name":%q,"reason":"fraud"}`, nodetest.Dealer)})
	nodetest.Must(c.T, err)
	return &record.Proposal{Records: []*record.Proposed{p}}
}

// A governor key or admin key opens only the endpoints that are marked for it, and cannot submit vehicle records.
func TestSigningKeysGiveAccessOnlyToGovernance(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.WaitAgreed()
	for _, k := range []*keyfile.Key{
		c.Key(c.Cluster.Cluster.Governs.Names[0], keyfile.UseGovernor), c.Key(nodetest.Dealer+"/chief", keyfile.UseAdmin),
	} {
		signer, err := c.Cluster.Cluster.DialAsSigner(t.Context(), k, "lyon")
		nodetest.Must(t, err)
		defer signer.Close()
		_, err = signer.Members(t.Context())
		nodetest.Must(t, err)
		_, err = signer.Submit(t.Context(), c.Reading(nodetest.VIN(1), 1000))
		nodetest.WantCode(t, err, "forbidden")
		c.Ack("lyon", c.Reading(nodetest.VIN(2), 1000))
		if _, err = signer.Get(t.Context(), "/v1/vehicles/"+nodetest.VIN(2)); err == nil {
			t.Errorf("a %s key read a vehicle's history", k.Use)
		}
		for _, e := range node.Endpoints() {
			if method, path, _ := strings.Cut(e.Pattern, " "); e.Who != api.Public && !e.Signers {
				path = strings.NewReplacer("{", "", "}", "", "...", "").Replace(path)
				if _, err := signer.Do(t.Context(), method, path, nil, nil); fault.Code(err) != "forbidden" {
					t.Errorf("%s with a %s key: %v", e.Pattern, k.Use, err)
				}
			}
		}
	}
}

// Without a governor's signature, nobody can stop a member from changing its keys.
func TestOnlyGovernorsPlaceHolds(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	leader := c.As(c.WaitLeader(), nodetest.Auditor)
	p := draftSuspension(c)
	_, err := leader.Hold(t.Context(), p.Records[0])
	nodetest.WantCode(t, err, "proposal_unsigned")

	impostor, err := certs.NewEd25519Signer(p.Records[0].Record.Author, make([]byte, 32))
	nodetest.Must(t, err)
	forged, err := record.Propose(p.Records[0].Text, impostor.VKey())
	nodetest.Must(t, err)
	_, err = (&record.Proposal{Records: []*record.Proposed{forged}}).Sign(impostor)
	nodetest.Must(t, err)
	_, err = leader.Hold(t.Context(), forged)
	nodetest.WantCode(t, err, "not_governor")
	c.ChangeMember(nodetest.Dealer, "role.granted/1", nodetest.JSONBody(t, `{"actor":"anna","role":"technician"}`), "chief")
}

// A member that has the same name as a governor cannot block a decision by using its ID or the author's quota.
func TestAMemberNamedLikeAGovernorCannotBlockADecision(t *testing.T) {
	t.Parallel()
	text := strings.NewReplacer("board.example/chair", nodetest.Dealer, "board.example/", "union.example/").Replace(embed.Example)
	c := nodetest.NewWith(t, embed.Config{Text: "feature_level = 3\n" + text}, nil)
	c.StartAll()
	p := draftSuspension(c)
	for _, governor := range c.Cluster.Cluster.Governs.Names[:2] {
		_, err := p.Sign(signerOf(c, governor, keyfile.UseGovernor))
		nodetest.Must(t, err)
	}
	decision, err := p.Records[0].Note()
	nodetest.Must(t, err)

	squatter := c.Draft(nodetest.VIN(1))
	squatter.ID = p.Records[0].Record.ID
	dealer := c.As("lyon", nodetest.Dealer)
	_, err = dealer.Submit(t.Context(), c.Sign(squatter, c.DealerSigner))
	nodetest.WantCode(t, err, "id_reused")

	state, err := proposal.FetchState(t.Context(), dealer, nodetest.Dealer)
	nodetest.Must(t, err)

	// At this level, not even a governor can stop the member's changes with a hold.
	governor := signerOf(c, nodetest.Dealer, keyfile.UseGovernor)
	prev := `"prev":"` + state.Authority.Members[nodetest.Dealer].Last + `","reason"`
	chained, err := record.Propose(strings.Replace(p.Records[0].Text, `"reason"`, prev, 1), governor.VKey())
	nodetest.Must(t, err)
	_, err = (&record.Proposal{Records: []*record.Proposed{chained}}).Sign(governor)
	nodetest.Must(t, err)
	_, err = dealer.Hold(t.Context(), chained)
	nodetest.WantCode(t, err, "request_form")

	admin := &proposal.Administration{State: state, Member: state.Authority.Members[nodetest.Dealer], Actor: "chief",
		Signer: signerOf(c, nodetest.Dealer+"/chief", keyfile.UseAdmin), Now: time.Now}
	for i := range 1800 {
		typ := []string{"role.granted/1", "role.revoked/1"}[i%2]
		nodetest.Must(t, admin.Add(typ, jcs.Make().With("actor", jcs.Text("a")).With("role", jcs.Text("support"))))
	}
	var answer *client.SubmitAnswer
	for batch := range slices.Chunk(admin.Notes, 100) { // each must be applied within one request's time limit
		answer, err = dealer.SubmitAgain(t.Context(), batch...)
		nodetest.Must(t, err)
	}
	if last := answer.Records[len(answer.Records)-1]; last.Error == nil || last.Error.Code != "history_share" {
		t.Fatalf("the quota is not used up: %v", last.Error)
	}
	c.AckAs("lyon", nodetest.Auditor, decision)
}
