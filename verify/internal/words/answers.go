package words

import (
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/answers"
)

// Answers describes the facts derived from a history, omitting topics without data. A line that begins with "- "
// belongs to the line before it.
func (p Printer) Answers(a *answers.Answers) (topics []Topic) {
	if a == nil {
		return nil
	}
	add := func(title string, lines ...string) {
		if lines = locale.NonEmpty(lines...); lines != nil {
			topics = append(topics, Topic{title, lines})
		}
	}
	add(p.T("topic.marks"), p.marks(a.Marks)...)
	add(p.T("topic.condition"), p.condition(a.Condition)...)
	add(p.T("topic.warranty"), append(p.covers(a.Covers), p.counted("cover.more", int64(a.MoreCovers)))...)
	add(p.T("topic.plans"), p.counted("plan.more", int64(a.MorePlans)))
	for i := range a.Plans {
		plan := &a.Plans[i]
		add(p.T("topic.plan", "plan", plan.Plan, "author", plan.Author), p.plan(plan)...)
	}
	add(p.T("topic.next"), p.schedule(a)...)
	add(p.T("topic.inspection"), p.inspection(a.Inspection)...)
	add(p.T("topic.software"), p.software(a.Software)...)
	for i := range a.Leases {
		add(p.T("topic.lease"), p.lease(&a.Leases[i])...)
	}
	// State that no lease was found. Otherwise the reader might assume that the vehicle stayed within its allowance.
	add(p.T("topic.lease"), p.When(len(a.Leases) == 0 && a.LeaseKM > 0, "lease.none", "allowance", p.km(a.LeaseKM)))
	add(p.T("topic.gaps"), p.gaps(a)...)
	return topics
}

func (p Printer) marks(marks []answers.Mark) (lines []string) {
	for _, m := range marks {
		if m.Kind == answers.NotActual || m.Kind == answers.ExceedsLimits {
			lines = append(lines, p.T("mark."+m.Kind, "author", m.Author, "date", m.Day))
			continue
		}
		reported := p.T("mark.reported", "kind", strings.ToUpper(p.Code("loss", m.Kind)), "date", m.Day, "author", m.Author)
		lines = append(lines, locale.List(reported, p.Code("severity", m.Severity)))
	}
	return lines
}

func (p Printer) condition(c *answers.Condition) []string {
	if c == nil {
		return nil
	}
	scanned := p.T("condition.scanned", "date", c.Day, "author", c.Author)
	if c.KM != nil {
		scanned = p.T("condition.scanned_at", "date", c.Day, "distance", p.km(*c.KM), "author", c.Author)
	}
	lines := append([]string{scanned}, c.FoundIn(string(p.Language))...)
	return append(lines, p.When(c.Modified != "", "condition.modified", "date", c.Modified))
}

func (p Printer) inspection(i *answers.Inspection) []string {
	if i == nil {
		return nil
	}
	id := "test.passed"
	if i.Over {
		id = "test.expired"
	} else if i.Until != "" {
		id = "test.valid"
	}
	return []string{
		p.When(i.Passed != "", id, "until", i.Until, "date", i.Passed, "author", i.Author),
		p.When(i.Failed != "", "test.failed", "date", i.Failed),
	}
}

func (p Printer) software(units []answers.Software) (lines []string) {
	for _, s := range units {
		runs := locale.List(
			p.T("software.runs", "unit", s.ECU, "version", s.Version, "date", s.Day, "author", s.Author),
			p.When(s.Method == "ota", "software.ota"),
			p.When(s.Campaign != "", "software.campaign", "campaign", s.Campaign),
		)
		lines = append(lines, p.Clauses(runs, p.When(s.Missing, "software.missing")))
	}
	return lines
}

func (p Printer) lease(l *answers.Lease) []string {
	period := p.T("lease.running", "start", l.Begins)
	if l.Ends != "" {
		period = p.T("cover.period", "start", l.Begins, "end", l.Ends)
	}
	doubt := p.When(l.Doubt, "lease.doubt")
	if l.KM == nil {
		return []string{p.Labelled(period, p.T("lease.unknown")), doubt}
	}
	allowance := "lease.within"
	if l.Excess > 0 {
		allowance = "lease.excess"
	}
	return []string{
		p.Labelled(period, p.T("lease.covered", "distance", p.km(*l.KM), "from", p.km(*l.From), "to", p.km(*l.To))),
		p.When(l.Allowed > 0, allowance, "excess", p.km(l.Excess), "allowance", p.km(l.Allowed)),
		doubt,
	}
}

func (p Printer) gaps(a *answers.Answers) (lines []string) {
	for _, gap := range a.Gaps {
		id := "silence.closed"
		if gap.Open {
			id = "silence.open"
		}
		lines = append(lines, p.Plural(id, gap.Days, "start", gap.From, "end", gap.To))
	}
	for _, outage := range a.Outages {
		id := "outage.closed"
		if outage.To == "" {
			id = "outage.open"
		}
		lines = append(lines,
			p.T(id, "member", outage.Member, "start", outage.From, "end", outage.To, "reason", p.Code("code", outage.Reason)))
	}
	return lines
}
