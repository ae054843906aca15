package verify_test

import (
	"cmp"
	"errors"
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

var logs = flag.Int("logs", 3, "how many random logs TestEveryHonestFileVerifies_Long writes")

// keeper builds a seeded random log and accepts the same records as a node.
type keeper struct {
	*catalogueLog
	*rand.Rand
	auth   *verify.Authority
	book   *cases.Memory
	kept   []cases.Found // by log index; no record for a seal
	hashes []string
	keys   map[string]certs.Signer
}

func newKeeper(t testing.TB, seed uint64) *keeper {
	k := &keeper{catalogueLog: newCatalogue(t), Rand: rand.New(rand.NewPCG(seed, 0)), book: cases.NewMemory(), keys: map[string]certs.Signer{}}
	k.auth = verify.NewAuthority(k.origin)
	for i := range k.leaves {
		k.must(k.keep(uint64(i)))
	}
	return k
}

// keep validates and applies a leaf.
func (k *keeper) keep(index uint64) error {
	at := verify.Place{Index: index, Time: cmp.Or(k.times[index], k.clock)}
	if k.subjects[index] == nil {
		k.kept, k.hashes = append(k.kept, cases.Found{}), append(k.hashes, "")
		return nil
	}
	r, err := record.Open(k.leaves[index])
	if err == nil {
		err = k.auth.Check(r, at, func(_, _, _ []byte) bool { return true }) // signatures are left to the verifier
	}
	if err != nil {
		return err
	}
	if r.Type == "vehicle.created/1" && slices.ContainsFunc(k.kept, func(f cases.Found) bool { return f.Record != nil && f.Record.Type == r.Type }) {
		return errors.New("created already")
	}
	for _, ref := range r.References() {
		if err := k.auth.CheckReference(r, ref, k.find("", ref.Hash).Record); err != nil {
			return err
		}
	}
	if r.Def.Case != "" {
		f := k.auth.CaseFacts(r, at)
		f.Find = k.find
		if err := cases.Apply(k.book, r, f); err != nil {
			return err
		}
	}
	k.auth.Apply(r, at)
	k.kept, k.hashes = append(k.kept, cases.Found{Record: r, Index: index, Time: at.Time}), append(k.hashes, verify.Hex(r.Hash))
	return nil
}

func (k *keeper) find(_, hash string) cases.Found {
	if i := slices.Index(k.hashes, hash); i >= 0 {
		return k.kept[i]
	}
	return cases.Found{}
}

// offers retains a record only if it is valid.
func (k *keeper) offers(index uint64) bool {
	if k.keep(index) == nil {
		return true
	}
	k.leaves, k.times, k.subjects = k.leaves[:index], k.times[:index], k.subjects[:index]
	return false
}

func one[T any](k *keeper, of ...T) T { return of[k.IntN(len(of))] }

// lacking holds fields that the examples omit.
var lacking = obj("case", strings.Repeat("0", 64), "cover_ref", strings.Repeat("0", 64), "expected", "2026-09-01",
	"lines", []jcs.Value{obj("line", 0, "ok", true)}, "missing", []string{"photo"})

// vary randomises an example's fields and references, preferring the targets of a case.
func (k *keeper) vary(kind record.Kind, v jcs.Value, about []string) jcs.Value {
	switch kind := kind.(type) {
	case record.Object:
		// Each optional field is included with a probability of share/4. A share of 4 retains the example's fields.
		out, share := jcs.Make(), one(k, 1, 2, 4)
		for _, f := range kind {
			of := v.Get(f.Name)
			if of.Kind == 0 && share < 4 {
				of = lacking.Get(f.Name)
			}
			if of.Kind != 0 && (!f.Optional || k.IntN(4) < share) {
				out = out.With(f.Name, k.vary(f.Kind, of, about))
			}
		}
		return out
	case record.List:
		var list []jcs.Value
		for _, e := range v.List {
			list = append(list, k.vary(kind.Of, e, about))
		}
		return jcs.Array(list...)
	case record.Enum:
		return jcs.Text(one(k, kind...))
	case record.Whole:
		if v.Int >= 3000 {
			return jcs.Number(v.Int + int64(k.IntN(3000)))
		}
		return jcs.Number(one(k, v.Int, 1))
	}
	if v.Kind != jcs.String || len(v.Str) != 64 {
		return v
	}
	if len(about) > 0 && k.IntN(3) > 0 {
		return jcs.Text(one(k, about...))
	}
	want, _ := kind.(record.Ref)
	fits := []string{k.reading1}
	for i, f := range k.kept {
		if f.Record != nil && !f.Record.Def.Governed() && (want.Type == "" || want.Type == f.Record.Type) {
			fits = append(fits, k.hashes[i])
		}
	}
	return jcs.Text(one(k, fits...))
}

var (
	authors = []string{dealer, garage, inspector, maker, maker + ":ann", maker + ":bob", maker + ":cho", arbiter + ":ada", arbiter + ":abe"}
	papers  = attached("application", "photo", "defect_report", "specialist_report", "claim", "answer", "decision", "justification", "examination",
		"job_report", "invoice", "receipt", "technical_description")
	histories = map[string]string{"vehicle": "vehicle/" + vinA, "workshop": "workshop/" + vinA, "access": "access/" + vinA, "campaign": "campaign/26V-014"}
)

// writes tries to log a record of the given type by a random author. If s is not nil, the record continues that case
// with the given outcome.
func (k *keeper) writes(typ string, s *cases.Status, outcome string) bool {
	def, who := record.Lookup(typ), one(k, authors...)
	member, actor, _ := strings.Cut(who, ":")
	if !slices.ContainsFunc(def.Writers, func(w string) bool {
		return len(w) > 3 || w == "any" || slices.Contains(k.auth.Members[member].Kinds, w)
	}) {
		return false
	}
	example, err := jcs.Read([]byte(def.Example))
	k.must(err)
	on := []string{"notice/" + member}
	if def.Subjects[0] != "notice" {
		on = nil
		for _, class := range def.Subjects {
			on = append(on, histories[class])
		}
	}
	var body jcs.Value
	if s == nil {
		body = k.vary(def.Body, example, nil)
	} else {
		body = k.vary(def.Body, example, s.Targets).With("case", jcs.Text(s.Case))
		if s.Kind != "campaign" || def.Case == s.Kind { // otherwise the record opens a vehicle's case in the campaign
			body = body.With("prev", jcs.Text(s.Last))
		}
		if def.Case == cases.Any {
			on = []string{s.Subject}
		}
	}
	if outcome = cmp.Or(outcome, example.Get(cases.Names(typ)).Str); outcome != "" {
		body = body.With(cases.Names(typ), jcs.Text(outcome))
	}
	var refs []string
	for i, f := range slices.Backward(k.kept) {
		if f.Record != nil && len(refs) < 20 {
			refs = append(refs, k.hashes[i])
		}
	}
	fields := []jcs.Field{papers, {Name: "refs", Value: jcs.Texts(refs)}}
	if k.keys[who] == nil {
		k.keys[who] = k.workshop(member)
		if actor != "" {
			k.keys[who] = k.actorKey(member, actor)
		}
	}
	if actor != "" {
		fields = append(fields, as(actor)...)
	}
	return k.offers(k.add(envelope{typ, member, on, body, fields}, k.keys[who]))
}

// happens adds one random vehicle or member event.
func (k *keeper) happens() bool {
	name := one(k, dealer, garage, maker, arbiter)
	switch k.IntN(100) {
	case 0:
		return k.offers(k.suspend(name))
	case 1:
		return k.offers(one(k, k.grantRole, k.revokeRole)(name, one(k, "ann", "ada"), one(k, "support", "arbitrator")))
	case 2:
		key := one(k, k.workshop(name), k.actorKey(name, one(k, "ann", "ada")))
		return k.offers(k.byAdmin("key.revoked/1", name, obj("key_id", certs.FormatID(key.ID()), "reason", "compromised", "since", "2026-05-04T08:00:00Z")))
	case 3, 4, 5, 6, 7, 8:
		return k.offers(k.reinstate(name))
	}
	types := slices.DeleteFunc(record.Types(), func(d *record.Type) bool { return d.Governed() || d.Case == "" && k.IntN(3) > 0 })
	typ, outcome, in := one(k, types...).Name, "", (*cases.Status)(nil)
	all := append(verify.CasesAbout(k.book, histories["vehicle"], k.clock), verify.CasesAbout(k.book, histories["campaign"], k.clock)...)
	if len(all) > 0 && k.IntN(4) > 0 {
		s := one(k, all[k.IntN(len(all)):]...) // prefer recent cases
		next := slices.DeleteFunc(cases.Next(&s), func(p cases.Possible) bool { return strings.HasPrefix(p.Type, "case.") && k.IntN(5) > 0 })
		if s.Kind == "campaign" && k.IntN(2) == 0 {
			typ, in = "recall.affects/1", &s
		} else if len(next) > 0 {
			p := one(k, next...)
			typ, outcome, in = p.Type, p.Outcome, &s
		}
	}
	for range 100 { // most random drafts are malformed or unauthorised
		if k.writes(typ, in, outcome) {
			return true
		}
	}
	return false
}

// randomLog builds a log with the given number of additional records.
func randomLog(t testing.TB, seed uint64, records int) *keeper {
	k := newKeeper(t, seed)
	for n := 0; n < records || k.subjects[len(k.leaves)-1] != nil; {
		if n < records && k.happens() {
			n++
		}
		if k.subjects[len(k.leaves)-1] != nil && (n == records || k.IntN(3) == 0) {
			k.seal()
			k.must(k.keep(uint64(len(k.leaves) - 1)))
			k.clock += int64(k.IntN(200)) * 3600_000
		}
	}
	return k
}

// Every file from an honest log verifies, whichever histories it includes and whichever records it withholds.
//
//	go test ./verify -run Honest -logs 100
func TestEveryHonestFileVerifies_Long(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*logs) {
		k := randomLog(t, seed, 60)
		opt := k.options()
		opt.AllowWithheld = true
		for try := range 10 {
			f := one(k, k.court(), k.file(vinA), k.file(vinB), k.fileAt(histories["campaign"], len(k.leaves), k.signers()...))
			var hide []string
			for _, h := range f.Histories {
				for _, e := range h.Entries {
					if _, vin, _ := strings.Cut(h.Subject, "/"); try > 3 && f.Subject == opt.Subject && vin == vinA && k.IntN(4) == 0 {
						hide = append(hide, leafHex(e.Note))
					}
				}
			}
			if hide != nil {
				_, err := f.Withhold(hide...)
				k.must(err)
			}
			of := opt
			of.Subject = f.Subject
			r := verify.Verify(f.Bytes(), of)
			if !r.Verified {
				t.Errorf("log %d, %s with %d withheld: %v", seed, f.Subject, len(hide), r.Failure)
			}
			render.Text(r, render.Miles)
			render.Buyer(buyer.Of(r, buyer.Question{Now: of.Now, VIN: of.Subject}))
		}
	}
}

// An altered file is either rejected or yields the same records and verdicts.
func TestAlteredFilesCannotChangeResults_Long(t *testing.T) {
	t.Parallel()
	k := randomLog(t, 100, 40)
	opt := k.options()
	opt.AllowWithheld = true
	data := k.court().Bytes()
	whole := accepted(t, data, opt)
	for range 100 {
		f, err := verify.ParseFile(data)
		k.must(err)
		h, other := &f.Histories[k.IntN(len(f.Histories))], f.Histories[k.IntN(len(f.Histories))].Entries
		if len(h.Entries) == 0 || len(other) == 0 {
			continue
		}
		i, from := k.IntN(len(h.Entries)), other[k.IntN(len(other))]
		switch e := &h.Entries[i]; k.IntN(7) {
		case 0:
			h.Entries = slices.Delete(h.Entries, i, i+1)
		case 1:
			h.Entries = slices.Insert(h.Entries, i, from)
		case 2:
			e.Index += uint64(k.IntN(5)) - 2
		case 3:
			e.Time += int64(k.IntN(5)) - 2
		case 4:
			e.Note = from.Note
		case 5:
			e.Note = nil
		case 6:
			h.Entries = h.Entries[:i]
		}
		r := verify.Verify(f.Bytes(), opt)
		if r.Verified && !slices.EqualFunc(r.Results, whole.Results, func(a, b verify.Result) bool { return a.Hash == b.Hash && a.Index == b.Index && a.Time == b.Time }) {
			t.Errorf("other records are accepted: %s", r.Scope())
		}
		render.Text(r, render.Miles)
		render.Buyer(buyer.Of(r, buyer.Question{Now: opt.Now, VIN: opt.Subject}))
	}
}
