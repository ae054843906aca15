package stamp

import (
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
)

// directive begins each policy comment that lists an authority.
const directive = "# timestamp-authority "

// Limits on the authorities of a policy.
const (
	MaxAuthorities = 64 // including the retired ones
	maxActive      = 8
	minInterval    = time.Second
	maxInterval    = 24 * time.Hour
)

// Authority is a timestamp authority that a trust policy lists.
type Authority struct {
	Name     string
	Anchor   *x509.Certificate // the authority's own certificate, or the certificate of a CA above it
	URL      string            // empty if the authority is retired: its tokens are trusted, but no more are requested
	Interval time.Duration     // minimum time between two timestamps; 0 if the authority is retired
}

// String returns the authority's line in a policy, without the line feed.
func (a Authority) String() string {
	line := directive + a.Name + " " + base64.StdEncoding.EncodeToString(a.Anchor.Raw)
	if a.URL != "" {
		line += fmt.Sprintf(" %s %ds", a.URL, a.Interval/time.Second)
	}
	return line
}

// ListsAuthority reports whether a line of a policy is meant to list an authority, even if it is malformed.
func ListsAuthority(line string) bool { return strings.HasPrefix(line, directive) }

// Authorities returns the valid authorities of a policy, and an error for the first invalid one. An invalid line is
// still a valid comment, so only callers that admit a new policy may treat the error as fatal.
func Authorities(policy string) (all []Authority, first error) {
	active := 0
	for line := range strings.Lines(policy) {
		if !ListsAuthority(line) {
			continue
		}
		a, err := parseAuthority(strings.Fields(line[len(directive):]))
		switch {
		case err != nil:
		case len(all) == MaxAuthorities:
			err = fmt.Errorf("a policy can list at most %d authorities", MaxAuthorities)
		case a.URL != "" && active == maxActive:
			err = fmt.Errorf("a policy can list at most %d authorities that are not retired", maxActive)
		case slices.ContainsFunc(all, func(b Authority) bool { return b.Name == a.Name || b.Anchor.Equal(a.Anchor) }):
			err = errors.New("an earlier line has the same name or certificate")
		default:
			if all = append(all, a); a.URL != "" {
				active++
			}
		}
		if err != nil && first == nil {
			first = fault.New("policy_outside", "", "invalid timestamp authority: "+err.Error())
		}
	}
	return all, first
}

func parseAuthority(fields []string) (Authority, error) {
	if len(fields) != 2 && len(fields) != 4 {
		return Authority{}, errors.New("expected <name> <certificate> [<url> <interval>]")
	}
	a := Authority{Name: fields[0]}
	if !certs.ValidName(a.Name) {
		return a, errors.New("the name is not a valid name, such as tsa.example")
	}
	der, err := base64.StdEncoding.Strict().DecodeString(fields[1])
	if err == nil {
		a.Anchor, err = rfc3161.ParseCertificate(der)
	}
	if err != nil {
		return a, errors.New("the certificate is not the base64 of an X.509 certificate")
	}
	if len(fields) == 4 {
		a.URL = fields[2]
		a.Interval, err = time.ParseDuration(fields[3])
		if err != nil || a.Interval < minInterval || a.Interval > maxInterval {
			return a, errors.New("the interval is not a duration from 1s to 24h")
		}
	}
	return a, nil
}
