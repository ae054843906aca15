package cases

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/record/jcs"
)

// Whom names the eligible members and omits excluded ones.
func TestWhom(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		play  func(*stage) string
		event string
		want  string
	}{
		{filed, "warranty.status/1:registered", "maker.example (support)"},
		{appealing, "warranty.appeal_decided/1:granted", "maker.example (support)"},
		{later(appealing, 30), "warranty.appeal_decided/1:granted", "maker.example (support) or an arbitrator of any arbitration body"},
		{requestedByMaker, "correction.decided/1:accepted", "an arbitrator of any arbitration body"},
		{opened, "dispute.answered/1", "dealer.example"},
		{opened, "dispute.decided/1", "an arbitrator of arbiter.example"},
		{inPart, "warranty.job_report/1", "dealer.example"},
	} {
		g := newStage(t)
		id := c.play(g)
		all := g.statuses()
		s := &all[slices.IndexFunc(all, func(s Status) bool { return s.Case == id })]
		got := ""
		for _, p := range Next(s) {
			if p.Type == typeOf(c.event) && (p.Outcome == "" || p.Type+":"+p.Outcome == c.event) {
				got = s.Whom(&p, g.makers)
			}
		}
		if got != c.want {
			t.Errorf("%s of %s is for %q, not %q", c.event, s.State, got, c.want)
		}
	}
}

// Tell summarises a case from its opening record.
func TestTell(t *testing.T) {
	t.Parallel()
	line := obj("pay", "warranty", "work_type", "cooling", "complaint", "loses coolant")
	g := newStage(t)
	body := claim(g.reads("dealer.example", 48_210)).With("lines", jcs.Array(line, line.With("work_type", jcs.Text("air_con")), line, line, line))
	s := Status{Kind: "warranty"}
	s.Tell(g.write("dealer.example", "warranty.claim/1", body, more{on: []string{shop}}))
	if want := "cooling (loses coolant), air con (loses coolant), cooling (loses coolant), 2 lines more"; s.Order != "W-1" || s.Matter != want {
		t.Errorf("%q: %q", s.Order, s.Matter)
	}
}
