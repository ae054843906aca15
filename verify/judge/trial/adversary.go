package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"text/tabwriter"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/verify/buyer"
)

// The size of the search for each history.
const (
	attempts = 10
	moves    = 5
)

// gains counts the histories that an adversary improved, by the kind of gain.
type gains struct {
	histories, noToCareful, noToYes, carefulToYes, lowerMinimum, lowerDistance int
}

// targets returns two histories for each fraud pattern and series: one with the fraud in the middle, and one with the
// fraud at the end.
func targets(all []series) (histories []*simulate.History) {
	rng := rand.New(rand.NewPCG(2, 2))
	for _, p := range patterns() {
		for _, s := range all {
			for _, at := range []int{len(s.readings) / 2, len(s.readings) - 1} {
				if visits := p.apply(rng, s, at); p.truth != innocent && visits != nil {
					histories = append(histories, twoLive.history(visits))
				}
			}
		}
	}
	return histories
}

// attack searches for records that improve each history, starting some days after its last reading.
func attack(histories []*simulate.History, adversary simulate.Adversary, days int) (g gains) {
	adversary.Rand = rand.New(rand.NewPCG(3, 3))
	count := func(n *int, happened bool) {
		if happened {
			*n++
		}
	}
	for _, h := range histories {
		h = h.Clone()
		h.Now = h.Now.AddDate(0, 0, days)
		var best simulate.Gain
		before := h.Answer(buyer.Question{})
		for range attempts {
			forged := h.Clone()
			for range moves {
				adversary.Move(forged)
				gain := simulate.Compare(before, forged.Answer(buyer.Question{}))
				best = simulate.Gain{
					Yes: best.Yes || gain.Yes, Softened: best.Softened || gain.Softened,
					LowerMinimum: best.LowerMinimum || gain.LowerMinimum, LowerDistance: best.LowerDistance || gain.LowerDistance,
				}
			}
		}
		g.histories++
		count(&g.noToCareful, best.Softened && !best.Yes)
		count(&g.noToYes, best.Softened && best.Yes)
		count(&g.carefulToYes, !best.Softened && best.Yes)
		count(&g.lowerMinimum, best.LowerMinimum)
		count(&g.lowerDistance, best.LowerDistance)
	}
	return g
}

// adversaryTable prints what dealers can achieve with backdated and with prompt records.
func adversaryTable(out io.Writer, base []series) error {
	histories := targets(base[max(0, len(base)-12):])
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "lies\thistories\tNo to Careful\tNo to Yes\tCareful to Yes\tlower minimum\tlower distance")
	one, two := []string{"dealer"}, []string{"dealer", "accomplice"}
	for _, row := range []struct {
		name      string
		adversary simulate.Adversary
		days      int
	}{
		{"backdated, one dealer", simulate.Adversary{Members: one}, 30},
		{"backdated, two dealers", simulate.Adversary{Members: two}, 30},
		{"prompt, a month after the last reading", simulate.Adversary{Members: two, Prompt: true}, 30},
		{"prompt, on the day of the last reading", simulate.Adversary{Members: two, Prompt: true}, 0},
	} {
		g := attack(histories, row.adversary, row.days)
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\t%d\n", row.name, g.histories,
			g.noToCareful, g.noToYes, g.carefulToYes, g.lowerMinimum, g.lowerDistance)
	}
	fmt.Fprintln(w)
	return w.Flush()
}
