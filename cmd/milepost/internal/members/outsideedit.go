package members

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// These edits never change the quorum, so an outside party cannot delay or prevent an acknowledgement.

// withWitness returns the policy with another witness outside its quorum. The witness is named after its key.
// It replaces the URL and settings of a listed witness with the same key.
func withWitness(p *verify.Policy, vkey, url string, settings witnessing.Settings) (*verify.Policy, error) {
	key, err := certs.ParseVKey(vkey)
	if err != nil {
		return nil, outsideError("", "the witness's key is not a C2SP verifier key").Because(err)
	}
	if p.IsNode(key.Name()) {
		return nil, outsideError(key.Name(), "the key has the name of a node")
	}
	if slices.ContainsFunc(p.Witnesses(), func(w verify.Witness) bool { return w.Name == key.Name() && w.Key.VKey() != vkey }) {
		return nil, outsideError(key.Name(), "the policy already lists a witness of this name").
			WithHint("to change its key, remove it first")
	}
	if err := requireURL(url); err != nil {
		return nil, err
	}
	if settings.Name = key.Name(); settings.MonitorURL != "" {
		if err := requireURL(settings.MonitorURL); err != nil {
			return nil, err
		}
	}
	lines := "witness " + key.Name() + " " + vkey + " " + url + "\n" + settings.String() + "\n"
	if strings.Contains(p.Text(), lines) {
		return nil, outsideError(key.Name(), "the policy already lists this witness with the same settings")
	}
	return parseEdited(textWithoutWitness(p, key.Name()) + lines)
}

// withTrial returns a policy that records a witness's latest trial.
func withTrial(p *verify.Policy, trial witnessing.Trial) (*verify.Policy, error) {
	return parseEdited(withoutLines(p.Text(), func(line string) bool {
		terms, _ := witnessing.Parse(line, p.Origin())
		_, earlier := terms.Trials[trial.Name]
		return earlier
	}) + trial.String() + "\n")
}

// withSubmissionKey returns a policy under which the nodes identify the log to witnesses with the given key.
func withSubmissionKey(p *verify.Policy, vkey string) (*verify.Policy, error) {
	if listed := termsOf(p).Key; listed != nil && listed.VKey() == vkey {
		return nil, outsideError("", "the policy already lists this submission key")
	}
	return parseEdited(withoutLines(p.Text(), witnessing.ListsKey) + witnessing.KeyLine(vkey) + "\n")
}

// withoutWitness returns the policy without an outside witness.
func withoutWitness(p *verify.Policy, name string) (*verify.Policy, error) {
	if !slices.ContainsFunc(governance.OutsideWitnesses(p), func(w verify.Witness) bool { return w.Name == name }) {
		return nil, notListed(name, "outside witness")
	}
	return parseEdited(textWithoutWitness(p, name))
}

func textWithoutWitness(p *verify.Policy, name string) string {
	return withoutLines(p.Text(), func(line string) bool {
		terms, _ := witnessing.Parse(line, p.Origin())
		_, settings := terms.Witnesses[name]
		_, trial := terms.Trials[name]
		fields := strings.Fields(line)
		return settings || trial || len(fields) > 1 && fields[0] == "witness" && fields[1] == name
	})
}

// withAuthority returns the policy with an active authority. It replaces an authority of the same name only if the
// certificate is unchanged, because earlier timestamps need the earlier certificate.
func withAuthority(p *verify.Policy, a stamp.Authority) (*verify.Policy, error) {
	if !certs.ValidName(a.Name) {
		return nil, outsideError("", fmt.Sprintf("%q is not a valid name, such as tsa.example", a.Name))
	}
	if err := requireURL(a.URL); err != nil {
		return nil, err
	}
	switch old, err := findAuthority(p, a.Name); {
	case err != nil:
	case !old.Anchor.Equal(a.Anchor):
		return nil, outsideError(a.Name, "the policy already lists this authority with another certificate").
			WithHint("add the new certificate under a new name, then retire this one")
	case old.String() == a.String():
		return nil, outsideError(a.Name, "the policy already lists this authority with the same settings")
	}
	return withAuthorityLine(p, a)
}

// withRetiredAuthority returns a policy in which an authority's timestamps are still trusted, but no more are requested.
func withRetiredAuthority(p *verify.Policy, name string) (*verify.Policy, error) {
	a, err := findAuthority(p, name)
	if err != nil {
		return nil, err
	}
	if a.URL == "" {
		return nil, outsideError(name, "the authority is already retired")
	}
	a.URL = ""
	return withAuthorityLine(p, a)
}

// withAuthorityLine adds or replaces an authority. It lists the retired ones last, because version 0.3.0 reads only the
// first eight.
func withAuthorityLine(p *verify.Policy, a stamp.Authority) (*verify.Policy, error) {
	var others, retired string
	for line := range strings.Lines(textWithoutAuthority(p, a.Name) + a.String() + "\n") {
		if listed, _ := stamp.Authorities(line); len(listed) == 1 && listed[0].URL == "" {
			retired += line
		} else {
			others += line
		}
	}
	return parseEdited(others + retired)
}

// withoutAuthority returns a policy that no longer trusts any timestamp of an authority.
func withoutAuthority(p *verify.Policy, name string) (*verify.Policy, error) {
	if _, err := findAuthority(p, name); err != nil {
		return nil, err
	}
	return parseEdited(textWithoutAuthority(p, name))
}

var serialLine = regexp.MustCompile(`^# policy \d+ of this log\n$`)

// numberedPolicy returns the lines of a policy with a new serial number, because a log never accepts the same text twice.
func numberedPolicy(p *verify.Policy, serial int) []string {
	text := fmt.Sprintf("# policy %d of this log\n", serial) + withoutLines(p.Text(), serialLine.MatchString)
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

func findAuthority(p *verify.Policy, name string) (stamp.Authority, error) {
	all, _ := stamp.Authorities(p.Text()) // an invalid line is reported when the edited policy is parsed
	i := slices.IndexFunc(all, func(a stamp.Authority) bool { return a.Name == name })
	if i < 0 {
		return stamp.Authority{}, notListed(name, "timestamp authority")
	}
	return all[i], nil
}

func textWithoutAuthority(p *verify.Policy, name string) string {
	return withoutLines(p.Text(), func(line string) bool {
		all, _ := stamp.Authorities(line)
		return len(all) == 1 && all[0].Name == name
	})
}

func withoutLines(text string, omit func(line string) bool) string {
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(text)), omit), "")
}

// requireURL also rejects white space, with which an argument could add further fields or lines to the policy.
func requireURL(url string) error {
	if url == "" || strings.ContainsFunc(url, unicode.IsSpace) {
		return outsideError("", fmt.Sprintf("%q is not an http or https URL", url))
	}
	return nil
}

func parseEdited(text string) (*verify.Policy, error) {
	p, err := verify.ParsePolicy([]byte(text))
	if err != nil {
		return nil, outsideError("", "the change would make the trust policy invalid").Because(err)
	}
	return p, governance.CheckOutside(p)
}

func notListed(name, kind string) *fault.Error {
	return outsideError(name, "the trust policy lists no "+kind+" of this name").WithHint("run `milepost outside list`")
}

func outsideError(where, what string) *fault.Error { return fault.New("policy_outside", where, what) }
