package cases

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// In every state, Next lists exactly the steps and authors that Apply accepts.
func TestNextAgreesWithApply_Long(t *testing.T) {
	t.Parallel()
	for _, sc := range scenes {
		for event, body := range bodies {
			if kind := record.Lookup(typeOf(event)).Case; kind != Any && kind != sc.kind {
				continue // TestEveryStateEventAndPlayer covers events from other kinds of case
			}
			listed := listedStep(sc, t, event)
			var g *stage
			var id string
			var taken []string
			for _, who := range slices.Sorted(maps.Keys(players)) {
				if g == nil {
					g = newStage(t)
					id = sc.play(g)
				}
				r := g.write(who, typeOf(event), body(g, id), more{attach: papers, refs: g.refs(), on: g.place(typeOf(event), id)})
				f := g.facts(r)
				m := &move{f: f, c: g.caseOf(id), vehicle: car, s: g.store}
				offered, opened := g.offered(id, f, event)
				err := g.add(r)
				if opened && offered != (err == nil) {
					t.Errorf("%s %s: %s by %s is offered: %v, and accepted: %v", sc.kind, sc.state, event, who, offered, err)
				}
				if err == nil {
					taken = append(taken, who)
				}
				if listed == nil {
					continue
				}
				now := f.Time
				if soon := listed.From > now; soon && err == nil {
					t.Errorf("%s %s: %s by %s comes before %s", sc.kind, sc.state, event, who, logTime(listed.From))
				} else if soon {
					continue
				}
				if listed.Until != 0 && now > listed.Until {
					t.Errorf("%s %s: %s is listed after its window", sc.kind, sc.state, event)
				}
				st := listed.step
				named := (m.is(st.Who) || m.is(st.Else) && m.noEligibleManufacturer(st.Not)) && !m.is(st.Not)
				if named != (err == nil) {
					t.Errorf("%s %s: %s by %s: %v (%s), but that they are among %q is %v", sc.kind, sc.state, event, who, err, fault.Code(err), listed.Who, named)
				}
				if err == nil {
					g = nil // the case has changed, so build it again
				}
			}
			// A step that is only premature is listed with its earliest time.
			if later := listed != nil && listed.From > 0 && len(taken) == 0; !later && (listed != nil) != (len(taken) > 0) {
				t.Errorf("%s %s: %s is listed: %v, but is accepted from %v", sc.kind, sc.state, event, listed != nil, taken)
			}
		}
	}
}

// offered reports whether Turn offers an event to the author in f.
func (g *stage) offered(id string, f *Facts, event string) (offered, opened bool) {
	all := g.statuses()
	i := slices.IndexFunc(all, func(s Status) bool {
		return s.Case == id && (s.Kind != "campaign" || typeOf(event) == "recall.closed/1")
	})
	if i < 0 {
		return false, false
	}
	s := &all[i]
	turn := s.Turn(&Actor{f.Author, f.Kinds, f.Roles}, g.makers, f.Time)
	return slices.ContainsFunc(slices.Concat(turn.Next, turn.Also), func(p Possible) bool {
		return p.Type == typeOf(event) && (p.Outcome == "" || p.Type+":"+p.Outcome == event)
	}), true
}

// Turn separates awaited steps and their deadline from optional steps.
func TestTurn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		play       func(*stage) string
		who        string // "" for everybody
		next, also string // types
		due        string // clock
	}{
		{requested, "maker.example:ann", "correction.decided/1 correction.decided/1", "case.message/1", "decide"},
		{requested, "garage.example", "", "case.evidence/1 case.message/1 case.withdrawn/1", ""},
		{opened, "dealer.example", "dispute.answered/1", "case.evidence/1 case.message/1", "answer"},
		{opened, "", "dispute.answered/1", "case.evidence/1 case.message/1 case.withdrawn/1", "answer"},
		{appealed, "umpire.example:ute", "dispute.appeal_decided/1", "", "final"},
		{appealed, "arbiter.example:ada", "", "case.message/1", ""},
	} {
		g := newStage(t)
		id := c.play(g)
		all := g.statuses()
		s := &all[slices.IndexFunc(all, func(s Status) bool { return s.Case == id })]
		var who *Actor
		if c.who != "" {
			member, actor, _ := strings.Cut(c.who, ":")
			who = &Actor{Party{member, actor}, players[c.who].kinds, players[c.who].roles}
		}
		turn := s.Turn(who, g.makers, g.now.UnixMilli())
		types := func(all []Possible) string {
			var names []string
			for _, p := range all {
				names = append(names, p.Type)
			}
			return strings.Join(names, " ")
		}
		due := int64(0)
		if k := s.clock(c.due); k != nil {
			due = k.Target
		}
		if types(turn.Next) != c.next || types(turn.Also) != c.also || turn.Due != due {
			t.Errorf("%s %s for %q: next %q, also %q, due %d; want %q, %q, %d", s.Kind, s.State, c.who, types(turn.Next), types(turn.Also), turn.Due, c.next, c.also, due)
		}
	}
}

// Every awaited step has a task description.
func TestTodo(t *testing.T) {
	t.Parallel()
	for _, sc := range scenes {
		g := newStage(t)
		id := sc.play(g)
		for _, s := range g.statuses() {
			turn := s.Turn(nil, g.makers, g.now.UnixMilli())
			for _, p := range slices.Concat(turn.Next, turn.Later) {
				if s.Case == id && s.Todo(&p) == "" {
					t.Errorf("%s %s: %s has no words", s.Kind, s.State, p.Type)
				}
			}
		}
	}
}

// listedStep is the step that Next lists for an event in a scene, nil if none.
func listedStep(sc scene, t *testing.T, event string) (found *Possible) {
	t.Helper()
	g := newStage(t)
	id := sc.play(g)
	all := g.statuses()
	i := slices.IndexFunc(all, func(s Status) bool { return s.Case == id })
	if all[i].Last != g.caseOf(id).Last {
		t.Errorf("%s %s: the newest record is not said", sc.kind, sc.state)
	}
	if next := Next(&all[i]); len(next) > 0 && !all[i].Open && all[i].State != "decided" && all[i].State != "remedied" {
		t.Errorf("%s %s is closed but accepts %v", sc.kind, sc.state, next)
	}
	typ, outcome, _ := strings.Cut(event, ":")
	for _, p := range Next(&all[i]) {
		if p.Type == typ && p.Outcome == outcome {
			if found != nil {
				t.Errorf("%s %s: %s is listed twice", sc.kind, sc.state, event)
			}
			found = &p
		}
	}
	return found
}

func wrongCar(g *stage) string {
	body := request(g.reads("dealer.example", 48_210), "", 0).With("claim", obj()).With("field", jcs.Text("vehicle")).With("reason", jcs.Text("wrong_vehicle"))
	return g.does("garage.example", "correction.requested/1", body, more{attach: papers})
}

// A step's description names its authors and requirements.
func TestNextInWords(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		play  func(*stage) string
		event string
		want  Possible
	}{
		{requested, "correction.decided/1:accepted", Possible{
			Who: "the manufacturer's support; if the manufacturer is a party or not a member: an arbitrator of any arbitration body",
			Not: []string{"dealer.example", "garage.example"}, Then: "in force",
			Needs: []string{"no newer decision on the reading", "effective: the corrected values", "to lower the mileage, an attachment or a record in refs no newer than the reading"},
		}},
		{wrongCar, "record.reattributed/1", Possible{
			Who: "the manufacturer's support; if the manufacturer is a party or not a member: an arbitrator of any arbitration body",
			Not: []string{"dealer.example", "garage.example"}, Then: "in force", Needs: []string{"no newer decision on the reading", "the reading's note"},
		}},
		{opened, "dispute.answered/1", Possible{
			Who: "dealer.example (wrote the records concerned)", Needs: []string{"attachment of kind answer for a denial"}, Then: "open, answered",
		}},
		{opened, "dispute.decided/1", Possible{
			Who: "an arbitrator of arbiter.example, once the deadline is breached, an arbitrator of any arbitration body", Not: []string{"dealer.example", "fleet.example"},
			Needs: []string{"attachment of kind decision", "a finding for each target"}, Then: "decided, may be appealed",
		}},
		{opened, "case.message/1", Possible{
			Who:   "fleet.example (opened it), dealer.example (wrote the records concerned), the vehicle's manufacturer, an insurer that may read it, an arbitrator of arbiter.example",
			Needs: []string{"an attachment"},
		}},
		{appealed, "dispute.appeal_decided/1", Possible{
			Who: "an arbitrator of any arbitration body", Not: []string{"arbiter.example, ada", "dealer.example", "fleet.example"},
			Needs: []string{"a different member from the first decision, if the rules require it", "attachment of kind decision", "a finding for each target"},
			Then:  "decided, final",
		}},
	} {
		got := listedStep(scene{play: c.play}, t, c.event)
		if got == nil || got.Who != c.want.Who || got.Then != c.want.Then || !slices.Equal(got.Not, c.want.Not) || !slices.Equal(got.Needs, c.want.Needs) {
			t.Errorf("%s: %+v, want %+v", c.event, got, c.want)
		}
	}
	if got := listedStep(scene{play: wrongCar}, t, "correction.decided/1:accepted"); got != nil {
		t.Errorf("a reading of another vehicle is not corrected, yet %+v is listed", got)
	}
	s := Status{By: Party{Member: "a"}, Authors: []string{"b"}, Answered: []Party{{Member: "c"}}, Decisions: []Decision{{By: Party{Member: "d"}}}}
	for _, c := range Kinds() {
		for _, st := range c.Steps {
			for party := range strings.SplitSeq(st.Who+"|"+st.Else, "|") {
				if party != "" && partyWords[party] == "" {
					t.Errorf("there are no words for %q", party)
				}
			}
			for party := range strings.SplitSeq(st.Not, "|") {
				if party != "" && len(s.excluded(party)) == 0 {
					t.Errorf("nobody is excluded as %q", party)
				}
			}
		}
	}
}

// A rejection names the allowed authors, or explains how to meet the requirement.
func TestRefusalsSayWhatToDo(t *testing.T) {
	t.Parallel()
	const decides = "allowed authors: the manufacturer's support; if the manufacturer is a party or not a member: " +
		"an arbitrator of any arbitration body; but not dealer.example or garage.example"
	for _, c := range []struct {
		code, who, typ string
		body           func(g *stage) jcs.Value
		hint           string
	}{
		{"case_author", "maker.example:bob", "correction.decided/1", func(g *stage) jcs.Value { return g.decision(requested(g), "rejected", 0) }, decides},
		{"case_author", "umpire.example:ute", "correction.decided/1", func(g *stage) jcs.Value { return g.decision(requestedByMaker(g), "rejected", 0) }, ""},
		{"case_author", "maker.example:ann", "correction.decided/1", func(g *stage) jcs.Value { return g.decision(requestedByMaker(g), "rejected", 0) },
			"a party cannot decide its own case; allowed authors: the manufacturer's support"},
		{"case_author", "fleet.example", "dispute.answered/1", func(g *stage) jcs.Value { return g.step(opened(g), "position", "denies") },
			"allowed authors: dealer.example (wrote the records concerned)"},
		{"case_author", "fleet.example", "correction.requested/1", func(g *stage) jcs.Value { return request(g.reads("dealer.example", 48_210), "", 50_000) },
			"allowed authors: dealer.example (wrote the records concerned), any dealer, any inspection body"},
		{"case_needs", "garage.example", "correction.requested/1", func(g *stage) jcs.Value { return request(g.reads("dealer.example", 48_210), "", 50_000) },
			"--attach invoice=FILE"},
		{"case_needs", "fleet.example", "dispute.opened/1", func(g *stage) jcs.Value { return complaint("arbiter.example", g.reads("dealer.example", 48_210)) },
			"--attach claim=FILE"},
		{"case_unknown", "garage.example", "case.evidence/1", func(g *stage) jcs.Value { return g.step(strings.Repeat("7", 64)) }, "milepost case list VIN"},
	} {
		g := newStage(t)
		var m more
		if c.code == "case_author" || c.code == "case_unknown" {
			m.attach = papers
		}
		body := c.body(g)
		if c.hint == "" { // control: an allowed author succeeds
			g.does(c.who, c.typ, body, m)
			continue
		}
		err := g.refused(c.code, c.who, c.typ, body, m)
		if hint := fault.Hint(err); !strings.Contains(hint, c.hint) || strings.Contains(hint, "'s member") || strings.Contains(hint, ":support") {
			t.Errorf("%s by %s: the hint is %q", c.typ, c.who, hint)
		}
	}
}
