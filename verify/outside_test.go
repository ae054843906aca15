package verify_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rfc3161/tsatest"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render/page"
)

// addWitness lists an outside witness in the verifier's policy.
func (w *world) addWitness() certs.Signer {
	witness, err := certs.NewCosigner("notary.example", seed("notary"), func() time.Time { return time.UnixMilli(w.clock) })
	w.must(err)
	w.policy += "witness notary " + witness.VKey() + "\n"
	return witness
}

// addAuthority lists a timestamp authority in the verifier's policy.
func (w *world) addAuthority() *tsatest.Authority {
	authority := tsatest.Start(w.t, tsatest.Options{})
	w.policy += stamp.Authority{Name: "tsa.example", Anchor: authority.Root}.String() + "\n"
	return authority
}

// timestampLine dates leaves with a token over the tree of size n.
func (w *world) timestampLine(authority *tsatest.Authority, n int, leaves ...uint64) *stamp.Line {
	line := &stamp.Line{
		Authority: "tsa.example", Size: uint64(n), Root: treeHash(w.leafHashes(n)),
		Token: authority.Token([]byte(w.headText(n))),
	}
	for _, index := range leaves {
		line.Leaves = append(line.Leaves, stamp.Leaf{Index: index, Hashes: auditPath(int(index), w.leafHashes(n))})
	}
	return line
}

func withLines(f *verify.File, lines ...*stamp.Line) []byte {
	changed := *f
	for _, line := range lines {
		changed.TLogProof = append(slices.Clone(changed.TLogProof), line.Sig().Line()...)
	}
	return changed.Bytes()
}

func wantWarning(t *testing.T, r *verify.Report, words string) {
	t.Helper()
	if !strings.Contains(strings.Join(r.Warnings, "\n"), words) {
		t.Errorf("no warning with %q: %q", words, r.Warnings)
	}
}

// evidenceReport returns the HTML report with its white space collapsed.
func evidenceReport(t *testing.T, file []byte, opt verify.Options) string {
	t.Helper()
	in := page.Input{File: file, Policy: opt.Policy, Now: opt.Now, RequireTimestamps: opt.RequireTimestamps}
	in.Verify(opt.Subject)
	html, err := page.HTML(in)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(html)), " ")
}

func TestOutsideWitnesses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	witness := w.addWitness()
	optional, required := w.options(), w.options()
	required.RequireWitnesses = 1
	size, all := len(w.leaves), append(w.signers(), witness)
	plain := w.file(vinA)

	if r := accepted(t, plain.Bytes(), optional); len(r.Outside.Witnesses) != 1 || r.Outside.Witnessed() != 0 {
		t.Errorf("without the cosignature: %+v", r.Outside)
	}
	if r := refused(t, plain.Bytes(), required, "witness_missing", "0 cosigned"); !r.Genuine {
		t.Error("a missing witness made the file look forged")
	}
	accepted(t, w.fileAt("vehicle/"+vinA, size, all...).Bytes(), required)

	// A fork has the same history until just before the file's seal.
	fork := w.clone(t)
	fork.leaves[size-1] = []byte("another seal")
	w.reading(dealer, vinB, 90_000, w.workshop(dealer))
	w.seal()
	seal, later := uint64(size-1), len(w.leaves)
	bridged := func(bridge []byte) []byte {
		f := *plain
		f.Bridges = [][]byte{bridge}
		return f.Bytes()
	}
	if r := accepted(t, bridged(w.receipt(seal, later, all...)), required); r.Later || r.Size != uint64(size) {
		t.Errorf("the witness's bridge changed the scope: %s", r.Scope())
	}

	forged, err := witness.Sign([]byte(w.headText(size)))
	w.must(err)
	otherLog := w.note(checkpointText("other.example/log", later, treeHash(w.leafHashes(later))), witness)
	for name, bridge := range map[string][]byte{
		"a fork":            fork.receipt(seal, size, all...),
		"another signature": append(w.receipt(seal, later, w.signers()...), forged.Line()...),
		"another log":       tlogProof(seal, auditPath(int(seal), w.leafHashes(later)), otherLog),
	} {
		t.Run(name, func(t *testing.T) {
			wantWarning(t, accepted(t, bridged(bridge), optional), "later checkpoint are ignored")
			refused(t, bridged(bridge), required, "witness_missing", "0 cosigned")
		})
	}
}

// The report attributes a recomputed tree only to nodes, even if the verifier's own quorum includes a witness.
func TestWitnessIsNotReportedAsNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	file := w.fileAt("vehicle/"+vinA, len(w.leaves), append(w.signers(), w.addWitness())...).Bytes()
	inQuorum := strings.Replace(w.policy, "quorum nodes\n", "", 1) + "group both all nodes notary\nquorum both\n"
	for _, w.policy = range []string{w.policy, inQuorum} {
		if scope := accepted(t, file, w.options()).Scope(); !strings.Contains(scope, "cosigned by 4 of 4 nodes") {
			t.Errorf("scope: %s", scope)
		}
		_, rest, _ := strings.Cut(evidenceReport(t, file, w.options()), `<h2 id="cosigners">`)
		nodes, witnesses, _ := strings.Cut(rest, `<h2 id="outside">`)
		if strings.Contains(nodes, "notary") || !strings.Contains(nodes, "4 of 4 nodes, each of which computed it") {
			t.Errorf("section on nodes: %s", nodes)
		}
		if !strings.Contains(witnesses, "notary") || !strings.Contains(witnesses, "does not recompute the tree") {
			t.Errorf("section on witnesses: %.900s", witnesses)
		}
	}
}

func TestTimestamps(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	trusted, foreign := w.addAuthority(), tsatest.Start(t, tsatest.Options{})
	optional, required := w.options(), w.options()
	required.RequireTimestamps = true
	f, size := w.file(vinA), len(w.leaves)
	var indices []uint64
	for _, e := range f.History(f.Subject).Entries {
		indices = append(indices, e.Index)
	}
	first := w.timestampLine(trusted, int(indices[0])+1, indices[0])
	rest := w.timestampLine(trusted, size, indices[1:]...)

	refused(t, f.Bytes(), required, "timestamp_missing", "only 0 of")
	refused(t, withLines(f, first), required, "timestamp_missing", "only 1 of")
	r := accepted(t, withLines(f, first, rest), required)
	if got := r.Outside.Timestamps[indices[0]]; got.Authority != "tsa.example" || got.Time.IsZero() || r.Outside.Seal != nil {
		t.Errorf("%+v", r.Outside)
	}
	html := evidenceReport(t, withLines(f, first, rest), required)
	if strings.Count(html, "according to tsa.example") != len(indices) || !strings.Contains(html, "--require-timestamps") {
		t.Error("the report lacks a record's timestamp, or the flag that repeats the check")
	}
	if html := evidenceReport(t, f.Bytes(), optional); !strings.Contains(html, "Records with a timestamp: 0 of") {
		t.Error("the report does not mention the missing timestamps")
	}

	// The seal's timestamp dates every record, but does not replace an earlier timestamp.
	sealed := accepted(t, withLines(f, w.timestampLine(trusted, size, uint64(size-1)), first), required).Outside
	if sealed.Seal == nil || len(sealed.Timestamps) != len(indices) ||
		sealed.Timestamps[indices[0]] != r.Outside.Timestamps[indices[0]] {
		t.Errorf("%+v", sealed)
	}

	// All nodes collude to pass off a new record as one that was timestamped.
	genuine := w.clone(t)
	genuine.leaves[indices[0]] = []byte("the record that the log had at the time")
	changed := func(change func(*stamp.Line)) *stamp.Line {
		line := *first
		change(&line)
		return &line
	}
	for name, c := range map[string]struct {
		line *stamp.Line
		code string
	}{
		"foreign authority":  {w.timestampLine(foreign, size, indices[0]), "timestamp_foreign"},
		"unlisted authority": {changed(func(l *stamp.Line) { l.Authority = "other.example" }), "timestamp_foreign"},
		"other checkpoint":   {changed(func(l *stamp.Line) { l.Token = rest.Token }), "timestamp_bad"},
		"replaced record":    {genuine.timestampLine(trusted, size, indices[0]), "timestamp_bad"},
		"unrelated leaf":     {w.timestampLine(trusted, size, 0), "timestamp_bad"},
		"no token":           {changed(func(l *stamp.Line) { l.Token = nil }), "timestamp_form"},
	} {
		t.Run(name, func(t *testing.T) {
			file := withLines(f, c.line, rest)
			wantWarning(t, accepted(t, file, optional), c.code)
			refused(t, file, required, "timestamp_missing", "have a valid timestamp")
		})
	}

	// An empty history has no records to date, so it needs the seal's timestamp.
	required.Subject = "vehicle/" + vinAbsent
	refused(t, w.file(vinAbsent).Bytes(), required, "timestamp_missing", "the history is empty")
	accepted(t, withLines(w.file(vinAbsent), w.timestampLine(trusted, size, uint64(size-1))), required)
}

func TestTimestampExposesFastLogClock(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	authority := w.addAuthority()
	w.clock = max(w.clock, time.Now().Add(24*time.Hour).UnixMilli())
	index := w.reading(inspector, vinA, 900_000, w.workshop(inspector))
	w.seal()
	file := withLines(w.file(vinA), w.timestampLine(authority, len(w.leaves), index))
	wantWarning(t, accepted(t, file, w.options()), "later than its timestamp")
}
