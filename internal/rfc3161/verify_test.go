package rfc3161_test

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/rfc3161/tsatest"
)

var message = []byte("a checkpoint\n")

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTokensOfOpenSSL(t *testing.T) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	for name, options := range map[string]tsatest.Options{
		"ECDSA":                {},
		"ECDSA with SHA-384":   {Digest: "sha384", CertificateID: "sha512"},
		"RSA without RFC 5816": {Key: key, Digest: "sha512", CertificateID: "sha1"},
	} {
		t.Run(name, func(t *testing.T) {
			authority := tsatest.Start(t, options)
			before := time.Now().Truncate(time.Second)
			token := authority.Token(message)
			for _, anchor := range []*x509.Certificate{authority.Root, authority.Signer} {
				got, err := rfc3161.Verify(token, message, anchor)
				must(t, err)
				if got.Time.Before(before) || got.Time.After(time.Now()) || got.Nonce.Int64() != 7 {
					t.Errorf("statement %+v", got)
				}
			}
		})
	}
}

func TestRejectedTokens(t *testing.T) {
	trusted := tsatest.Start(t, tsatest.Options{})
	foreign := tsatest.Start(t, tsatest.Options{}) // its certificates have the same names
	expired := tsatest.Start(t, tsatest.Options{Expires: time.Now().Add(-time.Hour)})
	weak := tsatest.Start(t, tsatest.Options{Digest: "sha1"})
	token := trusted.Token(message)
	stated, err := rfc3161.Verify(token, message, trusted.Root)
	must(t, err)
	const layout = "20060102150405"
	backdated := bytes.Replace(token, []byte(stated.Time.Format(layout)),
		[]byte(stated.Time.Add(-time.Hour).Format(layout)), 1)
	forged := slices.Clone(token)
	forged[len(forged)-1] ^= 1

	for _, c := range []struct {
		name   string
		token  []byte
		anchor *x509.Certificate
		code   string
	}{
		{"foreign authority", foreign.Token(message), trusted.Root, "timestamp_foreign"},
		{"expired certificate", expired.Token(message), expired.Root, "timestamp_foreign"},
		{"other message", trusted.Token([]byte("other")), trusted.Root, "timestamp_bad"},
		{"backdated", backdated, trusted.Root, "timestamp_bad"},
		{"forged signature", forged, trusted.Root, "timestamp_bad"},
		{"SHA-1 signature", weak.Token(message), weak.Root, "timestamp_form"},
		{"truncated", token[:len(token)-1], trusted.Root, "timestamp_form"},
		{"trailing data", append(slices.Clone(token), 0), trusted.Root, "timestamp_form"},
		{"empty", nil, trusted.Root, "timestamp_form"},
	} {
		if _, err := rfc3161.Verify(c.token, message, c.anchor); fault.Code(err) != c.code {
			t.Errorf("%s: %v, want code %s", c.name, err, c.code)
		}
	}
}

// `openssl ts` signs neither with PSS nor under an unsuitable certificate, so these tokens are made with `openssl cms`.
func TestTokensSignedAsCMS(t *testing.T) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	authority := tsatest.Start(t, tsatest.Options{Key: key})
	openssl := func(args ...string) []byte {
		command := exec.CommandContext(t.Context(), "openssl", args...)
		command.Dir = authority.Dir
		output, err := command.Output()
		must(t, err)
		return output
	}
	must(t, os.WriteFile(filepath.Join(authority.Dir, "token"), authority.Token(message), 0o600))
	openssl("cms", "-verify", "-noverify", "-inform", "DER", "-in", "token", "-out", "content")
	sign := func(certificate string, more ...string) []byte {
		return openssl(append([]string{"cms", "-sign", "-cades", "-binary", "-nodetach", "-outform", "DER",
			"-econtent_type", "id-smime-ct-TSTInfo", "-in", "content", "-signer", certificate, "-inkey", "signer.key"},
			more...)...)
	}
	if _, err := rfc3161.Verify(sign("signer.pem", "-keyopt", "rsa_padding_mode:pss", "-keyopt", "rsa_pss_saltlen:32"),
		message, authority.Signer); err != nil {
		t.Errorf("RSA-PSS: %v", err)
	}

	template := &x509.Certificate{NotBefore: authority.Signer.NotBefore, NotAfter: authority.Signer.NotAfter}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	general, err := x509.ParseCertificate(der)
	must(t, err)
	encoded := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	must(t, os.WriteFile(filepath.Join(authority.Dir, "general.pem"), encoded, 0o600))
	if _, err := rfc3161.Verify(sign("general.pem"), message, general); fault.Code(err) != "timestamp_foreign" {
		t.Errorf("a certificate that is not for timestamping: %v", err)
	}
}

// Every certificate has an RSASSA-PSS key, and the token's salt is longer than its hash.
func TestPSSKeys(t *testing.T) {
	authority := tsatest.Start(t, tsatest.Options{})
	openssl := func(args string) []byte {
		command := exec.CommandContext(t.Context(), "openssl", strings.Fields(args)...)
		command.Dir = authority.Dir
		output, err := command.Output()
		must(t, err)
		return output
	}
	const issue = "req -x509 -newkey rsa-pss -noenc -sigopt rsa_pss_saltlen:32 "
	openssl(issue + "-subj /CN=root -keyout ca.key -out ca.pem")
	openssl(issue + "-subj /CN=unit -keyout unit.key -out unit.pem -CA ca.pem -CAkey ca.key -addext extendedKeyUsage=critical,timeStamping")
	must(t, os.WriteFile(filepath.Join(authority.Dir, "token"), authority.Token(message), 0o600))
	openssl("cms -verify -noverify -inform DER -in token -out content")
	token := openssl("cms -sign -cades -binary -nodetach -outform DER -econtent_type id-smime-ct-TSTInfo -in content " +
		"-signer unit.pem -inkey unit.key -keyopt rsa_padding_mode:pss -keyopt rsa_pss_saltlen:64")
	root, err := rfc3161.ParseCertificate(openssl("x509 -in ca.pem -outform DER"))
	must(t, err)
	_, err = rfc3161.Verify(token, message, root)
	must(t, err)
	token[len(token)-1] ^= 1
	if _, err := rfc3161.Verify(token, message, root); fault.Code(err) != "timestamp_bad" {
		t.Errorf("a forged signature: %v", err)
	}
}

func TestAnchorsOfAChain(t *testing.T) {
	for _, ownOnly := range []bool{false, true} {
		authority := tsatest.Start(t, tsatest.Options{OwnCertificateOnly: ownOnly})
		token, want := authority.Token(message), authority.Root
		if ownOnly {
			want = authority.Intermediate
			if _, err := rfc3161.Verify(token, message, authority.Root); !strings.Contains(fmt.Sprint(err), "intermediate") {
				t.Errorf("under the root alone: %v", err)
			}
		}
		valid, err := rfc3161.Anchors(token, message, []*x509.Certificate{authority.Signer, authority.Intermediate, authority.Root})
		if must(t, err); !valid[0].Equal(want) {
			t.Errorf("chose %s, want %s", valid[0].Subject, want.Subject)
		}
	}
}

func TestRefusal(t *testing.T) {
	response, err := tsatest.Start(t, tsatest.Options{}).Reply(t.Context(), []byte("not a request"))
	must(t, err)
	if _, err := rfc3161.TokenOf(response); fault.Code(err) != "outside_refused" {
		t.Errorf("a refusal: %v", err)
	}
	if _, err := rfc3161.TokenOf([]byte("<html>")); fault.Code(err) != "timestamp_form" {
		t.Errorf("a web page: %v", err)
	}
}

// No change to a token may alter the time that it proves.
func FuzzVerify(f *testing.F) {
	token, err := os.ReadFile("testdata/token.der")
	must(f, err)
	der, err := os.ReadFile("testdata/root.der")
	must(f, err)
	root, err := x509.ParseCertificate(der)
	must(f, err)
	original, err := rfc3161.Verify(token, message, root)
	must(f, err)
	f.Add(token)
	f.Fuzz(func(t *testing.T, data []byte) {
		rfc3161.TokenOf(data)
		got, err := rfc3161.Verify(data, message, root)
		if err == nil && !got.Time.Equal(original.Time) || err != nil && fault.Code(err) == "" {
			t.Errorf("%+v, %v", got, err)
		}
	})
}
