package cases

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// Status describes a case at a given time.
type Status struct {
	Case string `json:"case"` // case ID in hex
	Kind string `json:"kind"`
	// State is the name of the state. If Unclear is set, it is the state after the newest visible record.
	State string `json:"state"`
	Words string `json:"words"` // description of State
	Open  bool   `json:"open"`  // further steps are expected
	// Unclear is true if withheld records may belong to the case. Unless the case is closed, its state and clocks
	// are then unknown.
	Unclear bool `json:"unclear,omitempty"`

	Subject  string `json:"subject"`
	Index    uint64 `json:"index"`  // log index of the opening record
	Opened   int64  `json:"opened"` // log time of the opening record, in Unix ms
	By       Party  `json:"by"`
	For      string `json:"for,omitempty"`
	Calendar string `json:"calendar,omitempty"` // ID of the calendar used for deadlines
	Zone     string `json:"zone,omitempty"`     // time zone used for deadlines
	// Claim is the requested change. It is set only for corrections.
	Claim      *Claim   `json:"claim,omitempty"`
	Says       string   `json:"says,omitempty"` // a dispute's allegation
	Arbitrator string   `json:"arbitrator,omitempty"`
	Targets    []string `json:"targets"`            // leaf hashes, hex
	Authors    []string `json:"authors,omitempty"`  // members that wrote the visible targets
	Last       string   `json:"last"`               // leaf hash of the newest record, which the next record uses as prev
	Campaign   string   `json:"campaign,omitempty"` // subject of the campaign to which a recall belongs
	// Done lists the statuses that a part order has reached and that cannot be reported again, oldest first.
	Done    []string `json:"done,omitempty"`
	Missing []string `json:"missing,omitempty"` // kinds of attachment that a claim lacks
	// About is the ID of a related case: the warranty claim of an order, or the order of a return.
	About string `json:"about,omitempty"`
	// Replaced is the ID of the claim that replaced this claim. Decisions made on this claim remain valid.
	Replaced  string        `json:"replaced,omitempty"`
	Answered  []Party       `json:"answered,omitempty"`
	Decisions []Decision    `json:"decisions,omitempty"`
	Clocks    []ClockStatus `json:"clocks,omitempty"`
	// Lost counts the unsuccessful disputes that the same member has opened on this vehicle, possibly including this
	// case. A dispute is unsuccessful if it was withdrawn or if no record was found to be false.
	Lost int `json:"lost,omitempty"`
	// Nodes fill in these fields from the opening record; see Tell.
	Order  string `json:"order_no,omitempty"` // order number of the member that opened the case
	Matter string `json:"matter,omitempty"`   // summary of the case
	// Readings holds the hexadecimal leaf hashes of the readings in an undecided dispute.
	Readings []string `json:"-"`
}

// ClockStatus describes a deadline or window at a given time. Times are Unix milliseconds, or 0 if unset.
type ClockStatus struct {
	Name   string `json:"name"`
	Window bool   `json:"window,omitempty"` // true for a window, false for a deadline
	Set    int64  `json:"set"`
	Target int64  `json:"target"`           // last millisecond before expiry
	Breach int64  `json:"breach,omitempty"` // last millisecond before the final deadline; 0 for a window
	Met    int64  `json:"met,omitempty"`    // when the awaited record arrived
	Ended  int64  `json:"ended,omitempty"`  // when the case stopped waiting for a record that never arrived
	Paused int64  `json:"paused,omitempty"` // time of the pause
	// Overdue is the time from which the awaited record was late.
	Overdue  int64 `json:"overdue,omitempty"`
	Breached bool  `json:"breached,omitempty"`
	Over     bool  `json:"over,omitempty"` // the window has closed
	Rules    int64 `json:"rules"`          // version of the rules that set the length
}

// Statuses lists a vehicle's cases in log order, evaluated at the time asOf (Unix ms). That time must not precede
// the newest record.
func Statuses(b Book, vehicle string, asOf int64) []Status {
	lost := map[string]int{}
	var all []Status
	ordered := inOrder(b, vehicle)
	for _, c := range ordered {
		if c.lost() {
			lost[c.Opener.Member]++
		}
	}
	for _, c := range ordered {
		s := c.Status(asOf)
		if c.Kind == dispute.Name {
			s.Lost = lost[c.Opener.Member]
		}
		all = append(all, s)
	}
	return all
}

// notKnown describes a case whose state may have been changed by withheld records.
const notKnown = "how it stands is not known"

// Status evaluates the case at asOf (ms), which must not precede its newest record.
func (c *State) Status(asOf int64) Status {
	def := Lookup(c.Kind)
	s := Status{
		Case: c.ID, Kind: c.Kind, State: c.stateAt(asOf), Unclear: c.Unclear, Subject: c.Subject, Index: c.Index, Opened: c.Time,
		By: c.Opener, For: c.For, Calendar: c.Calendar, Zone: c.Zone, Claim: c.Claim, Says: c.Says, Arbitrator: c.Arbitrator, Answered: c.Answered, Decisions: c.Decisions,
		Last: c.Last, Campaign: c.Campaign, Done: c.Done, Missing: c.Missing, About: c.About, Replaced: c.Replaced,
	}
	s.Words, s.Open = def.States[s.State], !def.closed(s.State) && (s.Unclear || !slices.Contains(def.Rest, s.State))
	if n := len(c.Done); n > 0 && s.Open {
		s.Words += ", " + strings.ReplaceAll(c.Done[n-1], "_", " ")
	}
	if s.Unclear && s.Open {
		s.Words = notKnown
	}
	if c.disputes(asOf) {
		s.Readings = c.readings()
	}
	for _, t := range c.Targets {
		s.Targets = append(s.Targets, t.Hash)
		if name := t.Author.Member; name != "" && !slices.Contains(s.Authors, name) {
			s.Authors = append(s.Authors, name)
		}
	}
	for i := range c.Clocks {
		s.Clocks = append(s.Clocks, c.clockAt(&c.Clocks[i], asOf))
	}
	return s
}

// Due returns the earliest running deadline in ms, or math.MaxInt64 if there is none.
func (s *Status) Due() int64 {
	due := int64(math.MaxInt64)
	for _, t := range s.Clocks {
		if !t.Window && t.Met == 0 && t.Ended == 0 && t.Paused == 0 {
			due = min(due, t.Target)
		}
	}
	return due
}

func (c *State) clockAt(t *ClockTime, asOf int64) ClockStatus {
	s := ClockStatus{Name: t.Name, Window: t.Window, Set: t.Set, Target: t.Target, Breach: t.Breach, Rules: t.Rules}
	if c.Unclear {
		return s // the awaited record may be withheld
	}
	end := asOf
	switch {
	case t.Met == 0:
		s.Paused = t.Paused
	case c.came(t):
		s.Met, end = t.Met, t.Met
	default:
		s.Ended, end = t.Met, t.Met
	}
	if t.Paused != 0 {
		end = t.Paused
	}
	switch {
	case t.Window:
		s.Over = asOf > t.Target
	case end > t.Target:
		s.Overdue, s.Breached = t.Target+1, end > t.Breach
	}
	return s
}

// came reports whether a clock stopped because the awaited record arrived. It is false if the step was skipped or
// the case was withdrawn.
func (c *State) came(t *ClockTime) bool {
	switch t.Name {
	case "answer":
		return len(c.Answered) > 0
	case "decide", "unique":
		return len(c.Decisions) > 0
	case "affects":
		return c.Named >= c.Affected
	}
	return !t.Never
}

// Without describes how the case continued when an awaited record never arrived.
func (s *Status) Without() string {
	if s.State == "withdrawn" {
		return "was withdrawn without it"
	}
	return "continued without it"
}

// stateAt returns the case's state at the time asOf (Unix ms). A decision becomes final when its appeal window
// expires. It is not reported as final if one of the withheld records could be an appeal.
func (c *State) stateAt(asOf int64) string {
	def := Lookup(c.Kind)
	to := def.Lapses[c.State]
	for _, k := range def.Clocks {
		if t := c.clock(k.Name); to != "" && k.Window && among(k.In, c.State) && !c.Unclear && t != nil && asOf > t.Target {
			return to
		}
	}
	return c.State
}

// Closed reports whether a record has closed the case.
func (c *State) Closed() bool { return Lookup(c.Kind).closed(c.State) }

// lost reports whether a dispute was withdrawn or unsuccessful.
func (c *State) lost() bool {
	if c.Kind != dispute.Name {
		return false
	}
	if c.State == "withdrawn" {
		return true
	}
	d := c.inForce()
	if d == nil || c.State == "appealed" || c.Unclear && !c.Closed() {
		return false
	}
	for _, finding := range d.Finding {
		if finding == "not_actual" {
			return false
		}
	}
	return true
}

// inForce returns the decision whose findings apply.
func (c *State) inForce() *Decision {
	return newest(c.Decisions, func(d *Decision) bool { return d.Outcome != "upheld" })
}

// Disputed returns the sorted hex leaf hashes of readings that are, or may be, under dispute at the time asOf (Unix
// ms). That time must not precede the newest record.
func Disputed(b Book, vehicle string, asOf int64) []string {
	var all []string
	for _, c := range b.Cases(vehicle) {
		if c.disputes(asOf) {
			all = append(all, c.readings()...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (c *State) disputes(asOf int64) bool {
	return slices.Contains([]string{"opened", "answered", "appealed"}, c.stateAt(asOf))
}

func (c *State) readings() []string {
	var all []string
	for _, t := range c.Targets {
		if t.Reading != "" {
			all = append(all, t.Reading)
		}
	}
	return all
}

// Effects lists the effects of the decisions in force on a vehicle's readings, in log order.
func Effects(b Book, vehicle string) []Effect {
	var all []Effect
	for _, t := range b.Targets(vehicle) {
		all = append(all, t.net()...)
	}
	slices.SortStableFunc(all, func(x, y Effect) int {
		return cmp.Or(cmp.Compare(x.Index, y.Index), cmp.Compare(x.Target, y.Target), cmp.Compare(x.Kind, y.Kind))
	})
	return all
}

func inOrder(b Book, vehicle string) []*State {
	all := b.Cases(vehicle)
	slices.SortFunc(all, func(x, y *State) int { return cmp.Compare(x.Index, y.Index) })
	return all
}
