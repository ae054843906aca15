package receipt

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/proof"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// golden returns a receipt that a desk issued. Every later version must verify it, so it is never regenerated.
func golden(t testing.TB) ([]byte, verify.Options) {
	t.Helper()
	read := func(name string) []byte {
		data, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	policy, err := verify.ParsePolicy(read("policy.txt"))
	if err != nil {
		t.Fatal(err)
	}
	return read("invoice.milereceipt"), verify.Options{Policy: policy, Now: time.Now()}
}

func TestGoldenReceiptVerifies(t *testing.T) {
	data, opt := golden(t)
	for _, ending := range []string{"\n", "\r\n"} {
		report, err := Verify(bytes.ReplaceAll(data, []byte("\n"), []byte(ending)), opt)
		if err != nil || !strings.Contains(report.Text(), "  total: 240.00 EUR\n") {
			t.Errorf("line ending %q: %+v, %v", ending, report, err)
		}
	}
}

func TestAlteredReceiptIsRejected(t *testing.T) {
	data, opt := golden(t)
	for _, test := range []struct {
		name, code string
		alter      func(*Receipt)
	}{
		{"price", "inclusion", func(r *Receipt) { r.Event = strings.Replace(r.Event, "240.00", "140.00", 1) }},
		{"added fact", "inclusion", func(r *Receipt) { r.Event += "paid: yes\n" }},
		{"event salt", "inclusion", func(r *Receipt) { r.EventSalt[0]++ }},
		{"anchor salt", "inclusion", func(r *Receipt) { r.AnchorSalt[0]++ }},
		{"index", "inclusion", func(r *Receipt) { r.Index ^= 1 }},
		{"size", "inclusion", func(r *Receipt) { r.Size++ }},
		{"path", "inclusion", func(r *Receipt) { r.Path[0][0]++ }},
		{"no path", "inclusion", func(r *Receipt) { r.Path = nil }},
		{"terminal escape", "proof_form", func(r *Receipt) { r.Event += "note: \x1b[2J\n" }},
		{"fact moved into the salt", "proof_form", func(r *Receipt) {
			first, rest, _ := strings.Cut(r.Event, "\n")
			r.EventSalt, r.Event = append(r.EventSalt, first+"\n"...), rest
		}},
		{"event and anchor together", "index_present", func(r *Receipt) {
			root, _ := proof.RootFromInclusionProof(hasher, r.Index, r.Size, LeafHash(r.EventSalt, r.Event), r.Path)
			original := commitment(r.AnchorSalt, r.Size, root)
			r.Event, r.Index, r.Size, r.Path = "total: 1.00 EUR\n", 0, 1, nil
			forged := Batch{LeafHash(r.EventSalt, r.Event)}.Commitment(r.AnchorSalt)
			r.AnchorProof = bytes.ReplaceAll(r.AnchorProof, []byte(original), []byte(forged))
		}},
	} {
		r, err := Parse(data)
		if err != nil {
			t.Fatal(err)
		}
		test.alter(r)
		if _, err := Verify(r.Bytes(), opt); fault.Code(err) != test.code {
			t.Errorf("%s: got %v, want the code %s", test.name, err, test.code)
		}
	}
}

func TestPathsFollowRFC6962(t *testing.T) {
	var batch Batch
	for range 33 {
		batch = append(batch, LeafHash(NewSalt(), "a: b\n"))
		for i, leaf := range batch {
			err := proof.VerifyInclusion(hasher, uint64(i), uint64(len(batch)), leaf, batch.Path(i), batch.root())
			if err != nil {
				t.Fatalf("leaf %d of %d: %v", i, len(batch), err)
			}
		}
	}
}

func TestTextCannotForgeAFact(t *testing.T) {
	if got := EncodeEvent([]Fact{{"total: 1", "x\ntotal: 2\u202e"}}); got != "total  1: x total: 2 \n" {
		t.Errorf("got %q", got)
	}
}

func FuzzVerify(f *testing.F) {
	data, opt := golden(f)
	original, err := Parse(data)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(bytes.TrimSuffix(data, original.AnchorProof)))
	f.Fuzz(func(t *testing.T, start string) {
		report, err := Verify(append([]byte(start), original.AnchorProof...), opt)
		if err == nil && EncodeEvent(report.Facts) != original.Event {
			t.Errorf("verified another event: %v", report.Facts)
		}
	})
}
