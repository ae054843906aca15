package members

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

const outsideURL = "https://outside.example/"

var origin = "milepost.example/test/" + strings.Repeat("0", 40)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func cosigner(name string, seed byte) string {
	return must(certs.NewCosigner(name, bytes.Repeat([]byte{seed}, 32), time.Now)).VKey()
}

func logKey(seed byte) string {
	return must(certs.NewEd25519Signer(origin, bytes.Repeat([]byte{seed}, 32))).VKey()
}

func withNotary(p *verify.Policy, vkey, url string) (*verify.Policy, error) {
	return withWitness(p, vkey, url, witnessing.Settings{Interval: 10 * time.Second})
}

// example returns a policy with one node, and the same policy with a witness and an authority.
func example() (plain, full *verify.Policy, authority stamp.Authority) {
	plain = must(verify.ParsePolicy([]byte(verify.NewPolicy([]string{logKey(1)}, cosigner(origin+"/node/lyon", 1)))))
	anchor := must(x509.ParseCertificate(must(os.ReadFile("../../../../internal/rfc3161/testdata/root.der"))))
	authority = stamp.Authority{Name: "tsa.example", Anchor: anchor, URL: outsideURL, Interval: time.Hour}
	full = must(withNotary(plain, cosigner("notary.example", 2), outsideURL))
	return plain, must(withAuthority(full, authority)), authority
}

func TestOutsideEdits(t *testing.T) {
	plain, full, authority := example()
	if others, parties := governance.SplitOutside(full); others != plain.Text() || others+parties != full.Text() ||
		full.Of() != 1 {
		t.Errorf("split into\n%s\nand\n%s", others, parties)
	}
	authority.Interval = time.Minute
	for _, test := range []struct {
		next    *verify.Policy
		parties int
		last    string
	}{
		{must(withAuthority(full, authority)), 2, "every 1m0s"},
		{must(withRetiredAuthority(full, "tsa.example")), 2, "tsa.example (retired)"},
		{must(withoutAuthority(full, "tsa.example")), 1, "outside witness"},
		{must(withoutWitness(full, "notary.example")), 1, "timestamp authority"},
	} {
		lines := governance.DescribeOutside(test.next)
		if len(lines) != test.parties || !strings.Contains(lines[len(lines)-1], test.last) {
			t.Errorf("got %q, want %d parties, the last with %q", lines, test.parties, test.last)
		}
	}
	first := must(verify.ParsePolicy([]byte(strings.Join(numberedPolicy(full, 2), "\n") + "\n")))
	if got := strings.Join(numberedPolicy(first, 3), "\n") + "\n"; got != "# policy 3 of this log\n"+full.Text() {
		t.Errorf("renumbered:\n%s", got)
	}
}

func TestRejectedOutsideEdits(t *testing.T) {
	_, full, authority := example()
	other := cosigner("other.example", 3)
	crowded := full // gets the maximum of eight witnesses
	for i := range byte(7) {
		crowded = must(withNotary(crowded, cosigner(fmt.Sprint("w", i), 10+i), outsideURL))
	}
	errorOf := func(_ *verify.Policy, err error) error { return err }
	changed := func(change func(*stamp.Authority)) error {
		a := authority
		change(&a)
		return errorOf(withAuthority(full, a))
	}
	for want, err := range map[string]error{
		"not a C2SP verifier key":    errorOf(withNotary(full, "key", outsideURL)),
		"type 0x04 or 0x06":          errorOf(withNotary(full, logKey(2), outsideURL)),
		"name of a node":             errorOf(withNotary(full, cosigner(origin+"/node/x", 3), outsideURL)),
		"witness of this name":       errorOf(withNotary(full, cosigner("notary.example", 3), outsideURL)),
		`"ftp://x.example"`:          errorOf(withNotary(full, other, "ftp://x.example")),
		`\nquorum other.example"`:    errorOf(withNotary(full, other, outsideURL+"\nquorum other.example")),
		"this witness with the same": errorOf(withNotary(full, cosigner("notary.example", 2), outsideURL)),
		"from 1s to 1h":              errorOf(withWitness(full, other, outsideURL, witnessing.Settings{})),
		"credentials":                errorOf(withNotary(full, other, "https://me:secret@x.example")),
		"at most 8":                  errorOf(withNotary(crowded, other, outsideURL)),
		"no outside witness":         errorOf(withoutWitness(full, "lyon")),
		"no timestamp authority":     errorOf(withoutAuthority(full, "other")),
		"same settings":              changed(func(*stamp.Authority) {}),
		"another certificate":        changed(func(a *stamp.Authority) { a.Anchor = &x509.Certificate{Raw: []byte{1}} }),
		"same name or certificate":   changed(func(a *stamp.Authority) { a.Name = "second.example" }),
		"not a valid name":           changed(func(a *stamp.Authority) { a.Name = "two words" }),
		"from 1s to 24h":             changed(func(a *stamp.Authority) { a.Interval = 0 }),
	} {
		if fault.Code(err) != "policy_outside" || !strings.Contains(err.Error(), want) {
			t.Errorf("want policy_outside with %q, got %v", want, err)
		}
	}
}

// An authority whose certificate must be replaced every year still has space after twenty years.
func TestRetiredAuthoritiesDoNotCount(t *testing.T) {
	policy, _, authority := example()
	_, key, _ := ed25519.GenerateKey(nil)
	add := func(year int) (err error) {
		template := &x509.Certificate{SerialNumber: big.NewInt(int64(year))}
		authority.Name = fmt.Sprint("tsa", year)
		authority.Anchor = must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))))
		next, err := withAuthority(policy, authority)
		policy = cmp.Or(next, policy)
		return err
	}
	for year := range 28 {
		if err := add(year); err != nil {
			t.Fatal(err)
		}
		if year < 20 {
			policy = must(withRetiredAuthority(policy, authority.Name))
		}
	}
	all := must(stamp.Authorities(policy.Text()))
	if len(all) != 28 || all[7].URL == "" || all[8].URL != "" {
		t.Errorf("the active authorities are not the first eight: %q", governance.DescribeOutside(policy))
	}
	if err := add(28); fault.Code(err) != "policy_outside" {
		t.Errorf("a ninth active authority: %v", err)
	}
}
