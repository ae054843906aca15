package rfc3161

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"errors"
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
	if _, err := signer.Verify(options); err != nil {
		return fault.New("timestamp_foreign", "", t.distrust(signer, anchor, err))
	}
	return nil
}

// distrust explains why a chain was rejected. It does not quote the error, which can contain names that the token's
// author chose.
func (t *token) distrust(signer, anchor *x509.Certificate, err error) string {
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return "at the token's time, a certificate of the chain had expired or was not yet valid"
	} else if ok {
		return "a certificate of the chain does not permit this use"
	}
	for range maxCertificates {
		if bytes.Equal(signer.RawIssuer, anchor.RawSubject) {
			return "a signature in the chain is not by the trusted certificate's key, or uses an unsupported algorithm"
		}
		if signer = issuerOf(signer, t.certificates); signer == nil {
			break
		}
	}
	return "the token's certificates do not lead to the trusted certificate: " +
		"the token omits an intermediate CA, or was issued under another CA"
}

func invalid(why string) error { return fault.New("timestamp_bad", "", why) }
