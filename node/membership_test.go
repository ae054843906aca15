package node_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// wantVoteChangeRefused checks that every initial node rejects a voter change requested by lyon's operator.
func wantVoteChangeRefused(c *nodetest.Harness, change, id, want string) {
	c.T.Helper()
	for _, at := range c.IDs() {
		if at == "ghent" {
			continue // the node may not know the leader yet
		}
		c.Eventually(at+" refusing "+change+" "+id, func() bool {
			_, err := c.Operator(at, "lyon").ChangeVotes(c.T.Context(), change, id)
			if err == nil {
				c.T.Fatalf("%s %s succeeded, want %s", change, id, want)
			}
			if fault.Code(err) != want {
				c.VoteLater(err, change, id)
			}
			return fault.Code(err) == want
		})
	}
}

// newNode creates keys and a cluster entry for a node, without registering it.
func newNode(b *nodetest.Board, id string) (registration jcs.Value) {
	b.T.Helper()
	address, err := embed.FreeAddress()
	nodetest.Must(b.T, err)
	b.Cluster.Cluster.Nodes = append(b.Cluster.Cluster.Nodes, cluster.NodeConfig{ID: id, Member: nodetest.Dealer, Address: address})
	n, pops := b.NewKeys(id, jcs.Make(jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "member", Value: jcs.Text(nodetest.Dealer)},
		jcs.Field{Name: "address", Value: jcs.Text(address)}), b.Cluster.Cluster.KeyPath)
	b.Registered[id] = n
	return n.With("pop", pops)
}

func catchesUp(c *nodetest.Harness, id string) {
	c.T.Helper()
	c.Eventually(id+" catching up", func() bool {
		return c.Nodes[id].Err() != nil || c.Nodes[id].Status().Published >= c.Nodes["leeds"].Status().Published
	})
	nodetest.Must(c.T, c.Nodes[id].Err())
}

// Promotions and demotions survive a full restart. Unauthorised requests, and changes that leave too few voters, are
// rejected.
func TestVotes(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	ctx := context.Background()
	_, err := c.As("leeds", nodetest.Dealer).ChangeVotes(ctx, node.VotePromote, "mutual")
	nodetest.WantCode(t, err, "forbidden")
	_, err = c.As("leeds", "").ChangeVotes(ctx, node.VotePromote, "mutual")
	nodetest.WantCode(t, err, "unauthenticated")
	wantVoteChangeRefused(c, node.VotePromote, "paris", "node_unknown")
	wantVoteChangeRefused(c, node.VotePromote, "../x", "request_form")
	wantVoteChangeRefused(c, node.VoteDemote, "paris", "node_unknown")
	wantVoteChangeRefused(c, node.VoteTransfer, "paris", "node_unknown")
	wantVoteChangeRefused(c, node.VoteTransfer, "mutual", "no_vote")
	wantVoteChangeRefused(c, "crown", "lyon", "request_form")

	w := startWriter(c, "leeds")
	if v := c.ChangeVotes(node.VotePromote, "mutual"); len(v) != 4 {
		t.Errorf("the voters are %v", v)
	}
	c.ChangeVotes(node.VotePromote, "mutual")
	w.awaitProgress("with four voters")
	c.ChangeVotes(node.VoteTransfer, "mutual")
	w.awaitProgress("with another leader")
	c.ChangeVotes(node.VoteTransfer, "")
	w.awaitProgress("with a third leader")
	w.end()

	c.Stop()
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	if s := c.Nodes["mutual"].Status(); s.Role == "observer" {
		t.Error("the vote of mutual is lost by a restart")
	}
	c.Eventually("the leader keeping its vote", func() bool {
		id := c.WaitLeader()
		_, err := c.Operator("leeds", "lyon").ChangeVotes(ctx, node.VoteDemote, id)
		if err == nil {
			c.ChangeVotes(node.VotePromote, id) // the node was no longer the leader
		}
		return fault.Code(err) == "node_leads"
	})
	if v := c.ChangeVotes(node.VoteDemote, "mutual"); !slices.Equal(v, []string{"leeds", "lyon", "turin"}) {
		t.Errorf("the voters are %v", v)
	}
	c.Eventually("mutual being without a vote", func() bool { return c.Nodes["mutual"].Status().Role == "observer" })

	// With one voter down, no running voter may be demoted.
	c.StopNode("lyon")
	wantVoteChangeRefused(c, node.VoteDemote, "turin", "few_voters")
	wantVoteChangeRefused(c, node.VoteTransfer, "lyon", "node_unreachable")
	b := nodetest.NewBoard(c)
	delete(b.Registered, "turin")
	ballot := b.Ballot("node.removed/1", nodetest.Removal("turin").With("policy", jcs.Texts(b.PolicyText())))
	nodetest.WantCode(t, nodetest.Retry(func() error { _, err := c.As("leeds", nodetest.Dealer).Submit(ctx, ballot); return err }), "few_voters")
	c.StopNode("mutual")
	wantVoteChangeRefused(c, node.VotePromote, "mutual", "node_unreachable")
	c.StartNode("mutual")
	c.ChangeVotes(node.VotePromote, "mutual")
	c.ChangeVotes(node.VoteDemote, "lyon") // the voter that is down may be demoted
	c.ChangeVotes(node.VoteDemote, "turin")
}

// A voter loses its disk and is replaced: the new node is registered, catches up and is promoted, and the old one is
// removed. A concurrent writer loses no record.
func TestADeadNodeIsReplaced(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	first := c.TrustPolicy()
	w := startWriter(c, "leeds")
	w.awaitProgress("at first")
	c.StopNode("turin")
	nodetest.Must(t, os.RemoveAll(c.Cluster.Cluster.DataPath("turin")))
	w.awaitProgress("without turin")

	registration := newNode(b, "ghent")
	c.StartNode("ghent")
	wantVoteChangeRefused(c, node.VotePromote, "ghent", "node_unknown")
	stray := registration.With("member", jcs.Text("nobody.example")).With("policy", jcs.Texts(b.PolicyText()))
	ballot := b.Ballot("node.added/1", stray)
	err := client.Again(t.Context(), func() error { // the remaining voters may be electing a leader
		_, err := c.As("leeds", nodetest.Auditor).Submit(t.Context(), ballot)
		return err
	})
	nodetest.WantCode(t, err, "no_member")
	b.Decide("node.added/1", registration)
	w.awaitProgress("with ghent, whose cosignature is needed: 4 of 5, and turin is down")
	catchesUp(c, "ghent")

	// As a non-voter the node serves reads and proofs. It logs the use of a grant, although it only learned of its
	// member after starting.
	car := nodetest.NewVIN()
	c.Ack("leeds", c.Reading(car, 10_000))
	catchesUp(c, "ghent")
	if s := c.Nodes["ghent"].Status(); s.Role != "observer" || s.Cosigned == 0 {
		t.Errorf("ghent: %+v", s)
	}
	c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Text("all"))
	data, err := c.Proof(c.As("ghent", nodetest.OtherDealer), record.VehicleSubject(car))
	nodetest.Must(t, err)
	if rep := verify.Verify(data, verify.Options{Policy: first, Now: time.Now(), Subject: record.VehicleSubject(car)}); !rep.Verified || rep.Withheld != 0 {
		t.Errorf("the proof by a node without a vote: %v", rep.Failure)
	}
	c.Eventually("the use on the log", func() bool { return c.GrantUses(car) == 1 })

	if v := c.ChangeVotes(node.VotePromote, "ghent"); !slices.Contains(v, "ghent") {
		t.Errorf("the voters are %v", v)
	}
	w.awaitProgress("with ghent voting")
	b.Remove("turin")
	w.awaitProgress("after the removal")
	c.Eventually("Raft without turin", func() bool {
		s := c.Nodes[c.WaitLeader()].Status()
		return !slices.ContainsFunc(s.Peers, func(p client.PeerStatus) bool { return p.Node == "turin" })
	})
	c.ChangeVotes(node.VoteTransfer, "ghent")
	w.awaitProgress("with ghent leading")
	w.end()
	nodetest.Must(t, os.Remove(c.Cluster.Cluster.BegunPath("turin")))
	if err := c.Run("turin"); err == nil { // with an empty disk it cannot know its past
		c.Eventually("turin hearing of its removal", func() bool { return c.Nodes["turin"].Err() != nil })
		if err := c.WaitStopped("turin"); fault.Code(err) != "node_removed" {
			t.Errorf("the removed node stopped with %v", err)
		}
	}
}

// Peers reach a moved node at its new address without restarting.
func TestANodeMoves(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	lead(c, "lyon")
	address, err := embed.FreeAddress()
	nodetest.Must(t, err)
	w := startWriter(c, "leeds")
	c.StopNode("turin")
	moved := b.Registered["turin"].With("address", jcs.Text(address))
	b.Pass("node.changed/1", moved)
	for i := range c.Cluster.Cluster.Nodes {
		if n := &c.Cluster.Cluster.Nodes[i]; n.ID == "turin" {
			n.Address = address
		}
	}
	for _, id := range c.IDs() {
		c.Eventually("the new address at "+id, func() bool {
			return slices.ContainsFunc(c.Nodes[id].Status().Peers, func(p client.PeerStatus) bool { return p.Node == "turin" && p.Address == address && p.Votes })
		})
	}
	c.StartNode("turin")
	catchesUp(c, "turin")
	w.awaitProgress("with turin elsewhere")
	c.ChangeVotes(node.VoteTransfer, "turin")
	w.awaitProgress("with turin leading from there")
	for _, id := range c.IDs() {
		c.Eventually(id+" seeing turin", func() bool {
			return id == "turin" || slices.ContainsFunc(c.Nodes[id].Status().Peers, func(p client.PeerStatus) bool { return p.Node == "turin" && p.Sighting != nil && p.Error == nil })
		})
	}
	w.end()
}

// A node reports its replacement keys as pending until they are registered. After the rotation, the leader does not
// report the node as failing to cosign, even on an idle log.
func TestKeyRotationOnAnIdleLog(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	id := c.IDs()[slices.IndexFunc(c.IDs(), func(id string) bool { return c.Nodes[id].Status().Role == "follower" })]
	waits := func() bool {
		return slices.ContainsFunc(c.Nodes[id].Status().Warnings, func(e client.ErrorBody) bool { return e.Code == "next_key" })
	}
	n, pops := b.NewKeys(id, b.Registered[id], b.Cluster.Cluster.NextKeyPath)
	if !waits() {
		t.Error("the node does not report its pending keys")
	}
	b.Registered[id] = n
	b.Decide("node.changed/1", n.With("pop", pops))
	c.Eventually("the next keys being in force", func() bool { return !waits() })
	leader := c.Nodes[c.Leader()]
	c.Eventually("all cosigning", func() bool { return len(leader.Status().Silent) == 0 })
}

// All keys are rotated while a node is down, so it and its peers no longer recognise each other. A governance proof
// reconnects them.
func TestReconnectAfterAllKeysRotate_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 10_000))
	c.StopNode("mutual")
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		b.RotateKeys(id)
	}
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 20_000))
	c.StartNode("mutual")
	catchesUp(c, "mutual")
	before := c.Nodes["mutual"].Status().Published
	c.Eventually("mutual cosigning with its new key", func() bool {
		c.Ack("turin", c.Reading(nodetest.NewVIN(), 30_000))
		return c.Nodes["mutual"].Status().Cosigned > before
	})
	// A new node only knows the genesis keys.
	registration := newNode(b, "ghent")
	b.Decide("node.added/1", registration)
	c.StartNode("ghent")
	catchesUp(c, "ghent")
	c.WaitAgreed()
	// Invalid and outdated proofs are rejected.
	data, err := c.As("leeds", nodetest.Dealer).GovernanceProof(t.Context())
	nodetest.Must(t, err)
	nodetest.WantCode(t, c.Nodes["mutual"].TakeGovernance(data), "behind")
	elsewhere := bytes.Replace(data, []byte(b.Registered["turin"].Get("address").Str), []byte("127.0.0.1:1"), -1)
	if err := c.Nodes["mutual"].TakeGovernance(elsewhere); err == nil || fault.Code(err) == "behind" {
		t.Errorf("a proof that was changed: %v", err)
	}
}

// A node that the quorum needs is unreachable during its key rotation. It learns of the rotation using its previous
// key.
func TestRequiredNodeLearnsOfItsKeyRotation(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	c.StopNode("mutual")
	c.StopNode("turin")
	turin, pops := b.NewKeys("turin", b.Registered["turin"], c.Cluster.Cluster.NextKeyPath)
	b.Registered["turin"] = turin
	exchange := b.Cast("node.changed/1", turin.With("pop", pops).With("policy", jcs.Texts(b.PolicyText())))
	c.Eventually("the key rotation in the ledger", func() bool {
		reasons, err := c.Nodes[c.WaitLeader()].Force(time.Now(), exchange)
		return err == nil && reasons[0] == nil
	})
	c.StartNode("turin")
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 10_000))
	catchesUp(c, "turin")
}

// A node that was removed while down reports this and stops. Peers reject its key, even on open connections.
func TestRemovedWhileDown(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	c.StopNode("mutual")
	thief := newImpostor(c, "mutual")
	leeds, err := c.Cluster.Cluster.Node("leeds")
	nodetest.Must(t, err)
	heard := func() bool {
		ask := &raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("mutual"), Addr: []byte(thief.address)}}
		return thief.transport.RequestPreVote("leeds", raft.ServerAddress(leeds.Address), ask, new(raft.RequestPreVoteResponse)) == nil
	}
	c.Eventually("leeds to accept messages with the stolen key", heard)
	// Remove the node as compromised. A removal for any other reason would wait for a transfer of documents, which
	// the key's thief never performs.
	delete(b.Registered, "mutual")
	b.Decide("node.removed/1", nodetest.Removal("mutual").With("reason", jcs.Text("compromised")))
	c.Eventually("leeds to reject the stolen key", func() bool {
		heard() // the connection may already be closed
		return !heard()
	})
	thief.end()
	for range 2 {
		if err := c.Run("mutual"); err != nil {
			nodetest.WantCode(t, err, "node_removed")
			continue
		}
		c.Eventually("mutual hearing of its removal", func() bool { return c.Nodes["mutual"].Err() != nil })
		nodetest.WantCode(t, c.WaitStopped("mutual"), "node_removed")
	}
	_, err = c.Operator("leeds", "mutual").ChangeVotes(t.Context(), node.VotePromote, "mutual")
	nodetest.WantCode(t, err, "forbidden")
	_, err = c.As("leeds", "").GovernanceProof(t.Context())
	nodetest.Must(t, err)
}

// After its member rotates the record key, a node logs grant use with the new key, without a restart.
func TestGrantUseIsSignedWithTheCurrentKey(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	read := func() {
		t.Helper()
		car := nodetest.NewVIN()
		c.Ack("leeds", c.Reading(car, 10_000))
		c.Grant(car, jcs.Field{Name: "member", Value: jcs.Text(nodetest.OtherDealer)}, time.Now().Add(time.Hour), jcs.Text("all"))
		_, err := c.Proof(c.As("turin", nodetest.OtherDealer), record.VehicleSubject(car))
		nodetest.Must(t, err)
		c.Eventually("the use on the log", func() bool { return c.GrantUses(car) == 1 })
	}
	read()
	former, err := c.Key(nodetest.OtherDealer, keyfile.UseRecord).Signer()
	nodetest.Must(t, err)
	k, err := keyfile.NewKey(keyfile.UseRecord, nodetest.OtherDealer, rand.Reader)
	nodetest.Must(t, err)
	nodetest.Must(t, k.WriteFile(c.Cluster.Cluster.NextKeyPath(nodetest.OtherDealer, keyfile.UseRecord), nil))
	public, err := k.Public()
	nodetest.Must(t, err)
	pop, err := cluster.Possess(k, c.Origin)
	nodetest.Must(t, err)
	c.ChangeMember(nodetest.OtherDealer, "key.added/1", jcs.Make(jcs.Field{Name: "key", Value: jcs.Text(public)}, jcs.Field{Name: "use", Value: jcs.Text("record")},
		jcs.Field{Name: "pop", Value: jcs.Array(jcs.Text(base64.StdEncoding.EncodeToString(pop)))}), "chief")
	c.ChangeMember(nodetest.OtherDealer, "key.revoked/1", jcs.Make(jcs.Field{Name: "key_id", Value: jcs.Text(certs.FormatID(former.ID()))}, jcs.Field{Name: "reason", Value: jcs.Text("retired")}), "chief")
	_, err = c.Cluster.Cluster.PromoteKey(nodetest.OtherDealer, keyfile.UseRecord, certs.FormatID(former.ID()))
	nodetest.Must(t, err)
	read()
}

// A new leader that has not applied all committed entries must not remove nodes based on its outdated state.
func TestALeaderThatIsBehindRemovesNobody(t *testing.T) {
	t.Parallel()
	var hold atomic.Pointer[chan struct{}] // closed to let turin apply again
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "turin" {
			cfg.Hang(make(chan time.Time), func(file string) {
				if held := hold.Load(); held != nil && file == "tree.db" {
					<-*held
				}
			})
		}
	})
	b := nodetest.NewBoard(c)
	lead(c, "lyon")
	held := make(chan struct{})
	hold.Store(&held)
	letGo := sync.OnceFunc(func() { hold.Store(nil); close(held) })
	t.Cleanup(letGo)
	registration := newNode(b, "ghent")
	_, err := c.Nodes["lyon"].Force(time.Now(), b.Cast("node.added/1", registration.With("policy", jcs.Texts(b.PolicyText()))))
	nodetest.Must(t, err)
	has := func(id string) bool {
		return slices.ContainsFunc(c.Nodes[id].Status().Peers, func(p client.PeerStatus) bool { return p.Node == "ghent" })
	}
	c.Eventually("ghent among Raft's servers", func() bool { return has("lyon") && has("turin") })
	before, _ := c.Nodes["turin"].Ledger()
	lead(c, "turin")
	c.Eventually("turin to reconcile Raft's servers", func() bool {
		last, _ := c.Nodes["turin"].Ledger()
		return last >= before+2 // the term's no-op entry and one further entry
	})
	letGo()
	c.WaitAgreed()
	if c.Logged("turin", "removing peer from Raft") {
		t.Error("turin removed ghent before applying ghent's registration")
	}
}
