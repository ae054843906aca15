package rfc3161

import (
	"crypto/sha256"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"math/big"

	"github.com/milepost-log/milepost/certs/fault"
)

// RequestType is the media type of a request that is sent over HTTP.
const RequestType = "application/timestamp-query"

// MaxResponse is the size limit of a response in bytes: a token and its status.
const MaxResponse = MaxToken + 1<<10

type request struct {
	Version          int
	Imprint          imprint
	Nonce            *big.Int
	WantCertificates bool
}

type response struct {
	Status struct{ Code int }
	Token  asn1.RawValue `asn1:"optional"`
}

// Request encodes a request for a token over the SHA-256 hash of a message. The nonce should be random.
func Request(message []byte, nonce *big.Int) ([]byte, error) {
	hash := sha256.Sum256(message)
	algorithm := pkix.AlgorithmIdentifier{Algorithm: oidSHA256, Parameters: asn1.NullRawValue}
	return asn1.Marshal(request{Version: 1, Imprint: imprint{algorithm, hash[:]}, Nonce: nonce, WantCertificates: true})
}

// TokenOf extracts the token from an authority's response, without verifying it.
func TokenOf(data []byte) ([]byte, error) {
	var r response
	if err := unmarshal(data, &r); err != nil {
		return nil, fault.New("timestamp_form", "", "not an RFC 3161 response")
	}
	// Status 0 is "granted", and status 1 is "granted with modifications".
	if r.Status.Code != 0 && r.Status.Code != 1 {
		return nil, fault.New("outside_refused", "",
			fmt.Sprintf("the authority refused the request with RFC 3161 status %d", r.Status.Code))
	}
	return r.Token.FullBytes, nil
}
