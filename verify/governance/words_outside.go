package governance

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
)

// DescribeOutside returns one line for each outside party of a policy.
func DescribeOutside(p *verify.Policy) (lines []string) {
	terms, _ := witnessing.Parse(p.Text(), p.Origin()) // CheckOutside reports invalid lines
	if terms.Key != nil {
		lines = append(lines, fmt.Sprintf("submission key for outside witnesses %+q", terms.Key.VKey()))
	}
	for _, w := range OutsideWitnesses(p) {
		contact := "not contacted"
		if w.URL != "" {
			contact = fmt.Sprintf("at %+q every %s", w.URL, terms.Interval(w.Name))
		}
		if url := terms.Witnesses[w.Name].MonitorURL; url != "" {
			contact += fmt.Sprintf(", monitored at %+q", url)
		}
		key := w.Key.VKey()
		if len(key) > 200 { // an ML-DSA key would fill a screen
			key = fmt.Sprintf("with SHA-256 %x", sha256.Sum256([]byte(key)))
		}
		lines = append(lines, fmt.Sprintf("outside witness %+q %s, key %+q", w.Name, contact, key))
	}
	authorities, _ := stamp.Authorities(p.Text()) // CheckOutside reports invalid lines
	for _, a := range authorities {
		contact := "(retired)"
		if a.URL != "" {
			contact = fmt.Sprintf("at %+q every %s", a.URL, a.Interval)
		}
		lines = append(lines, fmt.Sprintf("timestamp authority %s %s, certificate %+q with SHA-256 %x, expires %s",
			a.Name, contact, a.Anchor.Subject, sha256.Sum256(a.Anchor.Raw), a.Anchor.NotAfter.Format(time.DateOnly)))
	}
	return lines
}

// outsideChanges describes how a new policy affects the outside parties. The previous policy is nil if it is unknown.
func outsideChanges(previous, next *verify.Policy) (lines []string) {
	after := DescribeOutside(next)
	if previous == nil {
		return after
	}
	before := DescribeOutside(previous)
	for _, line := range before {
		if !slices.Contains(after, line) {
			lines = append(lines, "remove "+line)
		}
	}
	for _, line := range after {
		if !slices.Contains(before, line) {
			lines = append(lines, "add "+line)
		}
	}
	terms, _ := witnessing.Parse(next.Text(), next.Origin())
	if terms.Key == nil && len(OutsideWitnesses(next)) > 0 && !slices.Equal(logKeys(previous), logKeys(next)) {
		lines = append(lines, "the log keys change: send the output of `milepost outside keys` to each outside witness afterwards")
	}
	return lines
}

// logKeys returns the sorted keys that a witness needs in order to accept checkpoints from whichever node leads.
func logKeys(p *verify.Policy) (vkeys []string) {
	for _, key := range p.Logs() {
		vkeys = append(vkeys, key.VKey())
	}
	slices.Sort(vkeys)
	return vkeys
}
