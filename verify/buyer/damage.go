package buyer

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// severities lists an insurer's grades of damage, least severe first.
var severities = []string{"minor", "moderate", "severe"}

// listedDamages is the number of losses that one sentence names. The history lists them all.
const listedDamages = 3

// damage is a loss that an insurer reported. Days have the form 2026-05-03.
type damage struct {
	severity string
	day      string // day of the damage or, if only its repair was reported, of the repair
	repaired string // day of the repair; "" if none was reported
	insurer  string
	inferred bool // only the repair was reported
}

// damages lists the reported losses, most severe first and then latest first. Claim numbers are hidden, so a repair is
// matched with the same insurer's latest unrepaired damage of the same severity. Any other repair implies a further loss.
func (c *car) damages() (all []damage) {
	var events []*record.Record
	for _, e := range c.current {
		if e.Subject == c.report.Subject && e.Record != nil && e.Record.Type == rectype.InsuranceEvent {
			events = append(events, e.Record)
		}
	}
	slices.SortStableFunc(events, func(a, b *record.Record) int {
		return cmp.Or(a.EventTime.Compare(b.EventTime), cmp.Compare(a.Body.Get("kind").Str, b.Body.Get("kind").Str))
	})
	for _, r := range events {
		d := damage{severity: r.Body.Get("severity").Str, day: r.EventTime.Format(time.DateOnly), insurer: r.Author}
		switch r.Body.Get("kind").Str {
		case "damage":
			all = slices.Insert(all, 0, d)
		case "repair":
			if i := slices.IndexFunc(all, func(open damage) bool {
				return open.repaired == "" && open.insurer == d.insurer && open.severity == d.severity
			}); i >= 0 {
				all[i].repaired = d.day
			} else {
				d.repaired, d.inferred = d.day, true
				all = slices.Insert(all, 0, d)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b damage) int {
		return slices.Index(severities, b.severity) - slices.Index(severities, a.severity)
	})
	return all
}

// damageFact states the severity and date of the reported damage. It returns nil if there is none.
func (c *car) damageFact() *Beside {
	all := c.damages()
	if len(all) == 0 {
		return nil
	}
	describe := func(id string, d damage) string {
		return c.lang.T(id,
			"damage", c.lang.Code("damage", d.severity), "date", c.lang.Day(d.day), "repaired", c.lang.Day(d.repaired))
	}
	worst, fact := all[0], &Beside{Code: "damage", Sign: Warn}
	if worst.severity == "severe" {
		fact.Sign = Bad
	}
	switch {
	case len(all) > 1:
		id := "damage.several"
		if len(all) > listedDamages {
			id = "damage.many"
		}
		var listed []string
		for _, d := range all[:min(len(all), listedDamages)] {
			listed = append(listed, describe("damage.dated", d))
		}
		fact.Sentence = c.lang.Plural(id, int64(len(all)), "list", c.lang.And(listed...))
	case worst.inferred:
		fact.Sentence = describe("damage.repair_only", worst)
	case worst.repaired != "":
		fact.Sentence = describe("damage.repaired", worst)
	default:
		fact.Sentence = describe("damage", worst)
	}
	return fact
}
