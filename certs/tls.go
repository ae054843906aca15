//go:build !js

// This file is excluded from the WebAssembly verifier, which needs no TLS. That saves a third of a megabyte of
// download.

package certs

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"fmt"
	"math/big"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// TLSIdentity is the Ed25519 key that identifies a node or member on the network. Its certificate is generated in
// memory and only carries the public key. Validity dates are ignored, so expiry can never stop a cluster.
type TLSIdentity struct {
	private ed25519.PrivateKey
	pin     string
	cert    tls.Certificate
}

// NewTLSIdentity derives an identity from a 32-byte seed.
func NewTLSIdentity(seed []byte) (*TLSIdentity, error) {
	if len(seed) != SeedSize {
		return nil, fault.New("key_form", "", fmt.Sprintf("a TLS key needs a seed of %d bytes", SeedSize))
	}
	private := ed25519.NewKeyFromSeed(seed)
	envelope := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: ServerName},
		DNSNames:     []string{ServerName},
		NotBefore:    time.Date(1970, 1, 1, 0, 0, 0, 0, time.UTC),
		NotAfter:     time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), // no expiry (RFC 5280 section 4.1.2.5)
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, envelope, envelope, private.Public(), private)
	if err != nil {
		return nil, fmt.Errorf("create TLS certificate: %w", err)
	}
	return &TLSIdentity{
		private: private,
		pin:     formatPin(private.Public().(ed25519.PublicKey)),
		cert:    tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private},
	}, nil
}

// Pin returns the public key in the form used in configuration files and records: the DER SubjectPublicKeyInfo in 88
// lower-case hex digits.
func (t *TLSIdentity) Pin() string { return t.pin }

// String returns the pin, so that a printed identity shows no secret.
func (t *TLSIdentity) String() string { return t.pin }

// GoString returns the pin, so that %#v prints no secret.
func (t *TLSIdentity) GoString() string { return t.pin }

// Possess returns the proof of possession needed to register the key under the given name and log origin.
func (t *TLSIdentity) Possess(origin, name string) []byte {
	return ed25519.Sign(t.private, PossessionText(origin, name, "tls", t.pin))
}

// PinOf returns the pin of the peer's key. It reports false if the peer presented no key or an invalid key.
func PinOf(state tls.ConnectionState) (string, bool) {
	pin, err := presented(state)
	return pin, err == nil && pin != ""
}

// presented returns the pin of the peer's key, or "" if the peer presented no certificate.
func presented(state tls.ConnectionState) (string, error) {
	bad := func(why string) (string, error) {
		return "", fault.New("tls_key", "", "the peer's TLS certificate "+why)
	}
	switch len(state.PeerCertificates) {
	case 0:
		return "", nil
	case 1:
	default:
		// Keys are pinned, so a certificate chain indicates a misconfiguration.
		return bad("comes with a chain; one self-signed certificate is expected")
	}
	public, ok := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
	if !ok {
		return bad("does not hold an Ed25519 key")
	}
	pin := formatPin(public)
	if spki, err := hex.DecodeString(pin); err != nil ||
		!bytes.Equal(spki, state.PeerCertificates[0].RawSubjectPublicKeyInfo) {
		return bad("contains a non-canonical Ed25519 key")
	}
	if err := CheckEd25519Public(public); err != nil {
		return "", err
	}
	return pin, nil
}

// base returns the configuration common to clients and servers. Session tickets are disabled so that every
// connection proves possession of its key, and a revoked key cannot resume an old session.
func base(id *TLSIdentity, alpn []string) *tls.Config {
	c := &tls.Config{
		MinVersion:             tls.VersionTLS13,
		MaxVersion:             tls.VersionTLS13,
		NextProtos:             alpn,
		SessionTicketsDisabled: true,
	}
	if id != nil {
		c.Certificates = []tls.Certificate{id.cert}
	}
	return c
}

// ServerConfig returns a server configuration that offers the given ALPN protocols and authenticates clients by key
// alone. Clients may be anonymous, but any certificate they present must contain an Ed25519 key.
//
// The verify callback runs for every connection. Its pin is empty for an anonymous client, and its alpn is empty if
// the client offered no protocol. An error aborts the handshake, and the client sees "bad certificate". The callback
// may reject the client but must have no other effects, because the client has not yet proved possession of its key.
func ServerConfig(id *TLSIdentity, verify func(pin, alpn string) error, alpn ...string) *tls.Config {
	c := base(id, alpn)
	c.ClientAuth = tls.RequestClientCert
	c.VerifyConnection = func(state tls.ConnectionState) error {
		pin, err := presented(state)
		if err != nil {
			return err
		}
		return verify(pin, state.NegotiatedProtocol)
	}
	return c
}

// ClientConfig returns a configuration for connecting to the server with key wantPin using protocol alpn. The client
// presents id unless it is nil. Any other server key fails the handshake with wrong_server_key.
func ClientConfig(id *TLSIdentity, wantPin string, alpn string) *tls.Config {
	c := base(id, []string{alpn})
	// Skip host name and CA checks: VerifyConnection checks the pinned key on every connection.
	c.InsecureSkipVerify = true
	c.VerifyConnection = func(state tls.ConnectionState) error {
		pin, err := presented(state)
		if err != nil {
			return err
		}
		if pin == "" || pin != wantPin {
			return fault.New("wrong_server_key", "",
				fmt.Sprintf("the server's TLS key is %s, not the expected %s", shown(pin), shown(wantPin))).
				WithHint("another server is at this address, or the node's TLS key was rotated; " +
					"check the key against the cluster's records before trusting it")
		}
		if state.NegotiatedProtocol != alpn {
			return fault.New("tls_protocol", "", fmt.Sprintf("the server does not support protocol %q", alpn))
		}
		return nil
	}
	return c
}

func shown(pin string) string {
	if pin == "" {
		return "missing"
	}
	return pin
}
