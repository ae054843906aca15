package governance

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
)

// maxOutsideWitnesses ensures that a checkpoint has space for the signatures of all outside witnesses.
const maxOutsideWitnesses = 8

// OutsideWitnesses returns the witnesses of a policy that are not nodes of the log.
func OutsideWitnesses(p *verify.Policy) []verify.Witness {
	return slices.DeleteFunc(p.Witnesses(), func(w verify.Witness) bool { return p.IsNode(w.Key.Name()) })
}

// CheckOutside returns an error with code policy_outside if the nodes could not use a policy's outside parties.
func CheckOutside(p *verify.Policy) error {
	witnesses := OutsideWitnesses(p)
	if len(witnesses) > maxOutsideWitnesses {
		return outsideError("", fmt.Sprintf("a policy can list at most %d outside witnesses", maxOutsideWitnesses))
	}
	for _, w := range witnesses {
		if err := checkURL(w.URL); err != nil {
			return err
		}
	}
	terms, err := witnessing.Parse(p.Text(), p.Origin())
	if err != nil {
		return err
	}
	for _, settings := range terms.Witnesses {
		if err := checkURL(settings.MonitorURL); err != nil {
			return err
		}
	}
	authorities, err := stamp.Authorities(p.Text())
	if err != nil {
		return err
	}
	for _, a := range authorities {
		if err := checkURL(a.URL); err != nil {
			return err
		}
	}
	return nil
}

// checkURL accepts an empty URL, which marks a party that is trusted but not contacted.
func checkURL(text string) error {
	if text == "" {
		return nil
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return outsideError("", fmt.Sprintf("%q is not an http or https URL", text))
	}
	if u.User != nil {
		return outsideError(u.Host, "the URL contains credentials, but the trust policy is public")
	}
	return nil
}

// SplitOutside separates a policy's lines about outside parties from its other lines.
func SplitOutside(p *verify.Policy) (others, parties string) {
	witnesses := OutsideWitnesses(p)
	for line := range strings.Lines(p.Text()) {
		listed := slices.ContainsFunc(witnesses, func(w verify.Witness) bool { return listsWitness(line, w.Name) })
		if listed || stamp.ListsAuthority(line) || witnessing.IsLine(line) {
			parties += line
		} else {
			others += line
		}
	}
	return others, parties
}

func listsWitness(line, name string) bool {
	fields := strings.Fields(line)
	return len(fields) > 1 && fields[0] == "witness" && fields[1] == name
}

func outsideError(where, what string) *fault.Error { return fault.New("policy_outside", where, what) }
