package rfc3161

import (
	"bytes"
	"crypto"
	"crypto/rsa"
	_ "crypto/sha1" // RFC 3161 identifies the signer's certificate by SHA-1; signatures never use it
	_ "crypto/sha512"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"slices"
)

var (
	oidSHA256 = asn1.ObjectIdentifier{2, 16, 840, 1, 101, 3, 4, 2, 1}
	oidSHA384 = asn1.ObjectIdentifier{2, 16, 840, 1, 101, 3, 4, 2, 2}
	oidSHA512 = asn1.ObjectIdentifier{2, 16, 840, 1, 101, 3, 4, 2, 3}
	oidPSS    = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 1, 10}

	oidContentType          = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 3}
	oidMessageDigest        = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 4}
	oidSigningCertificate   = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 2, 12}
	oidSigningCertificateV2 = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 2, 47}
)

// digest is a supported hash function, with the signature algorithms that use it.
type digest struct {
	oid        asn1.ObjectIdentifier
	hash       crypto.Hash
	rsa, ecdsa x509.SignatureAlgorithm
}

var digests = []digest{
	{oidSHA256, crypto.SHA256, x509.SHA256WithRSA, x509.ECDSAWithSHA256},
	{oidSHA384, crypto.SHA384, x509.SHA384WithRSA, x509.ECDSAWithSHA384},
	{oidSHA512, crypto.SHA512, x509.SHA512WithRSA, x509.ECDSAWithSHA512},
}

func digestOf(oid asn1.ObjectIdentifier) (digest, bool) {
	i := slices.IndexFunc(digests, func(d digest) bool { return d.oid.Equal(oid) })
	if i < 0 {
		return digest{}, false
	}
	return digests[i], true
}

func sum(hash crypto.Hash, data []byte) []byte {
	h := hash.New()
	h.Write(data)
	return h.Sum(nil)
}

type attribute struct {
	Type   asn1.ObjectIdentifier
	Values []asn1.RawValue `asn1:"set"`
}

// attributes are the signed attributes of a token.
type attributes []attribute

// get decodes the attribute of the given type, and reports whether it is present and has one valid value.
func (all attributes) get(oid asn1.ObjectIdentifier, into any) bool {
	i := slices.IndexFunc(all, func(a attribute) bool { return a.Type.Equal(oid) })
	return i >= 0 && len(all[i].Values) == 1 && unmarshal(all[i].Values[0].FullBytes, into) == nil
}

// signingCertificate is either version of the ESS attribute that identifies the signer's certificate (RFC 5035).
type signingCertificate struct {
	IDs []struct {
		Algorithm pkix.AlgorithmIdentifier `asn1:"optional"`
		Hash      []byte
	}
}

// checkSignature verifies the token's signature and returns the signer's certificate, which is not yet trusted.
func (t *token) checkSignature() (*x509.Certificate, error) {
	d, ok := digestOf(t.signer.Digest.Algorithm)
	if !ok {
		return nil, malformed("its signature does not use SHA-256, SHA-384 or SHA-512")
	}
	// The signature covers the attributes as a SET, without their implicit tag (RFC 5652, section 5.4).
	signed := slices.Clone(t.signer.Attributes.FullBytes)
	signed[0] = 0x31
	var all attributes
	if _, err := asn1.UnmarshalWithParams(signed, &all, "set"); err != nil {
		return nil, malformed("its signed attributes cannot be read")
	}
	var contentType asn1.ObjectIdentifier
	if !all.get(oidContentType, &contentType) || !contentType.Equal(oidTokenInfo) {
		return nil, invalid("the authority signed something other than a timestamp")
	}
	var contentHash []byte
	if !all.get(oidMessageDigest, &contentHash) || !bytes.Equal(contentHash, sum(d.hash, t.content)) {
		return nil, invalid("the token's content was changed after signing")
	}
	certificate := t.signerCertificate(all)
	if certificate == nil {
		return nil, malformed("it does not include the signer's certificate")
	}
	if err := t.verifyWith(certificate, d, signed); err != nil {
		return nil, invalid("the token's signature does not verify")
	}
	return certificate, nil
}

func (t *token) verifyWith(certificate *x509.Certificate, d digest, signed []byte) error {
	key, isRSA := certificate.PublicKey.(*rsa.PublicKey)
	switch {
	case !isRSA:
		return certificate.CheckSignature(d.ecdsa, signed, t.signer.Signature)
	case t.signer.Algorithm.Algorithm.Equal(oidPSS):
		return rsa.VerifyPSS(key, d.hash, sum(d.hash, signed), t.signer.Signature, nil) // accepts any length of salt
	}
	return certificate.CheckSignature(d.rsa, signed, t.signer.Signature)
}

// signerCertificate returns the included certificate that the signed attributes identify, or nil.
func (t *token) signerCertificate(all attributes) *x509.Certificate {
	var named signingCertificate
	hash := crypto.SHA256
	if !all.get(oidSigningCertificateV2, &named) {
		hash = crypto.SHA1
		if !all.get(oidSigningCertificate, &named) {
			return nil
		}
	}
	if len(named.IDs) == 0 {
		return nil
	}
	id := named.IDs[0]
	if d, ok := digestOf(id.Algorithm.Algorithm); ok {
		hash = d.hash
	}
	for _, certificate := range t.certificates {
		if bytes.Equal(sum(hash, certificate.Raw), id.Hash) {
			return certificate
		}
	}
	return nil
}
