package cases

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
)

// Limits on the stored state of one case and one target.
const (
	maxTargets   = 32
	maxDecisions = 64 // maximum number of effects in force on one target
	maxClocks    = 64 // maximum number of clocks in one case; re-entering a state can start a new clock
)

// State is the stored state of one case.
type State struct {
	ID      string `json:"id"` // hex leaf hash of the opening record
	Kind    string `json:"kind"`
	State   string `json:"state"`
	Subject string `json:"subject"`

	Opener Party `json:"opener"`
	// For is the party on whose behalf the case was opened: self, owner, buyer or fleet.
	For   string `json:"for,omitempty"`
	Index uint64 `json:"index"` // log index of the opening record
	Time  int64  `json:"time"`  // log time of the opening record, ms
	// Calendar is the ID of the calendar that the opening member used when it opened the case.
	Calendar string `json:"calendar"`
	// Zone is the time zone that the opening member used when it opened the case.
	Zone string `json:"zone"`

	Last      string   `json:"last"` // hex leaf hash of the case's newest record
	LastIndex uint64   `json:"last_index"`
	Targets   []Target `json:"targets"` // records that a correction or dispute concerns
	// Claim is the requested change. It is set only for corrections.
	Claim      *Claim      `json:"claim,omitempty"`
	Says       string      `json:"says,omitempty"` // a dispute's allegation
	Arbitrator string      `json:"arbitrator,omitempty"`
	Answered   []Party     `json:"answered,omitempty"`
	Decisions  []Decision  `json:"decisions,omitempty"`
	Clocks     []ClockTime `json:"clocks,omitempty"`
	// Done lists the statuses that a part order has reached and that cannot be reported again, oldest first.
	Done     []string `json:"done,omitempty"`
	Missing  []string `json:"missing,omitempty"`  // kinds of attachment that a claim lacks
	Lines    int      `json:"lines,omitempty"`    // number of lines in a warranty claim
	Version  int64    `json:"version,omitempty"`  // version of a warranty claim
	Replaced string   `json:"replaced,omitempty"` // ID of the claim that replaced this claim
	// About is the ID of a related case: the warranty claim of an order, or the order of a return.
	About    string `json:"about,omitempty"`
	Campaign string `json:"campaign,omitempty"` // subject of the campaign to which a recall belongs
	Affected int64  `json:"affected,omitempty"` // number of vehicles that a campaign announced
	Named    int64  `json:"named,omitempty"`    // number of vehicles added to the campaign
	// Unclear is true if some records of the case are withheld. The State field then holds the state after the
	// newest visible record.
	Unclear bool `json:"unclear,omitempty"`
}

// Target is a record that a case is about.
type Target struct {
	Hash    string `json:"hash"` // leaf hash, hex
	Type    string `json:"type,omitempty"`
	Author  Party  `json:"author"` // empty if the record is hidden
	Index   uint64 `json:"index"`
	Time    int64  `json:"time"`              // log time, ms
	Reading string `json:"reading,omitempty"` // hash of the affected reading, replacement or rollover
	Decided string `json:"decided,omitempty"` // if the target is a decision, the ID of that decision's case
}

// odometerChange reports whether the target is an odometer replacement or rollover. Like readings, these affect the
// mileage.
func (t *Target) odometerChange() bool {
	return t.Type == rectype.OdometerReplaced || t.Type == rectype.OdometerRollover
}

// Claim is the change that a correction requests.
type Claim struct {
	Field  string `json:"field"`
	Reason string `json:"reason"`
	Counts
}

// Counts holds the corrected fields of a reading. Unchanged fields are empty.
type Counts struct {
	Value     *int64 `json:"value,omitempty"`
	Unit      string `json:"unit,omitempty"`
	EventTime string `json:"event_time,omitempty"`
}

// Decision is a decision made in a case.
type Decision struct {
	Hash    string            `json:"hash"` // leaf hash of the deciding record, hex
	By      Party             `json:"by"`
	Index   uint64            `json:"index"`
	Time    int64             `json:"time"`
	Outcome string            `json:"outcome"`            // outcome of a correction or appeal
	Finding map[string]string `json:"findings,omitempty"` // maps each target's leaf hash to its finding
}

// ClockTime is a started deadline or window. Its length is fixed by the rules in force at its start.
type ClockTime struct {
	Name   string `json:"name"`
	Set    int64  `json:"set"`              // start time, in Unix ms
	Target int64  `json:"target"`           // last millisecond before the deadline or window expires
	Breach int64  `json:"breach,omitempty"` // last millisecond before the final deadline expires
	Window bool   `json:"window,omitempty"`
	Paused int64  `json:"paused,omitempty"` // time of the pause; 0 while running
	Rules  int64  `json:"rules"`            // version of the rules that set the length
	Met    int64  `json:"met,omitempty"`    // log time of the record that stopped the clock
	Never  bool   `json:"never,omitempty"`  // the clock ended because the case was withdrawn

	// Days remaining until Target and Breach while the clock is paused.
	TargetLeft int64 `json:"target_left,omitempty"`
	BreachLeft int64 `json:"breach_left,omitempty"`
}

// Standing is the stored state of one target: the effects of its decisions, in log order.
type Standing struct {
	Hash    string   `json:"hash"`
	Open    string   `json:"open,omitempty"` // ID of the pending correction
	Last    string   `json:"last,omitempty"` // hash of the latest decision, even if it was a rejection
	Case    string   `json:"case,omitempty"` // ID of the case that contains Last
	Effects []Effect `json:"effects,omitempty"`
}

// Store holds cases and their targets. A case is keyed by subject and ID, and a target by vehicle subject and leaf
// hash. Getters return a copy, or nil if there is no entry.
type Store interface {
	Case(subject, id string) *State
	SetCase(subject string, c *State)
	Target(vehicle, hash string) *Standing
	SetTarget(vehicle string, t *Standing)
}

// Book lists a Store's entries for one subject, in any order.
type Book interface {
	Cases(subject string) []*State
	Targets(vehicle string) []*Standing
}

// Encode encodes a State or Standing deterministically.
func Encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // unreachable: the state contains only plain data
	}
	return b
}

// DecodeState decodes an encoded State.
func DecodeState(b []byte) (*State, error) {
	c := new(State)
	if err := decode(b, c); err != nil {
		return nil, fmt.Errorf("state of a case: %w", err)
	}
	def := Lookup(c.Kind)
	if def == nil || def.States[c.State] == "" {
		return nil, fmt.Errorf("state of a case: %q is not a valid state of a %q", c.State, c.Kind)
	}
	if n := len(c.Targets); (n > 0) != def.aboutRecords() || n > maxTargets || (c.Kind == correction.Name) != (c.Claim != nil) {
		return nil, fmt.Errorf("state of a case: the %s has an invalid number of targets (%d), or lacks its claim", c.Kind, n)
	}
	return c, nil
}

// DecodeStanding decodes an encoded Standing.
func DecodeStanding(b []byte) (*Standing, error) {
	t := new(Standing)
	if err := decode(b, t); err != nil {
		return nil, fmt.Errorf("standing of a target: %w", err)
	}
	if len(t.Effects) > 2*maxDecisions {
		return nil, fmt.Errorf("standing of a target: it has %d effects", len(t.Effects))
	}
	return t, nil
}

// decode accepts only the exact bytes that Encode would produce.
func decode(b []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return err
	}
	if !bytes.Equal(Encode(v), b) {
		return fmt.Errorf("non-canonical encoding")
	}
	return nil
}

// Memory is an in-memory Store. It is not safe for concurrent use.
type Memory struct {
	cases   map[string]map[string]*State // by subject and id
	targets map[string]map[string]*Standing
}

// NewMemory returns an empty store.
func NewMemory() *Memory {
	return &Memory{map[string]map[string]*State{}, map[string]map[string]*Standing{}}
}

// Case implements Store.
func (m *Memory) Case(subject, id string) *State { return m.cases[subject][id].clone() }

// SetCase implements Store.
func (m *Memory) SetCase(subject string, c *State) { put(m.cases, subject, c.ID, c.clone()) }

// Target implements Store.
func (m *Memory) Target(vehicle, hash string) *Standing { return m.targets[vehicle][hash].clone() }

// SetTarget implements Store.
func (m *Memory) SetTarget(vehicle string, t *Standing) { put(m.targets, vehicle, t.Hash, t.clone()) }

// Cases implements Book.
func (m *Memory) Cases(subject string) []*State {
	var all []*State
	for _, c := range m.cases[subject] {
		all = append(all, c.clone())
	}
	return all
}

// Targets implements Book.
func (m *Memory) Targets(vehicle string) []*Standing {
	var all []*Standing
	for _, t := range m.targets[vehicle] {
		all = append(all, t.clone())
	}
	return all
}

func put[V any](m map[string]map[string]V, vehicle, hash string, v V) {
	if m[vehicle] == nil {
		m[vehicle] = map[string]V{}
	}
	m[vehicle][hash] = v
}

// clone copies the state, including every slice that a step may modify.
func (c *State) clone() *State {
	if c == nil {
		return nil
	}
	n := *c
	n.Answered, n.Decisions, n.Clocks, n.Done = slices.Clone(c.Answered), slices.Clone(c.Decisions), slices.Clone(c.Clocks), slices.Clone(c.Done)
	return &n
}

func (t *Standing) clone() *Standing {
	if t == nil {
		return nil
	}
	n := *t
	n.Effects = slices.Clone(t.Effects)
	return &n
}
