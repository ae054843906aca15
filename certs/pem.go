//go:build !js

package certs

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

// ServerName is the DNS name in every certificate. Some clients, such as Prometheus, cannot pin keys. They get the
// same protection by expecting this name and trusting only the node's own certificate.
const ServerName = "milepost"

// PEM returns the identity's certificate and PKCS #8 private key in PEM format.
func (t *TLSIdentity) PEM() (certificate, private []byte, err error) {
	der, err := x509.MarshalPKCS8PrivateKey(t.private)
	if err != nil {
		return nil, nil, fmt.Errorf("encode TLS key as PKCS #8: %w", err)
	}
	return CertificatePEM(t.cert.Certificate[0]), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), nil
}

// CertificatePEM encodes a DER certificate as PEM.
func CertificatePEM(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}
