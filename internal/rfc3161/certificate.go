package rfc3161

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"slices"
)

// ParseCertificate is like x509.ParseCertificate, but also reads a key that is restricted to RSASSA-PSS (RFC 4055).
func ParseCertificate(der []byte) (*x509.Certificate, error) {
	certificate, err := x509.ParseCertificate(der)
	if err != nil || certificate.PublicKey != nil {
		return certificate, err
	}
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Key       asn1.BitString
	}
	if unmarshal(certificate.RawSubjectPublicKeyInfo, &info) == nil && info.Algorithm.Algorithm.Equal(oidPSS) {
		if key, err := x509.ParsePKCS1PublicKey(info.Key.RightAlign()); err == nil {
			certificate.PublicKey, certificate.PublicKeyAlgorithm = key, x509.RSA
		}
	}
	return certificate, nil
}

// Anchors returns the candidates under which a token verifies, with the highest in the chain first. If there is none,
// it returns the error for the last candidate.
func Anchors(token, message []byte, candidates []*x509.Certificate) (valid []*x509.Certificate, err error) {
	for _, candidate := range candidates {
		if _, err = Verify(token, message, candidate); err == nil {
			valid = append(valid, candidate)
		}
	}
	if len(valid) == 0 {
		return nil, err
	}
	if top := slices.IndexFunc(valid, func(c *x509.Certificate) bool { return issuerOf(c, valid) == nil }); top > 0 {
		valid[0], valid[top] = valid[top], valid[0]
	}
	return valid, nil
}

// issuerOf returns another certificate that has the name of a certificate's issuer, or nil. It checks no signature.
func issuerOf(certificate *x509.Certificate, among []*x509.Certificate) *x509.Certificate {
	for _, other := range among {
		if !other.Equal(certificate) && bytes.Equal(other.RawSubject, certificate.RawIssuer) {
			return other
		}
	}
	return nil
}
