package cases

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

// withholding replays the stage's records as a verifier would with some of them withheld.
func (g *stage) withholding(hidden func(i int) bool) error {
	log := slices.SortedFunc(maps.Values(g.records), func(a, b Found) int { return cmp.Compare(a.Index, b.Index) })
	withheld, shown := map[string]Found{}, map[string]Found{}
	authors := map[string]bool{}
	for i, l := range log {
		// A vehicle's file lacks the campaign's history altogether.
		if hidden(i) || !l.Record.Lists(car) && !l.Record.Lists(shop) {
			withheld[hashOf(l.Record)] = Found{Index: l.Index, Time: l.Time, Hidden: true}
		} else {
			shown[hashOf(l.Record)], authors[l.Record.Author] = l, true
		}
	}
	file := NewMemory()
	for _, l := range log {
		if _, ok := shown[hashOf(l.Record)]; !ok {
			continue
		}
		g.index, g.now = l.Index, time.UnixMilli(l.Time).UTC()
		f := g.facts(l.Record)
		f.Partial = true
		f.Makers = func(string) []string { // a file has member histories only for its visible records
			return slices.DeleteFunc(slices.Clone(g.makers), func(m string) bool { return !authors[m] })
		}
		member := f.Member
		f.Member = func(name string) ([]string, bool) {
			if !authors[name] {
				return nil, false
			}
			return member(name)
		}
		f.Find = func(_, hash string) Found {
			if found, ok := withheld[hash]; ok && found.Index < l.Index {
				return found
			}
			if found, ok := shown[hash]; ok && found.Index < l.Index {
				return found
			}
			return Found{}
		}
		f.Gap = func(subject string, from, to uint64) bool {
			return slices.ContainsFunc(log, func(l Found) bool {
				return withheld[hashOf(l.Record)].Hidden && l.Record.Lists(subject) && l.Index > from && l.Index < to
			})
		}
		if err := Apply(file, l.Record, f); err != nil {
			return fmt.Errorf("%s by %s at %d: %w", l.Record.Type, l.Record.Author, l.Index, err)
		}
	}
	return nil
}

// Withholding any valid records never invalidates the others.
func TestAnyRecordMayBeWithheld(t *testing.T) {
	t.Parallel()
	for _, sc := range append(slices.Clone(scenes),
		scene{kind: "warranty", state: "filed", play: after(filed, "dealer.example", "case.evidence/1", "maker.example:cho", "case.evidence/1")},
		scene{kind: "correction", state: "in_force", play: func(g *stage) string { // the manufacturer's own reading
			id := g.does("garage.example", "correction.requested/1", request(g.reads("maker.example", 48_210), "", 150_000), more{attach: papers})
			return after(func(*stage) string { return id }, "maker.example", "case.message/1", "umpire.example:ute", "correction.decided/1:accepted")(g)
		}},
	) {
		g := newStage(t)
		sc.play(g)
		for a := range g.records {
			for b := range g.records { // withhold every pair of records, and each record alone
				x, y := g.records[a].Index, g.records[b].Index
				if err := g.withholding(func(i int) bool { return uint64(i)+10 == x || uint64(i)+10 == y }); err != nil {
					t.Errorf("%s %s, without %d and %d: %v", sc.kind, sc.state, x, y, err)
				}
			}
		}
	}
}
