package cases

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record/jcs"
)

// Findings apply immediately, and an appeal replaces them.
func TestDisputeThroughAppeal(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	high := g.reads("dealer.example", 90_000)
	low := g.reads("dealer.example", 48_210)
	gone := g.reads("inspect.example", 48_215)
	papers := more{attach: papers}
	id := g.does("fleet.example", "dispute.opened/1", complaint("arbiter.example", high, low, gone), papers)
	if got := Disputed(g.store, car, g.now.UnixMilli()); !slices.Equal(got, sorted(high, low, gone)) {
		t.Errorf("disputed are %v", got)
	}
	g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "admits"), more{})
	g.does("inspect.example", "dispute.answered/1", g.step(id, "position", "denies"), papers)
	partly := found(high, "actual", 0, low, "not_actual", 90_100)
	g.refused("case_needs", "arbiter.example:ada", "dispute.decided/1", g.ruling(id, partly), papers)
	twice := found(high, "actual", 0, low, "not_actual", 90_100, id, "actual", 0)
	g.refused("case_needs", "arbiter.example:ada", "dispute.decided/1", g.ruling(id, twice), papers)
	all := found(high, "actual", 0, low, "not_actual", 90_100, gone, "not_actual", 0)
	g.refused("case_needs", "arbiter.example:ada", "dispute.decided/1", g.ruling(id, all), more{attach: []string{"claim"}})
	g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, all), papers)
	g.effect("confirmed, excluded not_actual, replaced 90100")
	if got := Disputed(g.store, car, g.now.UnixMilli()); got != nil {
		t.Errorf("after the decision disputed are %v", got)
	}
	// A second decision is rejected.
	g.refused("case_state", "arbiter.example:ada", "dispute.decided/1", g.ruling(id, all), papers)
	g.does("inspect.example", "dispute.appealed/1", g.step(id), papers)
	g.effect("confirmed, excluded not_actual, replaced 90100")
	if got := Disputed(g.store, car, g.now.UnixMilli()); len(got) != 3 {
		t.Errorf("under appeal disputed are %v", got)
	}
	after := found(high, "undetermined", 0, low, "not_actual", 90_200, gone, "actual", 0)
	g.does("umpire.example:ute", "dispute.appeal_decided/1", g.ruling(id, after).With("outcome", jcs.Text("partly")), papers)
	g.state(id, "final")
	g.effect("confirmed, replaced 90200")
}

func TestUpheldLeavesTheDecision(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	id := appealed(g)
	g.does("umpire.example:ute", "dispute.appeal_decided/1",
		g.ruling(id, found(g.target(id), "actual", 0)).With("outcome", jcs.Text("upheld")), more{attach: papers})
	g.effect("replaced 150000")
}

// If the rules require it, a different member must decide the appeal.
func TestAppealByAnotherMember(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	g.edit = func(f *Facts) { f.Bounds["dispute_appeal_other_member"] = 1 }
	id := appealed(g)
	body := g.ruling(id, found(g.target(id), "actual", 0)).With("outcome", jcs.Text("granted"))
	g.refused("case_author", "arbiter.example:abe", "dispute.appeal_decided/1", body, more{attach: papers})
	g.does("umpire.example:ute", "dispute.appeal_decided/1", body, more{attach: papers})
}

// A disputed decision can be confirmed, reversed or replaced.
func TestDisputeAboutADecision(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		outcome, finding string
		effective        int
		want             string
	}{
		{"accepted", "actual", 0, "replaced 150000"},
		{"accepted", "undetermined", 0, "replaced 150000"},
		{"accepted", "not_actual", 0, ""},
		{"accepted", "not_actual", 60_000, "replaced 150000, replaced 60000"},
		{"rejected", "actual", 0, ""},
		{"rejected", "not_actual", 150_000, "replaced 150000"},
	} {
		g := newStage(t)
		correction := requested(g)
		reading := g.target(correction)
		decision := g.does("maker.example:ann", "correction.decided/1", g.decision(correction, c.outcome, 150_000), more{})
		id := g.does("garage.example", "dispute.opened/1", complaint("arbiter.example", decision), more{attach: papers})
		if got := Disputed(g.store, car, g.now.UnixMilli()); !slices.Equal(got, []string{reading}) {
			t.Errorf("disputed is %v", got)
		}
		g.refused("case_author", "dealer.example", "dispute.answered/1", g.step(id, "position", "admits"), more{})
		g.does("maker.example:ann", "dispute.answered/1", g.step(id, "position", "no_knowledge"), more{})
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(decision, c.finding, c.effective)), more{attach: papers})
		if got := g.effects(); got != c.want {
			t.Errorf("%s, then %s %d: %q, want %q", c.outcome, c.finding, c.effective, got, c.want)
		}
	}
}

// An appeal reverses the first decision completely, restoring a correction that it undid.
func TestAnAppealRestoresACorrection(t *testing.T) {
	t.Parallel()
	for finding, want := range map[string]string{"actual": "replaced 150000", "undetermined": "replaced 150000", "not_actual": ""} {
		g := newStage(t)
		papers := more{attach: papers}
		correction := requested(g)
		decision := g.does("maker.example:ann", "correction.decided/1", g.decision(correction, "accepted", 150_000), papers)
		id := g.does("garage.example", "dispute.opened/1", complaint("arbiter.example", decision), papers)
		g.does("maker.example:ann", "dispute.answered/1", g.step(id, "position", "denies"), papers)
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(decision, "not_actual", 0)), papers)
		g.effect("")
		g.does("maker.example:ann", "dispute.appealed/1", g.step(id), papers)
		g.does("umpire.example:ute", "dispute.appeal_decided/1", g.ruling(id, found(decision, finding, 0)).With("outcome", jcs.Text("granted")), papers)
		if got := g.effects(); got != want {
			t.Errorf("%s on appeal: %q, want %q", finding, got, want)
		}
	}
}

// A reading and the decision about it may be disputed together: neither
// finding undoes the other.
func TestDisputeAboutAReadingAndItsCorrection(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	papers := more{attach: papers}
	correction := requested(g)
	reading := g.target(correction)
	decision := g.does("maker.example:ann", "correction.decided/1", g.decision(correction, "accepted", 150_000), papers)
	id := g.does("fleet.example", "dispute.opened/1", complaint("arbiter.example", reading, decision), papers)
	g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "admits"), more{})
	g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(reading, "not_actual", 60_000, decision, "not_actual", 0)), papers)
	g.effect("replaced 60000")
}

// A replacement or rollover can be disputed. If it is found false, the judgement ignores it.
func TestDisputeAboutAReplacedOdometer(t *testing.T) {
	t.Parallel()
	for finding, want := range map[string]string{"not_actual": "excluded not_actual", "actual": "", "undetermined": ""} {
		g := newStage(t)
		papers := more{attach: papers}
		before, after := g.reads("dealer.example", 148_210), g.reads("dealer.example", 10)
		event := g.does("dealer.example", "odometer.replaced/1", obj("after_ref", after, "before_ref", before, "kind", "replaced"), more{})
		id := g.does("fleet.example", "dispute.opened/1", complaint("arbiter.example", event), papers)
		if got := Disputed(g.store, car, g.now.UnixMilli()); !slices.Equal(got, []string{event}) {
			t.Errorf("disputed is %v", got)
		}
		g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "denies"), papers)
		g.refused("case_needs", "arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(event, "not_actual", 50_000)), papers)
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(event, finding, 0)), papers)
		g.effect(want)
	}
}

// Any number of findings is possible, so repeated decisions cannot make a reading immune to dispute.
func TestNoReadingIsBeyondDispute(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	papers := more{attach: papers}
	reading := g.reads("dealer.example", 48_210)
	for n := range 3 * maxDecisions {
		id := g.does("fleet.example", "dispute.opened/1", complaint("arbiter.example", reading), papers)
		g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "admits"), more{})
		finding := found(reading, "actual", 0)
		if n%3 > 0 {
			finding = found(reading, "not_actual", 50_000+n)
		}
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, finding), papers)
	}
	g.does("garage.example", "dispute.opened/1", complaint("umpire.example", reading), papers)
	all := Effects(g.store, car)
	if last := all[len(all)-1]; len(all) > maxDecisions || *last.Value != 50_000+3*maxDecisions-1 {
		t.Errorf("%d effects, the last is %+v", len(all), last)
	}
}

// A dispute about a visit never changes a reading, including the visit's own.
func TestDisputeAboutAVisit(t *testing.T) {
	t.Parallel()
	for _, finding := range []string{"not_actual", "actual", "undetermined"} {
		g := newStage(t)
		reading := g.reads("dealer.example", 48_210)
		visit := g.does("dealer.example", "service.visit/1", obj(
			"lines", jcs.Array(obj("pay", "customer", "work_type", "repair")), "odometer_work", jcs.Boolean(false),
			"order_no", "A-1", "reading_in", reading, "service_type", "repair"), more{})
		nothing := func(when string) {
			t.Helper()
			if got := Disputed(g.store, car, g.now.UnixMilli()); got != nil {
				t.Errorf("%s: %v are disputed", when, got)
			}
			g.effect("")
		}
		id := g.does("fleet.example", "dispute.opened/1", complaint("arbiter.example", visit).With("claim", jcs.Text("work_not_done")), more{attach: papers})
		nothing("opened")
		g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "denies"), more{attach: papers})
		nothing("answered")
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(visit, finding, 0)), more{attach: papers})
		nothing("found " + finding)
		g.state(id, "decided")
	}
}

func TestDisputeOpening(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	target := g.reads("arbiter.example:ada", 48_210)
	g.records[strings.Repeat("1", 64)] = Found{Record: g.write("dealer.example", "odometer.reading/1", reading(1000), more{on: []string{otherCar}}), Index: 2}
	papers := more{attach: papers}
	for name, body := range map[string]jcs.Value{
		"its own case":    complaint("arbiter.example", target),
		"no arbitrator":   complaint("dealer.example", target),
		"nobody":          complaint("nobody.example", target),
		"another vehicle": complaint("umpire.example", strings.Repeat("1", 64)),
		"no record":       complaint("umpire.example", strings.Repeat("2", 64)),
	} {
		if err := g.refused("case_needs", "fleet.example", "dispute.opened/1", body, papers); err == nil {
			t.Error(name)
		}
	}
	g.refused("case_needs", "fleet.example", "dispute.opened/1", complaint("umpire.example", target), more{attach: []string{"photo"}})
	id := g.does("fleet.example", "dispute.opened/1", complaint("umpire.example", target), papers)
	g.refused("case_needs", "arbiter.example:ada", "dispute.answered/1", g.step(id, "position", "denies"), more{})
	g.refused("case_needs", "fleet.example", "correction.requested/1", request(id, "", 5), papers)
}

// An opener's unsuccessful disputes are counted.
func TestLostDisputesAreCounted(t *testing.T) {
	t.Parallel()
	g := newStage(t)
	target := g.reads("dealer.example", 48_210)
	papers := more{attach: papers}
	open := func(who string) string {
		return g.does(who, "dispute.opened/1", complaint("arbiter.example", target), papers)
	}
	first, second, third, other := open("fleet.example"), open("fleet.example"), open("fleet.example"), open("garage.example")
	g.does("fleet.example", "case.withdrawn/1", g.step(first), more{})
	for id, finding := range map[string]string{second: "actual", other: "not_actual"} {
		g.does("dealer.example", "dispute.answered/1", g.step(id, "position", "admits"), more{})
		g.does("arbiter.example:ada", "dispute.decided/1", g.ruling(id, found(target, finding, 0)), papers)
	}
	lost := map[string]int{}
	for _, s := range Statuses(g.store, car, g.now.UnixMilli()) {
		lost[s.Case] = s.Lost
	}
	if lost[first] != 2 || lost[third] != 2 || lost[other] != 0 {
		t.Errorf("lost: %v", lost)
	}
}

func sorted(hashes ...string) []string { return slices.Sorted(slices.Values(hashes)) }
