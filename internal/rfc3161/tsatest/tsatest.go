// Package tsatest runs `openssl ts` as a timestamp authority for tests. Tests that use it are skipped without OpenSSL.
package tsatest

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/rfc3161"
)

// Options selects a variant of the authority. The zero value gives ECDSA and SHA-256.
type Options struct {
	Key                crypto.Signer
	Digest             string    // hash function of the signature, by its OpenSSL name
	CertificateID      string    // hash function that identifies the signer's certificate
	OwnCertificateOnly bool      // tokens omit the intermediate CA
	Status             int       // HTTP status of a successful response; 0 means 200
	Padding            int       // bytes that are added to the signer's certificate, to enlarge the tokens
	Expires            time.Time // end of the validity of the signer's certificate
}

// Authority is a timestamp authority whose certificate was issued by its own intermediate CA and root CA.
type Authority struct {
	URL                        string
	Root, Intermediate, Signer *x509.Certificate
	Dir                        string // holds root.pem, chain.pem, signer.pem and signer.key

	t      testing.TB
	status int
	mu     sync.Mutex // serialises calls to OpenSSL, which stores a serial number in Dir
}

const configuration = `[tsa]
default_tsa = test
[test]
serial = serial
signer_cert = signer.pem
signer_key = signer.key
default_policy = 1.2.3.4
digests = sha256
accuracy = secs:1, millisecs:500
clock_precision_digits = 3
ordering = yes
tsa_name = yes
signer_digest = %s
ess_cert_id_alg = %s
%s
`

// Start creates an authority and serves it on loopback until the test ends.
func Start(t testing.TB, options Options) *Authority {
	t.Helper()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	a := &Authority{t: t, Dir: t.TempDir(), status: cmp.Or(options.Status, http.StatusOK)}
	if options.Key == nil {
		options.Key = a.newKey()
	}
	if options.Digest == "" {
		options.Digest = "sha256"
	}
	if options.CertificateID == "" {
		options.CertificateID = "sha256"
	}
	a.createCertificates(options)
	chain := "certs = chain.pem"
	if options.OwnCertificateOnly {
		chain = ""
	}
	a.write("tsa.cnf", fmt.Appendf(nil, configuration, options.Digest, options.CertificateID, chain))
	a.write("serial", []byte("01\n"))
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	a.URL = server.URL
	return a
}

func (a *Authority) createCertificates(options Options) {
	rootKey, chainKey := a.newKey(), a.newKey()
	ca := x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	a.Root = a.issue("root", ca, rootKey, nil, rootKey)
	a.Intermediate = a.issue("chain", ca, chainKey, a.Root, rootKey)

	// RFC 3161 requires a critical extended key usage, which package x509 does not write.
	timestamping, err := asn1.Marshal([]asn1.ObjectIdentifier{{1, 3, 6, 1, 5, 5, 7, 3, 8}})
	a.must(err)
	usage := pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 37}, Critical: true, Value: timestamping}
	signer := x509.Certificate{ExtraExtensions: []pkix.Extension{usage}, NotAfter: options.Expires}
	if options.Padding > 0 {
		padding := pkix.Extension{Id: asn1.ObjectIdentifier{2, 999, 1}, Value: make([]byte, options.Padding)}
		signer.ExtraExtensions = append(signer.ExtraExtensions, padding)
	}
	a.Signer = a.issue("signer", signer, options.Key, a.Intermediate, chainKey)

	key, err := x509.MarshalPKCS8PrivateKey(options.Key)
	a.must(err)
	a.write("signer.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

// issue creates a certificate and writes it to NAME.pem. The parent is nil for a self-signed certificate.
func (a *Authority) issue(name string, template x509.Certificate, key crypto.Signer, parent *x509.Certificate,
	parentKey crypto.Signer) *x509.Certificate {
	template.Subject = pkix.Name{CommonName: "Example timestamping " + name}
	template.NotBefore = time.Now().AddDate(-1, 0, 0)
	if template.NotAfter.IsZero() {
		template.NotAfter = time.Now().AddDate(1, 0, 0)
	}
	if parent == nil {
		parent = &template
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, parent, key.Public(), parentKey)
	a.must(err)
	a.write(name+".pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	certificate, err := x509.ParseCertificate(der)
	a.must(err)
	return certificate
}

// ServeHTTP implements the HTTP transport of RFC 3161.
func (a *Authority) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request, err := io.ReadAll(r.Body)
	if err != nil || r.Header.Get("Content-Type") != rfc3161.RequestType {
		http.Error(w, "not a timestamp request", http.StatusBadRequest)
		return
	}
	response, err := a.Reply(r.Context(), request)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/timestamp-reply")
	w.WriteHeader(a.status)
	w.Write(response)
}

// Reply returns OpenSSL's response to a request.
func (a *Authority) Reply(ctx context.Context, request []byte) ([]byte, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := os.WriteFile(filepath.Join(a.Dir, "request"), request, 0o600); err != nil {
		return nil, err
	}
	command := exec.CommandContext(ctx, "openssl", "ts", "-reply", "-config", "tsa.cnf", "-queryfile", "request")
	command.Dir = a.Dir
	return command.Output()
}

// Token returns a token for a message.
func (a *Authority) Token(message []byte) []byte {
	a.t.Helper()
	request, err := rfc3161.Request(message, big.NewInt(7))
	a.must(err)
	response, err := a.Reply(a.t.Context(), request)
	a.must(err)
	token, err := rfc3161.TokenOf(response)
	a.must(err)
	return token
}

func (a *Authority) newKey() crypto.Signer {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	a.must(err)
	return key
}

func (a *Authority) write(name string, data []byte) {
	a.must(os.WriteFile(filepath.Join(a.Dir, name), data, 0o600))
}

func (a *Authority) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}
