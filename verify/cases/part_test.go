package cases

import "testing"

// TakesPart identifies the members involved in a case.
func TestWhoTakesPart(t *testing.T) {
	t.Parallel()
	arb := []string{"ARB"}
	late := []ClockStatus{{Name: "final", Overdue: 5}}
	dispute := Status{Kind: "dispute", State: "opened", Open: true, By: Party{Member: "a.example"}, Arbitrator: "judges.example", Authors: []string{"b.example"}}
	appealed := dispute
	appealed.State = "appealed"
	breached := dispute
	breached.Clocks = []ClockStatus{{Name: "decide", Overdue: 5, Breached: true}}
	unanswered := dispute
	unanswered.Clocks = []ClockStatus{{Name: "answer", Overdue: 5, Breached: true}, {Name: "decide"}}
	correction := Status{Kind: "correction", State: "requested", Open: true, By: Party{Member: "a.example"}, Authors: []string{"b.example"}}
	claim := Status{Kind: "warranty", State: "appealed", Open: true, By: Party{Member: "a.example"}, Decisions: []Decision{{By: Party{"maker.example", "ann"}}}}
	overdue := claim
	overdue.Clocks = late
	maker := []string{"maker.example"}
	for _, c := range []struct {
		name   string
		s      *Status
		member string
		kinds  []string
		makers []string
		want   bool
	}{
		{"who opened it", &dispute, "a.example", nil, maker, true},
		{"the author of the records concerned", &dispute, "b.example", nil, maker, true},
		{"the arbitrator that it names", &dispute, "judges.example", arb, maker, true},
		{"another arbitrator", &dispute, "others.example", arb, maker, false},
		{"another arbitrator, on appeal", &appealed, "others.example", arb, maker, true},
		{"another arbitrator, when nobody answers", &unanswered, "others.example", arb, maker, false},
		{"another arbitrator, when nobody decides", &breached, "others.example", arb, maker, true},
		{"the maker", &correction, "maker.example", nil, maker, true},
		{"a stranger", &correction, "c.example", []string{"DLR"}, maker, false},
		{"an arbitrator, while the maker may decide", &correction, "judges.example", arb, maker, false},
		{"an arbitrator, where the maker is a party", &correction, "judges.example", arb, []string{"a.example"}, true},
		{"an arbitrator, where nobody stands for the maker", &correction, "judges.example", arb, nil, true},
		{"an arbitrator, in the maker's time", &claim, "judges.example", arb, maker, false},
		{"an arbitrator, when the maker is late", &overdue, "judges.example", arb, maker, true},
	} {
		if got := c.s.TakesPart(c.member, c.kinds, c.makers); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
