package verify_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// grown is a log that starts with four nodes and then adds a fifth and a sixth. Each addition publishes a new
// policy. The log ends with a reading.
type grown struct {
	*world
	policies [3]string
	records  [3]uint64 // log indices of the records that published the policies
	sizes    [3]int    // size of the first tree that includes each of those records
	bridges  [][]byte  // bridges to the second and third policies
}

func grow(t testing.TB) *grown {
	g := &grown{world: newWorld(t)}
	g.policies[0], g.sizes[0] = g.policy, 5
	for i, id := range []string{"fifth", "sixth"} {
		before := g.signers()
		h := g.newHost(id)
		policy := g.policyOf(append(g.hosts, h))
		g.records[i+1] = g.addHost(h, policy)
		g.seal()
		g.hosts = append(g.hosts, h)
		g.policies[i+1], g.sizes[i+1] = policy, len(g.leaves)
		// Both the previous and the new quorum sign.
		g.bridges = append(g.bridges, g.receipt(g.records[i+1], len(g.leaves), append(before, h.cosigner)...))
	}
	g.reading(dealer, vinA, 32000, g.spare(dealer))
	g.seal()
	return g
}

// newest returns a genuine file whose checkpoint satisfies the newest policy but not the first.
func (g *grown) newest() *verify.File {
	h := g.hosts
	f := g.fileAt("vehicle/"+vinA, len(g.leaves), h[5].log, h[5].cosigner, h[4].cosigner, h[3].cosigner, h[2].cosigner)
	f.Bridges = g.bridges
	return f
}

// holding returns the options of a verifier with the ith policy.
func (g *grown) holding(i int) verify.Options {
	opt := g.options()
	opt.Policy = parsed(g.t, g.policies[i])
	return opt
}

func parsed(t testing.TB, text string) *verify.Policy {
	p, err := verify.ParsePolicy([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAnOldPolicyLeadsToTheNewest(t *testing.T) {
	t.Parallel()
	g := grow(t)
	f := g.newest()
	for i, steps := range []int{2, 1, 0} {
		r := accepted(t, f.Bytes(), g.holding(i))
		if len(r.PolicySteps) != steps || r.Later || r.Size != uint64(len(g.leaves)) || r.Head.Of != 6 || r.Tolerates != 1 {
			t.Errorf("holding policy %d: steps %q, %+v", i, r.PolicySteps, r.Head)
		}
	}
	f.Bridges = nil
	refused(t, f.Bytes(), g.holding(0), "log_key_missing", "no log key of the policy signed")
	accepted(t, f.Bytes(), g.holding(2))
}

func TestInvalidBridges(t *testing.T) {
	t.Parallel()
	g := grow(t)
	n := len(g.leaves)
	all := append(g.signers(), g.hosts[4].log)
	for _, c := range []struct {
		name    string
		bridges [][]byte
		code    string
		says    string
	}{
		{"one missing", g.bridges[:1], "log_key_missing", "no log key of the policy signed"},
		{"out of order", [][]byte{g.bridges[1], g.bridges[0]}, "proof_form", "bridges[1]: not a proof file: bridges must be sorted"},
		{"one twice", [][]byte{g.bridges[0], g.bridges[0]}, "proof_form", "bridges[1]: not a proof file: bridges must be sorted"},
		{"too few signatures", [][]byte{g.receipt(g.records[1], g.sizes[1], g.signers()[:3]...), g.bridges[1]},
			"bridge < quorum_missing", "bridges[0]: the bridge's checkpoint does not satisfy the preceding policy"},
		{"no signature of the policy before", [][]byte{g.bridges[0], g.receipt(g.records[2], n, g.hosts[5].log, g.hosts[5].cosigner, g.hosts[4].cosigner, g.hosts[3].cosigner, g.hosts[2].cosigner)},
			"bridge < log_key_missing", "bridges[1]: the bridge's checkpoint does not satisfy the preceding policy"},
		{"a cosignature spoiled", [][]byte{flipped(g.world, g.bridges[0]), g.bridges[1]}, "bridge < cosigner_bad", "bridges[0]"},
		{"to a record that is no policy", [][]byte{g.receipt(g.places["visit"], n, all...)}, "bridge", "the bridge does not lead to a policy record in this file"},
		{"to a record that the file does not have", [][]byte{g.receipt(g.places["other car"], n, all...)}, "bridge", "the bridge does not lead to a policy record in this file"},
		{"to a place where the record is not", [][]byte{tlogProof(g.records[1], auditPath(1, g.leafHashes(n)), g.note(g.headText(n), all...))},
			"bridge < inclusion", "the bridge does not include the policy record"},
		{"after the seal's own", [][]byte{g.receipt(uint64(n-1), n, all...), g.receipt(uint64(n-1), n, all...)}, "proof_form", "bridges must be sorted by ascending leaf index, and the seal's bridge must come last"},
		{"that is no proof", [][]byte{[]byte("bridge\n")}, "proof_form", "bridges[0]: not a tlog-proof"},
		{"of a checkpoint of another log", [][]byte{tlogProof(g.records[1], nil, g.note(strings.Replace(g.headText(n), "/demo/", "/deno/", 1), all...))},
			"bridge < checkpoint_origin", "bridges[0]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := *g.newest()
			f.Bridges = c.bridges
			refused(t, f.Bytes(), g.holding(0), c.code, c.says)
		})
	}
}

// A bridge to a malformed policy is rejected.
func TestBridgeToMalformedPolicy(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ policy, code, says string }{
		{"log nobody\nquorum none\n", "bridge < policy_form < key_form", "the record's policy is malformed"},
		{emptyWorld(t, cast{"milepost.example/other", fullCast.governors, 2, fullCast.hosts}).policy, "bridge", "the new policy belongs to another log: milepost.example/other/"},
	} {
		w := newWorld(t)
		i := w.addHost(w.newHost("fifth"), c.policy)
		w.seal()
		f := w.file(vinA)
		f.Bridges = [][]byte{w.receipt(i, len(w.leaves), w.signers()...)}
		refused(t, f.Bytes(), w.options(), c.code, c.says)
	}
}

func flipped(w *world, b []byte) []byte { return flip(w, b, w.hosts[1].cosigner) }

// A thief with former node keys cannot lead a verifier back to an old policy.
func TestBridgesLeadForwardOnly(t *testing.T) {
	t.Parallel()
	g := grow(t)
	n := len(g.leaves)
	today := g.receipt(g.records[1], n, g.signers()[0], g.hosts[5].cosigner, g.hosts[4].cosigner, g.hosts[3].cosigner, g.hosts[2].cosigner)
	former := append(g.signers()[:4:4], g.hosts[4].cosigner) // a quorum of five nodes, but not of six

	// Append forged records to the real log, and sign them only with the former quorum.
	forged := g.clone(t)
	forged.reading(dealer, vinA, 5, g.spare(dealer))
	forged.seal()
	f := forged.fileAt("vehicle/"+vinA, len(forged.leaves), former[:4]...)
	f.Bridges = [][]byte{today}
	refused(t, f.Bytes(), g.holding(2), "quorum_missing", "3 of 6 cosigners signed")

	// A fork from before the newest policy, with the former quorum's signatures.
	fork := newWorld(t)
	fork.addHost(fork.newHost("fifth"), g.policies[1])
	fork.seal()
	fork.reading(dealer, vinA, 5, fork.spare(dealer))
	fork.seal()
	f = fork.fileAt("vehicle/"+vinA, len(fork.leaves), former[:4]...)
	f.Bridges = [][]byte{today}
	refused(t, f.Bytes(), g.holding(2), "quorum_missing", "3 of 6 cosigners signed")

	// If the policy records are swapped, the bridge leads to the old policy, but the chain of governance records is
	// broken.
	forged = g.clone(t)
	for place, i := range map[int]uint64{5: g.records[2], int(g.records[2]): 5} {
		forged.leaves[place], forged.subjects[place] = g.leaves[i], g.subjects[i]
	}
	forged.reading(dealer, vinA, 5, g.spare(dealer))
	forged.seal()
	f = forged.fileAt("vehicle/"+vinA, len(forged.leaves), former...)
	f.Bridges = [][]byte{today}
	refused(t, f.Bytes(), g.holding(2), "authority < prev", "governance, log index 5")
}

// A hand-written policy has no position in the log.
func TestHandWrittenPolicy(t *testing.T) {
	t.Parallel()
	g := grow(t)
	opt := g.holding(0)
	opt.Policy = parsed(t, "# mine\n"+g.policies[0])
	refused(t, g.newest().Bytes(), opt, "log_key_missing", "no log key")
	opt.Policy = parsed(t, "# mine\n"+g.policies[2])
	accepted(t, g.newest().Bytes(), opt)
}

// A verifier with a newer policy checks an old file.
func TestAnOldFileUnderANewPolicy(t *testing.T) {
	t.Parallel()
	g := grow(t)
	old := func() *verify.File { return g.fileAt("vehicle/"+vinA, 18, g.signers()[:4]...) }
	f := old()
	accepted(t, f.Bytes(), g.holding(0))
	refused(t, f.Bytes(), g.holding(2), "quorum_missing", "3 of 6 cosigners signed")

	h := g.hosts
	today := []certs.Signer{h[5].log, h[5].cosigner, h[4].cosigner, h[3].cosigner, h[2].cosigner}
	later := g.receipt(17, len(g.leaves), today...)
	f.Bridges = [][]byte{later}
	r := accepted(t, f.Bytes(), g.holding(2))
	// The later checkpoint proves that the file belongs to this log. It does not change the time up to which the
	// file is complete.
	if !r.Later || r.Size != 18 || r.AsOf != start.Add(4*time.Hour).Unix() || r.Head.Size != uint64(len(g.leaves)) {
		t.Errorf("%+v", r)
	}
	if want := "tree size 18, cosigned by 4 of 6 nodes (tolerates 1 liar), complete as of 2026-05-04T12:00:00Z"; !strings.Contains(r.Scope(), want) {
		t.Error(r.Scope())
	}
	if at := render.JSON(r, render.AsEntered).AsOf; at != "2026-05-04T12:00:00Z" {
		t.Errorf("the JSON report states that it is complete as of %s", at)
	}
	opt := g.holding(2)
	opt.MaxAge = time.Hour
	refused(t, f.Bytes(), opt, "too_old", "complete as of 2026-05-04T12:00:00Z only")
	// A verifier with the old policy ignores the bridge.
	if r := accepted(t, f.Bytes(), g.holding(0)); r.Later {
		t.Errorf("%+v", r)
	}

	f = old()
	f.Bridges = [][]byte{g.receipt(17, len(g.leaves), today[:4]...)}
	refused(t, f.Bytes(), g.holding(2), "bridge < quorum_missing", "neither the bridge's checkpoint nor the file's")
	f.Bridges = [][]byte{flip(g.world, later, h[5].cosigner)}
	refused(t, f.Bytes(), g.holding(2), "bridge < cosigner_bad", "neither the bridge's checkpoint nor the file's")
	f.Bridges = [][]byte{tlogProof(17, auditPath(16, g.leafHashes(len(g.leaves))), g.note(g.headText(len(g.leaves)), today...))}
	refused(t, f.Bytes(), g.holding(2), "inclusion < inclusion", "bridges[0]: the seal is not in the tree")
	// A later checkpoint can supply missing signatures, but cannot excuse invalid signatures.
	f.Bridges = [][]byte{later}
	f.TLogProof = flip(g.world, f.TLogProof, h[1].cosigner)
	refused(t, f.Bytes(), g.holding(2), "cosigner_bad", "/node/lyon")
	// The file's own tree must still end with the seal.
	f = old()
	f.TLogProof = g.receipt(17, g.sizes[1], g.signers()[:4]...)
	f.Bridges = [][]byte{later}
	refused(t, f.Bytes(), g.holding(2), "seal_last", "the seal is leaf 17 of a tree of 20")
}

// A repeated policy text is rejected, because its position would be ambiguous.
func TestNoPolicyTwice(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	five, six := w.newHost("fifth"), w.newHost("sixth")
	both := w.policyOf(append(slices.Clone(w.hosts), five, six))
	w.addHost(five, both)
	w.seal()
	accepted(t, w.file(vinA).Bytes(), w.options())
	again := w.clone(t)
	again.addHost(six, both)
	again.seal()
	refused(t, again.file(vinA).Bytes(), w.options(), "authority < policy_again", "this exact policy was in force before")
	w.addHost(six, "# version 3\n"+both)
	w.seal()
	accepted(t, w.file(vinA).Bytes(), w.options())
}

func TestTooManyBridges(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	f := w.file(vinA)
	f.Bridges = slices.Repeat([][]byte{bytes.Repeat([]byte("x"), 10)}, verify.MaxBridges+1)
	refused(t, f.Bytes(), w.options(), "proof_form", "at most 256 are allowed")
}
