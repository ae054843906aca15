package verify_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// After a recovery, old files verify with the old policy. New files contain both logs' records, verify with the new
// policy and report the recovery.
func TestALogIsRecovered(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before, old, size, origin := w.file(vinA).Bytes(), w.options(), len(w.leaves), w.origin
	recovered(w, survivors)
	accepted(t, before, old)
	after := w.file(vinA).Bytes()
	r := accepted(t, after, w.options())
	says := continues(origin, size, "2026-05-04")
	if !strings.HasSuffix(r.Scope(), "; "+says) {
		t.Errorf("scope: %s", r.Scope())
	}
	if r.Records != 7 || r.Origin != w.origin || r.Governance.Begins() != uint64(size) {
		t.Errorf("%d records of %s, which begins at %d", r.Records, r.Origin, r.Governance.Begins())
	}
	for _, res := range r.Results {
		if res.Verdict.Refused() {
			t.Errorf("log index %d: %s, %s", res.Index, res.Verdict, res.Reason)
		}
	}
	// Neither policy accepts the other log's file.
	if r := refused(t, after, old, "seal_origin", origin[:len(w.name)]); !strings.Contains(fault.Hint(r.Failure), "the file claims that the policy's log has a successor: ask the consortium for the new policy, and compare its fingerprint") {
		t.Errorf("hint: %s", fault.Hint(r.Failure))
	}
	refused(t, before, w.options(), "seal_origin", origin)
	if _, _, err := verify.Follow(old.Policy, after, w.options().Now); err == nil {
		t.Error("the policy of before leads to the one of after")
	}

	// Recover again, with a new founder and two previous governors.
	middle, second := w.origin, len(w.leaves)
	zurich := ed25519Key(t, "zurich.example", "governor")
	recovered(w, succession{nonce: "third", hosts: []string{"insurer3", "maker3"}, govs: []certs.Signer{zurich}, need: 1,
		signers: []certs.Signer{w.govs[0], w.govs[2], zurich}})
	r = accepted(t, w.file(vinA).Bytes(), w.options())
	if !strings.HasSuffix(r.Scope(), "; "+says+"; "+continues(middle, second, "2026-05-04")) {
		t.Errorf("scope: %s", r.Scope())
	}
	if r.Records != 8 || len(r.Governance.Policies) != 3 || len(r.Governance.Removed) != 7 {
		t.Errorf("%d records, %d policies, %d nodes gone", r.Records, len(r.Governance.Policies), len(r.Governance.Removed))
	}
}

// A closed log continues only in its named successor, with no records missing.
func TestClosedLogContinuesInSuccessor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	next := w.clone(t)
	next.succeed(survivors)
	w.byGovernors("log.closed/1", "governance", obj("successor", next.origin))
	w.seal()
	other := w.clone(t)
	origin, size := w.origin, len(w.leaves)
	recovered(w, survivors)
	r := accepted(t, w.file(vinA).Bytes(), w.options())
	if !strings.Contains(r.Scope(), "; the log continues "+origin+", closed at size "+jcsNumber(size)) || len(r.Warnings) != 0 {
		t.Errorf("%s, %q", r.Scope(), r.Warnings)
	}
	recovered(other, succession{nonce: "another", hosts: survivors.hosts})
	refused(t, other.file(vinA).Bytes(), other.options(), "authority < log_closed", "its successor is "+next.origin)
}

// A rejected file cannot cause a warning that the log is closed.
func TestARefusedFileClosesNoLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reading(inspector, vinB, 48_000, w.workshop(inspector))
	w.seal()
	f, index := w.file(vinA), len(w.leaves)-2
	forged := w.clone(t)
	closed := forged.leaves[forged.byGovernors("log.closed/1", "governance", obj("successor", w.name+"/"+strings.Repeat("0", 40)))]
	g := f.History("governance")
	g.Entries = append(g.Entries, verify.FileEntry{Index: uint64(index), Time: w.times[index], Note: closed, Hash: leafHash(closed)})
	if r := refused(t, f.Bytes(), w.options(), "index_present < index_proof", "governance"); len(r.Warnings) != 0 {
		t.Errorf("%q", r.Warnings)
	}
}

func jcsNumber(n int) string { return string(jcs.Number(int64(n)).Bytes()) }

// A verifier rejects these invalid successors even though their nodes signed them.
func TestNobodyCanCheatByRecovering(t *testing.T) {
	t.Parallel()
	strangers := func(w *world) []certs.Signer {
		return []certs.Signer{ed25519Key(w.t, "assoc.example", "second governor"), ed25519Key(w.t, "zurich.example", "second governor")}
	}
	predecessor := func(field string, v jcs.Value) func(jcs.Value) jcs.Value {
		return func(b jcs.Value) jcs.Value { return b.With("predecessor", b.Get("predecessor").With(field, v)) }
	}
	for _, c := range []struct {
		name, code, says string
		do               func(*world)
	}{
		{"strangers found it without a governor of before", "authority < threshold", "2 previous governors", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, govs: strangers(w)})
		}},
		{"one governor of before is one too few", "authority < threshold", "3 signatures, got 2", func(w *world) {
			s := strangers(w)[1:]
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, govs: s, need: 1, signers: append(w.govs[1:2:2], s[0])})
		}},
		{"all governors of before where two are needed", "authority < threshold", "3 signatures, got 4", func(w *world) {
			s := strangers(w)
			g := w.govs
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, govs: s[1:], need: 1, signers: append(g[:3:3], s[1])})
		}},
		{"a stranger signs instead of a previous governor", "authority < not_governor", "zz.example", func(w *world) {
			s := strangers(w)[1:]
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, govs: s, need: 1, signers: append(w.govs[1:2:2], s[0], ed25519Key(w.t, "zz.example", "z"))})
		}},
		{"a founder has not signed", "authority < threshold", "3 signatures, got 2", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, signers: w.govs[:2]})
		}},
		{"the genesis continues a smaller size", "authority < predecessor", "but is at log index", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, change: predecessor("size", jcs.Number(int64(len(w.leaves)-1)))})
		}},
		{"the genesis names no seed node", "authority < predecessor", "the genesis names no seed node", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, change: func(b jcs.Value) jcs.Value {
				b.Obj = slices.DeleteFunc(slices.Clone(b.Obj), func(f jcs.Field) bool { return f.Name == "seed" })
				return b
			}})
		}},
		{"the genesis continues another log", "authority < predecessor", "but the preceding leaves belong to", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, change: predecessor("origin", jcs.Text(successor))})
		}},
		{"it leaves out the newest record of governance", "authority < prev", "the newest record of this history", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, change: func(b jcs.Value) jcs.Value {
				return b.With("prev", jcs.Text(strings.Repeat("0", 64)))
			}})
		}},
		{"a node comes back under its old id", "authority < node_exists", "a node lyon was added before", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: []string{"insurer2", "lyon"}})
		}},
		{"its rules begin at 1 again", "authority < rules_version", "the next version of the rules is 2", func(w *world) {
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, change: func(b jcs.Value) jcs.Value {
				return b.With("rules", b.Get("rules").With("version", jcs.Number(1)))
			}})
		}},
		{"a record of the log before comes after it", "authority < origin", "the record belongs to another log", func(w *world) {
			origin := w.origin
			w.succeed(survivors)
			w.seal()
			now := w.origin
			w.origin = origin
			w.suspend(inspector)
			w.origin = now
			w.seal()
		}},
		{"a second successor of the same log comes after the first", "authority < origin", "the record belongs to another log", func(w *world) {
			second := w.clone(w.t)
			i := second.succeed(succession{nonce: "x", hosts: survivors.hosts})
			recovered(w, survivors)
			w.put(second.leaves[i], "governance")
			w.seal()
		}},
		{"a governor of before takes a new key that was used before", "authority < key_reused", "was registered before", func(w *world) {
			g := w.workshop(maker)
			s := []certs.Signer{g}
			recovered(w, succession{nonce: "x", hosts: survivors.hosts, govs: s, need: 1, signers: append(w.govs[:2:2], g)})
		}},
		{"a successor of nothing that the file shows", "authority < predecessor", "the genesis continues another log, but that log's leaves do not precede it", func(w *world) {
			*w = *emptyWorld(w.t, fullCast)
			w.reading(dealer, vinA, 12, w.workshop(dealer))
			w.seal()
			recovered(w, survivors)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			c.do(w)
			refused(t, w.file(vinA).Bytes(), w.options(), c.code, c.says)
		})
	}
}

// A predecessor's reading can still be reattributed.
func TestPredecessorReadingIsReattributed(t *testing.T) {
	t.Parallel()
	w := newWrongCar(t)
	w.succeed(survivors)
	w.seal()
	w.moves()
	r := accepted(t, w.file(vinB).Bytes(), w.of())
	if got := resultAt(t, r, w.at); got.Verdict != verify.Valid || !strings.Contains(got.Reason, "that "+garage+" may write it as of this record; not checked: "+elsewhere) {
		t.Errorf("%s: %s", got.Verdict, got.Reason)
	}
	// A reading from an unrelated log cannot.
	w = newWrongCar(t)
	w.note = []byte(strings.ReplaceAll(string(w.note), w.origin, successor))
	w.moves()
	refused(t, w.file(vinB).Bytes(), w.of(), "record < field", "belongs to another log, "+successor)
}

// The state machine can restart in the middle of a predecessor's leaves, and checks the root in the successor's
// genesis.
func TestTheAuthorityOfASuccessor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	size := uint64(len(w.leaves))
	root := treeHash(w.leafHashes(len(w.leaves)))
	genesis := w.leaves[w.succeed(survivors)]
	w.seal()
	w.suspend(inspector)
	w.seal()
	a := verify.NewSuccessor(w.origin)
	for i, leaf := range w.leaves {
		if w.subjects[i] == nil {
			continue
		}
		again := verify.NewSuccessor(w.origin)
		for _, s := range a.Subjects() {
			w.must(again.Decode(s, a.Encode(s)))
		}
		for _, a := range []*verify.Authority{a, again} {
			r, err := record.Open(leaf)
			w.must(err)
			at := verify.Place{Index: uint64(i), Time: w.times[i]}
			w.must(a.Check(r, at, certs.VerifyEd25519))
			a.Apply(r, at)
			if a.Arrived() != (uint64(i) >= size) || a.Origin != r.Origin {
				t.Errorf("after log index %d the authority is of %s, arrived: %v", i, a.Origin, a.Arrived())
			}
		}
		for _, s := range a.Subjects() {
			if string(a.Encode(s)) != string(again.Encode(s)) {
				t.Fatalf("after log index %d a restart makes another state of %s", i, s)
			}
		}
	}
	r, err := record.Open(genesis)
	w.must(err)
	w.must(verify.CheckGenesis(r, certs.VerifyEd25519))
	p := verify.PredecessorOf(r)
	w.must(p.CheckRoot(root))
	wants(t, p.CheckRoot([32]byte{1}), "predecessor", "the leaves before the genesis have the root")
	// A log that does not expect a successor rejects one.
	plain := ask(t)
	wants(t, plain.auth.Check(r, verify.Place{Index: size, Time: w.clock}, certs.VerifyEd25519), "origin", "belongs to another log")
}
