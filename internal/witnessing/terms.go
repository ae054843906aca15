package witnessing

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

const (
	keyDirective      = "# witness-submission-key "
	settingsDirective = "# witness-settings "
	trialDirective    = "# witness-trial "
)

const (
	minInterval = time.Second
	maxInterval = time.Hour

	// undeclaredInterval applies to a witness without settings, which an earlier version added.
	undeclaredInterval = 2 * time.Second

	// MaxWait limits how long a node delays a proof for its witnesses, whatever their interval.
	MaxWait = 15 * time.Second

	// KeyHolder is the holder's name in the path of the submission key's file. The key's use is "log".
	KeyHolder = "submission"
)

// Terms holds a policy's settings for its outside witnesses.
type Terms struct {
	// Key identifies the log to witnesses. If it is nil, they know the nodes' log keys instead.
	Key       certs.Verifier
	Witnesses map[string]Settings // by name
	Trials    map[string]Trial    // by name
}

// Settings concerns one witness.
type Settings struct {
	Name       string
	Interval   time.Duration // minimum time between two requests
	MonitorURL string        // the monitoring prefix, if it differs from the submission prefix
}

// String returns the line in a policy, without the line feed.
func (s Settings) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s%s %ds %s", settingsDirective, s.Name, s.Interval/time.Second, s.MonitorURL))
}

// Trial describes the request that a witness received when the policy was drafted. It lets the nodes' first request
// state the correct old size, and observe the interval.
type Trial struct {
	Name string
	Size uint64 // tree size that the witness had cosigned afterwards
	Time time.Time
}

// String returns the line in a policy, without the line feed.
func (t Trial) String() string {
	return fmt.Sprintf("%s%s %d %d", trialDirective, t.Name, t.Size, t.Time.UnixMilli())
}

// KeyLine returns the line that lists a submission key, without the line feed.
func KeyLine(vkey string) string { return keyDirective + vkey }

// ListsKey reports whether a line of a policy is meant to list the submission key.
func ListsKey(line string) bool { return strings.HasPrefix(line, keyDirective) }

// IsLine reports whether a line of a policy belongs to this package, even if it is malformed.
func IsLine(line string) bool {
	return ListsKey(line) || strings.HasPrefix(line, settingsDirective) || strings.HasPrefix(line, trialDirective)
}

// Interval returns the minimum time between two requests to a witness.
func (t Terms) Interval(name string) time.Duration {
	return cmp.Or(t.Witnesses[name].Interval, undeclaredInterval)
}

// Parse returns the valid lines of a policy, and an error for the first invalid one. An invalid line is still a valid
// comment, so only callers that admit a new policy may treat the error as fatal.
func Parse(policy, origin string) (terms Terms, first error) {
	terms.Witnesses, terms.Trials = map[string]Settings{}, map[string]Trial{}
	for line := range strings.Lines(policy) {
		var err error
		if vkey, ok := strings.CutPrefix(line, keyDirective); ok {
			err = terms.setKey(strings.TrimSpace(vkey), origin)
		} else if rest, ok := strings.CutPrefix(line, settingsDirective); ok {
			err = terms.addSettings(strings.Fields(rest))
		} else if rest, ok := strings.CutPrefix(line, trialDirective); ok {
			err = terms.addTrial(rest)
		}
		if err != nil && first == nil {
			first = fault.New("policy_outside", "", "invalid settings for outside witnesses: "+err.Error())
		}
	}
	return terms, first
}

func (t *Terms) setKey(vkey, origin string) error {
	key, err := certs.ParseVKey(vkey)
	switch {
	case err != nil || key.Type() != certs.Ed25519 || key.Name() != origin:
		return errors.New("the submission key is not an Ed25519 key that is named after the log's origin")
	case t.Key != nil:
		return errors.New("an earlier line lists a submission key")
	}
	t.Key = key
	return nil
}

func (t *Terms) addSettings(fields []string) error {
	if len(fields) != 2 && len(fields) != 3 {
		return errors.New("expected <name> <interval> [<monitoring url>]")
	}
	interval, err := time.ParseDuration(fields[1])
	if err != nil || interval < minInterval || interval > maxInterval || interval%time.Second != 0 {
		return errors.New("the interval is not a whole number of seconds from 1s to 1h")
	}
	if _, twice := t.Witnesses[fields[0]]; twice {
		return errors.New("an earlier line has the same name")
	}
	t.Witnesses[fields[0]] = Settings{Name: fields[0], Interval: interval, MonitorURL: strings.Join(fields[2:], "")}
	return nil
}

func (t *Terms) addTrial(fields string) error {
	var trial Trial
	var ms int64
	if _, err := fmt.Sscanln(fields, &trial.Name, &trial.Size, &ms); err != nil {
		return errors.New("expected <name> <tree size> <time>")
	}
	trial.Time = time.UnixMilli(ms)
	t.Trials[trial.Name] = trial
	return nil
}
