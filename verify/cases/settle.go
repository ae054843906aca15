package cases

import (
	"encoding/hex"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func countsOf(v jcs.Value) Counts {
	c := Counts{Unit: v.Get("unit").Str, EventTime: v.Get("event_time").Str}
	if n := v.Get("value"); n.Kind == jcs.Int {
		c.Value = &n.Int
	}
	return c
}

// present holds the current values of a reading, including any corrections.
type present struct {
	value     *int64
	unit      string
	eventTime string
	out       bool // the reading is excluded
}

// now returns the current values of the reading that the case concerns, before this record is applied.
func (m *move) now() present {
	var p present
	t := m.c.Targets[0]
	if r := m.f.Find("", t.Hash).Record; r != nil {
		c := countsOf(r.Body)
		p = present{value: c.Value, unit: c.Unit, eventTime: r.Envelope.Get("event_time").Str}
	}
	for _, e := range m.standing(t.Hash).net() {
		switch e.Kind {
		case Excluded:
			p.out = true
		case Replaced:
			p = p.with(Counts{e.Value, e.Unit, e.EventTime})
		}
	}
	return p
}

func (p present) with(c Counts) present {
	if c.Value != nil {
		p.value = c.Value
	}
	if c.Unit != "" {
		p.unit = c.Unit
	}
	if c.EventTime != "" {
		p.eventTime = c.EventTime
	}
	return p
}

// equals reports whether the requested correction would leave the reading unchanged.
func (p present) equals(c Counts) bool {
	n := p.with(c)
	return !p.out && n.unit == p.unit && n.eventTime == p.eventTime && n.mm() == p.mm() && (n.value == nil) == (p.value == nil)
}

func (p present) mm() int64 {
	if p.value == nil {
		return 0
	}
	return *p.value * scalar.Length(p.unit)
}

// change returns the number of millimetres by which the requested correction would raise the reading.
func (p present) change(c Counts) int64 { return p.with(c).mm() - p.mm() }

// hidden reports whether the first target is withheld.
func (m *move) hidden() bool { return m.f.Find("", m.c.Targets[0].Hash).Hidden }

// selfCorrection reports whether an author may correct its own reading without a decision. Only a reading's
// first correction qualifies, and only within correction_self_window. Once correction_self_hours have passed, the
// correction must not lower the mileage.
func selfCorrection(m *move, _ string) bool {
	t := m.c.Targets[0]
	if !m.wroteTarget(m.f.Author.Member) || m.r.Body.Has("after") || m.standing(t.Hash).Last != "" || m.aboutVehicle() || m.f.Time > m.selfEnd() {
		return false
	}
	if m.f.Time-t.Time <= m.f.bound("correction_self_hours")*3600_000 {
		return true
	}
	now := m.now()
	return m.c.Claim.Counts != (Counts{}) && now.value != nil && now.change(m.c.Claim.Counts) >= -m.f.Tolerance[now.unit]
}

// selfEnd returns the end of the self-correction window.
func (m *move) selfEnd() int64 {
	return m.f.calendar(m.c).Due(m.c.Targets[0].Time, m.f.bound("correction_self_window"), false)
}

func settleCorrection(m *move) error {
	reading := m.c.Targets[0].Hash
	if !m.def.closed(m.c.State) {
		if m.opening {
			m.standing(reading).Open = m.c.ID
		}
		return nil
	}
	t := m.standing(reading)
	if t.Open == m.c.ID {
		t.Open = ""
	}
	if m.c.State == "withdrawn" {
		return nil
	}
	t.Last, t.Case = m.hash, m.c.ID
	m.c.Decisions = append(m.c.Decisions, Decision{Hash: m.hash, By: m.f.Author, Index: m.f.Index, Time: m.f.Time, Outcome: m.c.State})
	if m.c.State == "rejected" {
		return nil
	}
	e := m.effect(Replaced, reading)
	counts := countsOf(m.r.Body.Get("effective"))
	if m.opening {
		counts = m.c.Claim.Counts
	}
	switch {
	case m.r.Type == rectype.RecordReattributed:
		e.Kind, e.Reason = Excluded, "wrong_vehicle"
	case counts == (Counts{}):
		e.Kind, e.Reason = Excluded, "duplicate"
	default:
		e.Value, e.Unit, e.EventTime = counts.Value, counts.Unit, counts.EventTime
	}
	if err := t.add(e); err != nil {
		return err
	}
	if a := m.r.Body.Get("admits"); a.Kind == jcs.Object {
		e := m.effect(Admitted, "")
		c := countsOf(a)
		e.Value, e.Unit, e.EventTime, e.Precision, e.Author = c.Value, c.Unit, c.EventTime, a.Get("precision").Str, m.f.Author.Member
		return t.add(e)
	}
	return nil
}

func settleDispute(m *move) error {
	switch m.r.Type {
	case rectype.DisputeAnswered:
		m.c.Answered = append(m.c.Answered, m.f.Author)
	case rectype.DisputeDecided, rectype.DisputeAppealDecided:
		return m.findings(m.r.Body.Get("outcome").Str)
	}
	return nil
}

// findings applies the findings of a decision to the disputed records.
func (m *move) findings(outcome string) error {
	d := Decision{Hash: m.hash, By: m.f.Author, Index: m.f.Index, Time: m.f.Time, Outcome: outcome, Finding: map[string]string{}}
	for _, f := range m.r.Body.Get("findings").List {
		d.Finding[f.Get("target").Str] = f.Get("finding").Str
	}
	m.c.Decisions = append(m.c.Decisions, d)
	if outcome == "upheld" {
		return nil // the original findings remain in force
	}
	for _, t := range m.c.Targets {
		if t.Reading != "" {
			m.standing(t.Reading).drop(m.c.ID) // an appeal replaces the earlier findings
		}
	}
	for _, f := range m.r.Body.Get("findings").List {
		if err := m.finding(f); err != nil {
			return err
		}
	}
	return nil
}

func (m *move) finding(f jcs.Value) error {
	i := slices.IndexFunc(m.c.Targets, func(t Target) bool { return t.Hash == f.Get("target").Str })
	target := m.c.Targets[i]
	if target.Reading == "" {
		return nil // the target does not affect the mileage
	}
	t := m.standing(target.Reading)
	counts := countsOf(f.Get("effective"))
	e := m.effect(Confirmed, target.Reading)
	switch finding := f.Get("finding").Str; {
	case finding == "undetermined":
		return nil
	case finding == "actual" && (target.Decided != "" || target.odometerChange()):
		t.Last, t.Case = m.hash, m.c.ID
		return nil // the disputed record remains in force
	case finding == "actual":
	case counts != (Counts{}):
		e.Kind, e.Value, e.Unit, e.EventTime = Replaced, counts.Value, counts.Unit, counts.EventTime
	case target.Decided != "":
		e.Kind, e.Reason = undone, target.Decided
	default:
		e.Kind, e.Reason = Excluded, "not_actual"
	}
	t.Last, t.Case = m.hash, m.c.ID
	return t.add(e)
}

// newVehicle returns the vehicle that a reading is reattributed to, or "".
func (m *move) newVehicle() string {
	if to := m.r.Body.Get("to_vehicle").Str; to != "" && m.r.Type == rectype.RecordReattributed {
		return record.VehicleSubject(to)
	}
	return ""
}

// arrive handles a decision that moves a reading to another vehicle. It returns the Standing to store under that
// vehicle, or nil if no reading is moved.
func (m *move) arrive() (*Standing, error) {
	to := m.newVehicle()
	if to == "" {
		return nil, nil
	}
	reading, err := m.r.Carried()
	if err != nil {
		return nil, err
	}
	hash := hex.EncodeToString(reading.Hash[:])
	t := m.s.Target(to, hash)
	if t == nil {
		t = &Standing{Hash: hash}
	}
	e := m.effect(Reattributed, hash)
	e.Note = string(reading.Note)
	return t, t.add(e)
}

func (m *move) effect(kind, target string) Effect {
	return Effect{Target: target, By: m.hash, Case: m.caseID(), Index: m.f.Index, Kind: kind}
}

func (m *move) caseID() string {
	if id := m.r.Body.Get("case").Str; id != "" {
		return id
	}
	return m.hash
}

// add appends an effect. When maxDecisions is reached, it discards superseded effects. An appeal cannot restore a
// discarded effect.
func (t *Standing) add(e Effect) error {
	if len(t.Effects) >= maxDecisions {
		all := t.net()
		t.Effects = all[:0]
		for i, old := range all {
			if !slices.ContainsFunc(all[i+1:], old.coveredBy) {
				t.Effects = append(t.Effects, old)
			}
		}
	}
	if len(t.Effects) >= maxDecisions {
		return fault.New("case_full", "body", "too many decisions are in force on this reading")
	}
	t.Effects = append(t.Effects, e)
	return nil
}

// coveredBy reports whether a later effect completely supersedes e.
func (e Effect) coveredBy(by Effect) bool {
	return e.Kind == Replaced && by.Kind == Replaced &&
		(e.Value == nil || by.Value != nil) && (e.Unit == "" || by.Unit != "") && (e.EventTime == "" || by.EventTime != "")
}

// drop removes the effects of one case.
func (t *Standing) drop(id string) {
	t.Effects = slices.DeleteFunc(t.Effects, func(e Effect) bool { return e.Case == id })
}

// net returns the effects that remain after later decisions have overridden or undone earlier ones.
func (t *Standing) net() []Effect {
	var left []Effect
	for i, e := range t.Effects {
		if e.Kind == undone || slices.ContainsFunc(t.Effects[i:], func(by Effect) bool { return by.Kind == undone && by.Reason == e.Case }) {
			continue
		}
		left = slices.DeleteFunc(left, func(before Effect) bool {
			switch e.Kind {
			case Replaced, Excluded:
				return before.Kind == Excluded || before.Kind == Confirmed || before.Kind == Replaced && e.Kind == Excluded
			case Confirmed:
				return before.Kind == Excluded || before.Kind == Confirmed
			}
			return false
		})
		left = append(left, e)
	}
	return left
}

func logTime(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05Z") }
