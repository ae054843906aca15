package cases

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// move holds the working state while one record is applied to a case.
type move struct {
	s       Store
	r       *record.Record
	f       *Facts
	vehicle string // vehicle/... subject; empty for a campaign
	subject string // subject under which the case is stored
	hash    string // leaf hash of r, in hex
	def     *Case
	c       *State // state of the case after this record is applied
	opening bool
	touched map[string]*Standing
	also    []*State // other cases that this record changes
}

// Apply applies a record to the case that the record opens or belongs to. It ignores records that are not part of a
// case. A rejected record changes nothing. The error codes are case_unknown, case_moved, case_state, case_author,
// case_needs, case_open, case_repeated, no_change, window_closed and case_full.
//
// If f.Partial is set, Apply skips the checks that it cannot make and lists them in f.Doubts.
func Apply(s Store, r *record.Record, f *Facts) error {
	if r.Def == nil || r.Def.Case == "" {
		return nil
	}
	m := &move{s: s, r: r, f: f, hash: hex.EncodeToString(r.Hash[:]), vehicle: r.Vehicle(), touched: map[string]*Standing{}}
	if m.def = Lookup(r.Def.Case); m.def != nil && m.def.opens(r) {
		return m.open()
	}
	return m.follow()
}

// open begins a case.
func (m *move) open() error {
	b := m.r.Body
	m.opening = true
	m.subject = m.r.Subject(m.def.In)
	switch c := m.s.Case(m.subject, m.caseID()); {
	case c == nil:
	case m.def.closed(c.State):
		return fault.New("case_state", "body.case", "this "+c.Kind+" is "+m.def.States[c.State]+" for this vehicle, permanently").
			WithHint("if the vehicle is affected after all, publish a new recall")
	default:
		return m.moved(c)
	}
	m.c = &State{
		ID: m.caseID(), Kind: m.def.Name, Subject: m.subject, Opener: m.f.Author, For: b.Get("for").Str, Index: m.f.Index, Time: m.f.Time,
		Calendar: m.f.Calendar, Zone: m.f.Zone, Arbitrator: b.Get("arbitrator").Str,
	}
	if claim := b.Get("claim"); b.Has("field") {
		m.c.Claim = &Claim{Field: b.Get("field").Str, Reason: b.Get("reason").Str, Counts: countsOf(claim)}
	} else {
		m.c.Says = claim.Str
	}
	if err := m.targets(); err != nil {
		return err
	}
	switch first := m.c.Targets; {
	case len(first) == 1 && m.hidden():
		// The case's target record is withheld, so the permitted next steps cannot be determined.
		m.c.Unclear = true
	case len(first) > 0 && m.gap(first[0].Index):
		m.f.doubt("earlier withheld records may contain a decision on the same target")
	}
	return m.step()
}

// follow applies a record to an existing case.
func (m *move) follow() error {
	id := m.r.Body.Get("case").Str
	for _, subject := range m.r.Subjects {
		c := m.s.Case(subject, id)
		if c == nil || m.c != nil && c.Kind != m.r.Def.Case || c.Kind == recall.Name && m.r.Def.Case == c.Kind && !m.r.Lists(c.Campaign) {
			continue
		}
		m.subject, m.c = subject, c
		if strings.HasPrefix(subject, "vehicle/") {
			m.vehicle = subject
		}
	}
	if m.c == nil {
		if m.mayBeHidden(id) {
			return m.unseen()
		}
		return fault.New("case_unknown", "body.case", id+" opened no case of this vehicle").
			WithHint("get the case ID from milepost case list VIN, and use the same vehicle in the record")
	}
	if m.def = Lookup(m.c.Kind); m.r.Def.Case != Any && m.r.Def.Case != m.c.Kind {
		e := fault.New("case_state", "type", fmt.Sprintf("a %s case does not accept %s", m.c.Kind, m.r.Type))
		if m.r.Def.Case == recall.Name {
			e = e.WithHint("the manufacturer must first add this vehicle to the recall with recall.affects/1")
		}
		return e
	}
	if prev := m.r.Body.Get("prev").Str; prev != m.c.Last {
		if !m.f.Find(m.c.Subject, prev).Hidden {
			return m.moved(m.c)
		}
		m.c.Unclear = true
	}
	switch {
	case m.c.Unclear:
		m.f.doubt("a record of its case is withheld")
	case m.gap(m.c.LastIndex):
		m.f.doubt("earlier withheld records may belong to its case")
	}
	return m.step()
}

// mayBeHidden reports whether the case's opening record may be withheld.
func (m *move) mayBeHidden(id string) bool {
	if m.def != nil && m.def.Under != "" {
		m.subject = m.r.Subject(m.def.In)
		return m.gap(0)
	}
	return slices.ContainsFunc(m.r.Subjects, func(s string) bool { return m.f.Find(s, id).Hidden })
}

func (m *move) moved(c *State) error {
	return fault.New("case_moved", "body.prev", "the newest record of the case is "+c.Last).
		WithHint("review the newer records, then sign again with that hash in the prev field")
}

// gap reports whether the case's history has withheld records between the given log index and this record.
func (m *move) gap(from uint64) bool { return m.f.Gap != nil && m.f.Gap(m.subject, from, m.f.Index) }

// step finds the transition, checks its author and requirements, and applies it.
func (m *move) step() error {
	st, err := m.find()
	if err != nil {
		return err
	}
	for need := range strings.FieldsSeq(st.Needs) {
		name, arg, _ := strings.Cut(need, ":")
		if err := needs[name](m, arg); err != nil {
			return err
		}
	}
	from := m.c.State
	if st.To != "" {
		m.c.State = st.To
	}
	if m.clocks(m.c, m.def, from); len(m.c.Clocks) > maxClocks {
		return fault.New("case_full", "type", "this case has changed state too many times").WithHint("decide or withdraw the case")
	}
	if m.def.settle != nil {
		if err := m.def.settle(m); err != nil {
			return err
		}
	}
	there, err := m.arrive()
	if err != nil {
		return err
	}
	m.c.Last, m.c.LastIndex = m.hash, m.f.Index
	// All checks have passed; store the changes.
	m.s.SetCase(m.subject, m.c)
	for _, c := range m.also {
		m.s.SetCase(c.Subject, c)
	}
	for _, t := range m.touched {
		m.s.SetTarget(m.vehicle, t)
	}
	if there != nil {
		m.s.SetTarget(m.newVehicle(), there)
	}
	return nil
}

// unseen applies a record whose case is not in the proof file. If the record moves a reading from another vehicle to
// this vehicle, the move still takes effect. The record's author must then be entitled to decide corrections for the
// other vehicle.
func (m *move) unseen() error {
	m.f.doubt("the record that opened its case is not shown")
	if m.r.Type != rectype.RecordReattributed {
		return nil
	}
	m.def = correction
	for _, v := range m.r.Vehicles() {
		if v != m.newVehicle() {
			m.vehicle = v
		}
	}
	if !m.is("maker:support|ARB:arbitrator") {
		return m.refuseAuthor(&Step{On: m.r.Type}, "allowed authors: "+partyWords["maker:support"]+", or "+partyWords["ARB:arbitrator"])
	}
	there, err := m.arrive()
	if err == nil && there != nil {
		m.s.SetTarget(m.newVehicle(), there)
	}
	return err
}

// find returns the first step that matches the case's state and this event, and checks the author. If records are
// withheld, the state is unknown. In that case, find considers every state and returns the first step that the
// author may take.
func (m *move) find() (*Step, error) {
	event := eventOf(m.r)
	var takes []string
	var refused error
	for i := range m.def.Steps {
		st := &m.def.Steps[i]
		if (st.From == "") != m.opening || !among(st.From, m.c.State) && !m.c.Unclear {
			continue
		}
		if (st.On == m.r.Type || st.On == event) && m.holds(st.If) {
			err := m.who(st)
			if err == nil || !m.c.Unclear {
				return st, err
			}
			refused = cmp.Or(refused, err)
		}
		if !slices.Contains(takes, st.On) {
			takes = append(takes, st.On)
		}
	}
	if refused != nil {
		return nil, refused
	}
	e := fault.New("case_state", "type", fmt.Sprintf("the %s is %s: it does not accept %s", m.def.Name, m.def.States[m.c.State], strings.TrimSuffix(event, ":")))
	if len(takes) == 0 {
		return nil, e.WithHint("the case is closed; a new one may be opened")
	}
	return nil, e.WithHint("the case accepts: " + strings.Join(takes, ", "))
}

// holds evaluates the named condition.
func (m *move) holds(condition string) bool {
	name, arg, _ := strings.Cut(condition, ":")
	return name == "" || conditions[name](m, arg)
}

// clocks starts, pauses, resumes and ends the case's clocks after a change of state.
func (m *move) clocks(c *State, kind *Case, from string) {
	for _, def := range kind.Clocks {
		was, is := from != "" && among(def.In, from), among(def.In, c.State)
		stood, stands := from != "" && among(def.Stands, from), among(def.Stands, c.State)
		t := newest(c.Clocks, func(t *ClockTime) bool { return t.Name == def.Name && t.Met == 0 })
		switch {
		case t != nil && was && stands:
			m.pause(c, t, def)
		case t != nil && stood && is:
			m.resume(c, t, def)
		case t != nil && (was || stood) && !is && !stands:
			t.Met, t.Never = m.f.Time, c.State == "withdrawn"
		case is && !was && m.holds(def.If):
			c.Clocks = append(c.Clocks, m.set(c, def))
		}
	}
}

// pause stops a clock and counts its remaining days using the current calendar.
func (m *move) pause(c *State, t *ClockTime, def Clock) {
	days := m.f.calendar(c)
	t.Paused = m.f.Time
	t.TargetLeft, t.BreachLeft = days.Left(t.Paused, t.Target, def.Working), days.Left(t.Paused, t.Breach, def.Working)
}

// resume restarts a clock with its remaining days. An overdue deadline stays overdue.
func (m *move) resume(c *State, t *ClockTime, def Clock) {
	days := m.f.calendar(c)
	if t.Target >= t.Paused {
		t.Target = days.Due(m.f.Time, t.TargetLeft, def.Working)
	}
	if t.Breach >= t.Paused {
		t.Breach = days.Due(m.f.Time, t.BreachLeft, def.Working)
	}
	t.Paused, t.TargetLeft, t.BreachLeft = 0, 0, 0
}

func (m *move) set(c *State, def Clock) ClockTime {
	days := m.f.calendar(c)
	due := func(bound string) int64 {
		return days.Due(m.f.Time, m.f.bound(c.Kind+"_"+def.Name+"_"+bound), def.Working)
	}
	t := ClockTime{Name: def.Name, Set: m.f.Time, Window: def.Window, Rules: m.f.Rules}
	if def.Window {
		t.Target = due("window")
	} else {
		t.Target, t.Breach = due("target"), due("breach")
	}
	return t
}

// clock returns the most recent clock with this name, or nil.
func (c *State) clock(name string) *ClockTime {
	return newest(c.Clocks, func(t *ClockTime) bool { return t.Name == name })
}

// newest returns the last matching element of a list in log order, or nil.
func newest[T any](list []T, fits func(*T) bool) *T {
	for i := range slices.Backward(list) {
		if fits(&list[i]) {
			return &list[i]
		}
	}
	return nil
}

// standing loads the Standing of a target record, and schedules it to be stored together with the case.
func (m *move) standing(hash string) *Standing {
	t := m.touched[hash]
	if t == nil {
		if t = m.s.Target(m.vehicle, hash); t == nil {
			t = &Standing{Hash: hash}
		}
		m.touched[hash] = t
	}
	return t
}
