package nodetest

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"sort"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Join registers a new node on the log without starting it.
func (b *Board) Join(id string) {
	b.T.Helper()
	address, err := embed.FreeAddress()
	Must(b.T, err)
	n := jcs.Make(jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "member", Value: jcs.Text(Dealer)},
		jcs.Field{Name: "address", Value: jcs.Text(address)})
	b.Cluster.Cluster.Nodes = append(b.Cluster.Cluster.Nodes, cluster.NodeConfig{ID: id, Member: Dealer, Address: address})
	n, pops := b.NewKeys(id, n, b.Cluster.Cluster.KeyPath)
	b.Registered[id] = n
	b.Decide(rectype.NodeAdded, n.With("pop", pops))
}

// ChangeMember submits a record about a member and waits until all nodes have applied it. The record is signed by
// the named administrator, or by two governors if admin is empty.
func (c *Harness) ChangeMember(member, typ string, body jcs.Value, admin string) {
	c.T.Helper()
	m, err := c.As("leeds", Auditor).Member(context.Background(), member, false)
	Must(c.T, err)
	d := c.Draft("VF1AAAA0000000001")
	d.Type, d.Subjects, d.Body = typ, []string{record.MemberSubject(member)}, body.With("name", jcs.Text(member)).With("prev", jcs.Text(m.Last))
	var signers []certs.Signer
	if admin != "" {
		s, err := c.Key(member+"/"+admin, keyfile.UseAdmin).Signer()
		Must(c.T, err)
		d.Author, d.Actor, signers = member, admin, append(signers, s)
	} else {
		names := append([]string(nil), c.Cluster.Cluster.Governs.Names[:2]...)
		sort.Strings(names)
		for _, g := range names {
			s, err := c.Key(g, keyfile.UseGovernor).Signer()
			Must(c.T, err)
			signers = append(signers, s)
		}
		d.Author = names[0]
	}
	c.AckAs("leeds", Auditor, c.Sign(d, signers...))
	c.WaitAgreed()
}

// Operator returns a client that connects to the node "at" and authenticates with the TLS key of the node "as".
func (c *Harness) Operator(at, as string) *client.Client {
	c.T.Helper()
	identity, err := c.Key("node/"+as, keyfile.UseTLS).TLS()
	Must(c.T, err)
	return c.ClientAs(at, identity)
}

// ChangeVotes repeats a request to change the voters or the leader until it succeeds, and returns the voters.
func (c *Harness) ChangeVotes(change, id string) (voters []string) {
	c.T.Helper()
	c.Eventually(change+" "+id, func() bool {
		a, err := c.Operator("leeds", "leeds").ChangeVotes(c.T.Context(), change, id)
		if err == nil {
			voters = a.Voters
			return true
		}
		c.VoteLater(err, change, id)
		return false
	})
	return voters
}

// VoteLater fails the test unless an error from ChangeVotes is temporary.
func (c *Harness) VoteLater(err error, change, id string) {
	c.T.Helper()
	switch code := fault.Code(err); code {
	case "node_behind", "node_unreachable", "not_transferred":
	case "node_leads":
		_, _ = c.Operator("leeds", "leeds").ChangeVotes(c.T.Context(), node.VoteTransfer, "") // the caller retries
	default:
		if !IsOutage(err) {
			c.T.Fatalf("%s %s: %v (%s)", change, id, err, code)
		}
	}
}

// Remove submits a governance record that removes a node.
func (b *Board) Remove(id string) {
	b.T.Helper()
	delete(b.Registered, id)
	b.Decide(rectype.NodeRemoved, Removal(id))
}

func Removal(id string) jcs.Value {
	return jcs.Make(jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "reason", Value: jcs.Text("left")})
}

// Board acts as the cluster's governors.
type Board struct {
	*Harness
	Outside    []string             // lines about outside parties, which every new policy includes
	prev       string               // leaf hash of the newest governance record
	Registered map[string]jcs.Value // each node's latest registration

	Quorum int // quorum for new policies; 0 for the default
}

func NewBoard(c *Harness) *Board {
	f, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	Must(c.T, err)
	b := &Board{Harness: c, prev: hex.EncodeToString(f.PolicyRecord().Hash[:]), Registered: map[string]jcs.Value{}}
	for _, n := range f.Nodes() {
		b.Registered[n.Get("id").Str] = n
	}
	return b
}

// PolicyText returns the lines of a policy for the registered nodes.
func (b *Board) PolicyText() []string {
	var logs, cosigners []string
	for _, n := range b.Registered {
		logs, cosigners = append(logs, n.Get("log_key").Str), append(cosigners, n.Get("cosigner_key").Str)
	}
	sort.Strings(logs)
	sort.Strings(cosigners)
	lines := strings.Split(strings.TrimSuffix(verify.NewPolicy(logs, cosigners...), "\n"), "\n")
	for i, l := range lines {
		if words := strings.Fields(l); b.Quorum > 0 && words[0] == "group" {
			words[2] = strconv.Itoa(b.Quorum)
			lines[i] = strings.Join(words, " ")
		}
	}
	return append(lines, b.Outside...)
}

// NewKeys creates a node's key files. It returns the registration with the new keys, and the proofs of possession.
func (b *Board) NewKeys(id string, n jcs.Value, path func(holder, use string) string) (jcs.Value, jcs.Value) {
	b.T.Helper()
	var pops []jcs.Value
	own := record.NodeName(b.Origin, id)
	for _, k := range []struct{ field, use, Name string }{
		{"log_key", keyfile.UseLog, b.Origin}, {"cosigner_key", keyfile.UseCosigner, own}, {"tls_key", keyfile.UseTLS, own},
	} {
		key, err := keyfile.NewKey(k.use, k.Name, rand.Reader)
		Must(b.T, err)
		Must(b.T, key.WriteFile(path("node/"+id, k.use), nil))
		public, err := key.Public()
		Must(b.T, err)
		pop, err := cluster.Possess(key, b.Origin)
		Must(b.T, err)
		n = n.With(k.field, jcs.Text(public))
		pops = append(pops, jcs.Text(base64.StdEncoding.EncodeToString(pop)))
	}
	return n, jcs.Array(pops...)
}

// Ballot returns the next governance record, signed by two governors.
func (b *Board) Ballot(typ string, body jcs.Value) []byte {
	b.T.Helper()
	names := b.Cluster.Cluster.Governs.Names[:2]
	sort.Strings(names)
	var signers []certs.Signer
	for _, g := range names {
		s, err := b.Key(g, keyfile.UseGovernor).Signer()
		Must(b.T, err)
		signers = append(signers, s)
	}
	d := b.Draft("VF1AAAA0000000001")
	d.Author, d.Type, d.Subjects = names[0], typ, []string{record.Governance}
	d.Body = body.With("prev", jcs.Text(b.prev))
	return b.Sign(d, signers...)
}

// Cast signs the next governance record with Ballot, and then passes the record to Advance.
func (b *Board) Cast(typ string, body jcs.Value) []byte {
	b.T.Helper()
	note := b.Ballot(typ, body)
	b.Advance(note)
	return note
}

// Advance makes the next record from Ballot refer to the given record as its predecessor.
func (b *Board) Advance(note []byte) {
	b.T.Helper()
	r, err := record.Open(note)
	Must(b.T, err)
	b.prev = hex.EncodeToString(r.Hash[:])
}

// Pass signs and submits a governance record, and waits for its acknowledgement.
func (b *Board) Pass(typ string, body jcs.Value) *client.SubmitAnswer {
	b.T.Helper()
	return b.Ack("leeds", b.Cast(typ, body))
}

// Decide submits a change to the set of nodes together with the matching policy, then calls Follow.
func (b *Board) Decide(typ string, body jcs.Value) {
	b.T.Helper()
	b.Follow(b.Pass(typ, body.With("policy", jcs.Texts(b.PolicyText()))))
}

// Follow waits until every running node has a checkpoint under the new policy.
func (b *Board) Follow(answer *client.SubmitAnswer) {
	b.T.Helper()
	for _, id := range b.IDs() {
		b.Eventually("the new policy at "+id, func() bool {
			n := b.Nodes[id]
			return n.Err() != nil || n.Status().Published >= answer.Size && n.Status().Cosigners == len(b.Registered)
		})
	}
}

// RotateKeys rotates a node's keys through governance. The new keys are in its .next.key files.
func (b *Board) RotateKeys(id string) {
	b.T.Helper()
	n, pops := b.NewKeys(id, b.Registered[id], b.Cluster.Cluster.NextKeyPath)
	b.Registered[id] = n
	b.Decide(rectype.NodeChanged, n.With("pop", pops))
	if b.Nodes[id] == nil {
		return
	}
	for _, use := range []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS} {
		_, err := b.Cluster.Cluster.PromoteKey("node/"+id, use, "former")
		Must(b.T, err)
	}
	b.Mu.Lock()
	clear(b.Clients) // cached clients pin the previous key
	b.Mu.Unlock()
}
