package members

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/verify"
)

const (
	// maxCertificate is the size limit of a trust anchor in bytes. Its base64 must leave space in a policy line of 4,096
	// bytes for the authority's name and URL.
	maxCertificate = 2700
	maxChain       = 16
)

func addAuthority(c *cli.Context) error {
	args, err := command.Operands(c, 3, 3, "a name, a certificate file and a URL")
	if err != nil {
		return err
	}
	candidates, err := readCertificates(args[1])
	if err != nil {
		return err
	}
	authority := stamp.Authority{Name: args[0], URL: args[2], Interval: c.Duration("every")}
	return draftPolicyChange(c, func(_ *command.Session, p *verify.Policy) (*verify.Policy, error) {
		if listed, err := findAuthority(p, authority.Name); err == nil && slices.ContainsFunc(candidates, listed.Anchor.Equal) {
			candidates = []*x509.Certificate{listed.Anchor} // only the URL or the interval changes
		}
		if c.Bool("no-trial") && len(candidates) > 1 {
			return nil, outsideError(args[1], "without a trial, the file must hold exactly one certificate")
		}
		// Validate the other settings before anything is sent to the URL.
		authority.Anchor = candidates[0]
		if next, err := withAuthority(p, authority); err != nil || c.Bool("no-trial") {
			return next, err
		}
		if authority.Anchor, err = tryAuthority(c, authority.URL, candidates); err != nil {
			return nil, trialError(authority.URL, err,
				"check the URL, and give a file with the authority's whole chain, including its intermediate CA")
		}
		return withAuthority(p, authority)
	})
}

// tryAuthority obtains a token, and returns the highest of the certificates under which it verifies.
func tryAuthority(c *cli.Context, url string, candidates []*x509.Certificate) (anchor *x509.Certificate, err error) {
	client, message := parties.NewClient(), []byte("milepost trial "+rand.Text())
	defer client.Close()
	token, at, err := client.Timestamp(c.Context, url, message, func(token []byte) (rfc3161.Statement, error) {
		valid, err := rfc3161.Anchors(token, message, candidates)
		if err != nil {
			return rfc3161.Statement{}, err
		}
		anchor = valid[0]
		return rfc3161.Verify(token, message, anchor)
	})
	if err != nil {
		return nil, err
	}
	if at.Sub(command.Now()).Abs() > parties.ClockTolerance {
		return nil, fault.New("timestamp_clock", "", "the authority's time, "+at.Format(time.RFC3339)+", contradicts this machine's clock")
	}
	fmt.Fprintf(c.App.ErrWriter, "The authority issued a valid token of %d bytes under %+q.\n", len(token), anchor.Subject)
	return anchor, nil
}

// readCertificates returns those certificates of a file that can serve as a trust anchor.
func readCertificates(path string) (usable []*x509.Certificate, err error) {
	data, err := files.Read(path, 1<<20)
	if err != nil {
		return nil, err
	}
	var encodings [][]byte
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		encodings = append(encodings, block.Bytes)
	}
	if len(encodings) == 0 {
		encodings = [][]byte{data}
	} else if len(encodings) > maxChain {
		return nil, outsideError(path, fmt.Sprintf("the file has more than %d certificates", maxChain))
	}
	var unusable error
	for _, der := range encodings {
		switch certificate, err := rfc3161.ParseCertificate(der); {
		case err != nil:
			return nil, outsideError(path, "the file is not an X.509 certificate or chain").Because(err)
		case len(der) > maxCertificate:
			unusable = outsideError(path, fmt.Sprintf("the certificate exceeds %d bytes", maxCertificate))
		case command.Now().After(certificate.NotAfter):
			unusable = outsideError(path, "the certificate has expired")
		case !slices.ContainsFunc(usable, certificate.Equal):
			usable = append(usable, certificate)
		}
	}
	if len(usable) == 0 {
		return nil, unusable
	}
	return usable, nil
}
