package rfc3161

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"math/big"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Statement is the verified content of a token.
type Statement struct {
	Time  time.Time // the message existed at this time, by the authority's clock
	Nonce *big.Int  // nonce of the request, or nil
}

// Verify checks that a token covers the SHA-256 hash of a message. The trust anchor is either the authority's own
// certificate or the certificate of a CA above it.
//
// The error codes are timestamp_form, timestamp_bad and timestamp_foreign.
func Verify(data, message []byte, anchor *x509.Certificate) (Statement, error) {
	t, err := parseToken(data)
	if err != nil {
		return Statement{}, err
	}
	hash := sha256.Sum256(message)
	if !t.info.Imprint.Algorithm.Algorithm.Equal(oidSHA256) || !bytes.Equal(t.info.Imprint.Hash, hash[:]) {
		return Statement{}, invalid("the token was issued for other data")
	}
	// Package x509 would replace the zero time with the current time.
	if t.info.Time.Unix() <= 0 {
		return Statement{}, invalid("the token's time is not after 1970")
	}
	signer, err := t.checkSignature()
	if err != nil {
		return Statement{}, err
	}
	if err := t.checkTrust(signer, anchor); err != nil {
		return Statement{}, err
	}
	return Statement{Time: t.info.Time.UTC(), Nonce: t.info.Nonce}, nil
}

// checkTrust validates the signer's certificate as of the token's time, so that a token outlives the certificate.
func (t *token) checkTrust(signer, anchor *x509.Certificate) error {
	// Package x509 accepts a certificate without extended key usages for any purpose, but RFC 3161 does not.
	if !slices.Contains(signer.ExtKeyUsage, x509.ExtKeyUsageTimeStamping) {
		return fault.New("timestamp_foreign", "", "the signer's certificate was not issued for timestamping")
	}
	options := x509.VerifyOptions{
		Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(),
		CurrentTime: t.info.Time, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageTimeStamping},
	}
	options.Roots.AddCert(anchor)
	for _, certificate := range t.certificates {
		options.Intermediates.AddCert(certificate)
	}
	// Omit the cause, which can quote names that the token's author chose.
	if _, err := signer.Verify(options); err != nil {
		return fault.New("timestamp_foreign", "",
			"at the token's time, the signer's certificate was not valid under the trusted certificate")
	}
	return nil
}

func invalid(why string) error { return fault.New("timestamp_bad", "", why) }
