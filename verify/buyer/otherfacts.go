package buyer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/cases"
)

// writeOffs are the marks that reduce a vehicle's value permanently. Each is also a message ID.
var writeOffs = []string{"total_loss", "salvage", "flood", "scrapped"}

func (c *car) writtenOff() *finding {
	m := c.mark(writeOffs...)
	if m == nil {
		return nil
	}
	f := newFinding(Careful, m.Kind, on(m.Day)).advise("advice.write_off")
	f.inOtherFacts = true
	if c.mark("flood") != nil {
		f.advise("advice.flood")
	}
	return f
}

// stolen reports an unresolved theft. A recovery counts only if it was recorded by an insurer or by the member that
// reported the theft. Otherwise the seller of a stolen car could hide the theft by recording a recovery.
func (c *car) stolen() *finding {
	var open []answers.Mark
	claimed := false // somebody reported a recovery after the latest theft
	for _, m := range c.meaning.Answers.Marks {
		switch m.Kind {
		case "theft", "stolen":
			open, claimed = append(open, m), false
		case "recovered":
			e := c.result(m.Record)
			byInsurer := e != nil && e.Record.Type == "insurance.event/1"
			open = slices.DeleteFunc(open, func(theft answers.Mark) bool { return byInsurer || theft.Author == m.Author })
			claimed = true
		}
	}
	if len(open) == 0 {
		return nil
	}
	f := newFinding(Careful, "stolen", on(open[len(open)-1].Day))
	f.inOtherFacts = true
	if claimed {
		return f.variant("unconfirmed")
	}
	return f
}

// otherFacts lists the facts other than the mileage, most serious first.
func (c *car) otherFacts() []Beside {
	all := []Beside{}
	add := func(sign Sign, code string, args locale.Args) {
		all = append(all, Beside{code, sign, c.lang.Text(code, args)})
	}
	// The statement "nothing was reported" is made only if every record is visible. If the file is old, the
	// statement includes the date up to which the file is complete.
	addAbsent := func(code string) {
		switch {
		case c.report.Withheld > 0:
		case c.report.AsOf > 0 && c.oldFile() != nil:
			all = append(all, Beside{code, Good, c.lang.Text(code+".until", locale.Args{"date": locale.Date(c.asOf())})})
		default:
			add(Good, code, nil)
		}
	}

	for _, kind := range writeOffs {
		if m := c.mark(kind); m != nil {
			add(Bad, kind, on(m.Day))
		}
	}
	if len(all) == 0 {
		addAbsent("no_total_loss")
	}
	if f := c.stolen(); f != nil {
		all = slices.Insert(all, 0, Beside{f.code, Bad, c.lang.Text(f.summary, f.args)})
	} else if m := c.mark("recovered"); m != nil {
		add(Warn, "recovered", on(m.Day))
	} else {
		addAbsent("no_theft")
	}
	if m := c.mark(answers.ExceedsLimits); m != nil {
		add(Warn, answers.ExceedsLimits, on(m.Day))
	}
	if open := cases.OpenRecalls(c.meaning.Cases); len(open) > 0 {
		campaigns := strings.ReplaceAll(strings.Join(open, ", "), "campaign/", "")
		add(Warn, "recall_open", locale.Args{"count": locale.Number(len(open)), "campaigns": locale.Verbatim(campaigns)})
	} else {
		addAbsent("no_recall")
	}
	isReading := func(hash string) bool { return c.readings[hash] != nil }
	if slices.ContainsFunc(c.meaning.Cases, func(s cases.Status) bool {
		return s.Kind == "dispute" && s.Open && !slices.ContainsFunc(s.Targets, isReading)
	}) {
		add(Warn, "dispute_open", nil)
	}
	switch i := c.meaning.Answers.Inspection; {
	case i == nil:
	case i.Failed != "":
		add(Bad, "inspection_failed", on(i.Failed))
	case i.Until != "" && i.Until < c.question.Now.UTC().Format(time.DateOnly):
		add(Bad, "inspection_over", on(i.Until))
	case i.Until != "":
		add(Good, "inspection_valid", on(i.Until))
	default:
		add(Good, "inspection_passed", on(i.Passed))
	}
	rank := map[Sign]int{Bad: 0, Warn: 1, Good: 2}
	slices.SortStableFunc(all, func(a, b Beside) int { return cmp.Compare(rank[a.Sign], rank[b.Sign]) })
	return all
}
