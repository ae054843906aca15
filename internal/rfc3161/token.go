package rfc3161

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of a token. A typical token with three RSA certificates takes 6 kB.
const (
	MaxToken        = 16 << 10 // bytes
	maxCertificates = 8
)

var (
	oidSignedData = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 7, 2}
	oidTokenInfo  = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 16, 1, 4}
)

// contentInfo is a CMS ContentInfo that holds SignedData (RFC 5652).
type contentInfo struct {
	Type   asn1.ObjectIdentifier
	Signed signedData `asn1:"explicit,tag:0"`
}

type signedData struct {
	Version int
	Digests asn1.RawValue
	Content struct {
		Type  asn1.ObjectIdentifier
		Bytes []byte `asn1:"explicit,tag:0"`
	}
	Certificates []asn1.RawValue `asn1:"optional,set,tag:0"`
	Revocations  asn1.RawValue   `asn1:"optional,tag:1"`
	Signers      []signerInfo    `asn1:"set"`
}

type signerInfo struct {
	Version    int
	ID         asn1.RawValue // not signed, and therefore unused: a signed attribute also identifies the certificate
	Digest     pkix.AlgorithmIdentifier
	Attributes asn1.RawValue `asn1:"tag:0"`
	Algorithm  pkix.AlgorithmIdentifier
	Signature  []byte
}

// tokenInfo holds the leading fields of TSTInfo, which is the statement that the authority signs.
type tokenInfo struct {
	Version  int
	Policy   asn1.ObjectIdentifier
	Imprint  imprint
	Serial   *big.Int
	Time     time.Time `asn1:"generalized"`
	Accuracy accuracy  `asn1:"optional"`
	Ordering bool      `asn1:"optional"`
	Nonce    *big.Int  `asn1:"optional"`
}

type imprint struct {
	Algorithm pkix.AlgorithmIdentifier
	Hash      []byte
}

type accuracy struct {
	Seconds int `asn1:"optional"`
}

// token is a parsed token whose signature has not been verified.
type token struct {
	info         tokenInfo
	content      []byte // encoding of info
	signer       signerInfo
	certificates []*x509.Certificate
}

func parseToken(data []byte) (*token, error) {
	if len(data) > MaxToken {
		return nil, malformed(fmt.Sprintf("it has %d bytes, but at most %d are allowed", len(data), MaxToken))
	}
	var outer contentInfo
	if err := unmarshal(data, &outer); err != nil || !outer.Type.Equal(oidSignedData) {
		return nil, malformed("it is not CMS signed data in DER")
	}
	signed := &outer.Signed
	if len(signed.Signers) != 1 {
		return nil, malformed("it does not have exactly one signature")
	}
	if len(signed.Certificates) > maxCertificates {
		return nil, malformed(fmt.Sprintf("it has more than %d certificates", maxCertificates))
	}
	t := &token{content: signed.Content.Bytes, signer: signed.Signers[0]}
	if err := unmarshal(t.content, &t.info); err != nil || !signed.Content.Type.Equal(oidTokenInfo) || t.info.Version != 1 {
		return nil, malformed("its content is not a timestamp of version 1")
	}
	for _, raw := range signed.Certificates {
		// Skip other kinds of certificate, such as the attribute certificates that some authorities add.
		if certificate, err := ParseCertificate(raw.FullBytes); err == nil {
			t.certificates = append(t.certificates, certificate)
		}
	}
	return t, nil
}

// unmarshal parses one DER value, and rejects trailing data.
func unmarshal(data []byte, into any) error {
	rest, err := asn1.Unmarshal(data, into)
	if err == nil && len(rest) > 0 {
		return errors.New("trailing data")
	}
	return err
}

func malformed(why string) error {
	return fault.New("timestamp_form", "", "not an RFC 3161 token: "+why)
}
