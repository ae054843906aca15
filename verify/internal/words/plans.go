package words

import (
	"cmp"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/answers"
)

func (p Printer) plan(plan *answers.Plan) []string {
	lines := []string{
		p.When(plan.Central, "plan.central"),
		cmp.Or(p.When(plan.Begins != "", "plan.begins", "date", plan.Begins), p.T("plan.no_start")),
	}
	for _, interval := range plan.Intervals {
		every := p.either(p.positiveKM(interval.KM), p.counted("count.months", interval.Months))
		lines = append(lines, p.T("plan.interval",
			"number", p.Number(int64(interval.No)), "interval", every, "operations", locale.List(interval.Operations...)))
		if interval.Earlier > 0 {
			lines = append(lines, "- "+p.Plural("plan.earlier", int64(interval.Earlier)))
		}
		for i := range interval.Services {
			lines = append(lines, "- "+p.service(&interval.Services[i]))
		}
	}
	return lines
}

func (p Printer) positiveKM(km int64) string {
	if km <= 0 {
		return ""
	}
	return p.km(km)
}

func (p Printer) service(s *answers.Service) string {
	when := s.DueDay
	if s.DueKM != nil {
		when = p.either(when, p.T("service.at", "distance", p.km(*s.DueKM)))
	}
	excess := p.And(locale.NonEmpty(p.counted("count.days", s.Days), p.positiveKM(s.OverKM))...)
	outcome := locale.List(p.withEstimate(p.Code("service.outcome", s.Outcome), s.Expected),
		p.When(excess != "", "service.beyond", "excess", excess))
	done := p.When(s.Day != "", "service.done", "date", s.Day)
	if s.Day != "" && s.KM != nil {
		done = p.T("service.done_at", "date", s.Day, "distance", p.km(*s.KM))
	}
	return p.Clauses(p.Labelled(p.T("service.due", "when", cmp.Or(when, p.T("service.unknown_time"))), outcome), done)
}

// withEstimate adds the day on which a service is expected to become due, if there is an estimate.
func (p Printer) withEstimate(outcome, day string) string {
	return p.Clauses(outcome, p.When(day != "", "service.estimate", "date", day))
}

// schedule describes the next service of each source, most urgent first. The other intervals of a plan appear under
// the plan's own topic.
func (p Printer) schedule(a *answers.Answers) (lines []string) {
	listed := map[[2]string]bool{}
	for _, open := range a.Outstanding(0) {
		source := [2]string{open.Author, open.Plan}
		switch {
		case open.Plan == "":
			lines = append(lines, p.next(a.Next))
		case !listed[source]:
			s := answers.Service{Outcome: open.State, DueDay: open.Day, Expected: open.Expected}
			if open.KM > 0 {
				s.DueKM = &open.KM
			}
			lines = append(lines, p.Labelled(p.T("topic.plan", "plan", open.Plan, "author", open.Author), p.service(&s)))
		}
		listed[source] = true
	}
	if a.Next != nil && a.Next.Since != "" {
		lines = append(lines, p.next(a.Next))
	}
	return lines
}

func (p Printer) next(n *answers.Next) string {
	outcome := p.Code("service.outcome", n.Outcome)
	switch {
	case n.Since != "":
		outcome = p.T("next.maybe_done", "date", n.Since)
	case n.Outcome == answers.Due:
		outcome = p.T("next.now")
	case n.Outcome == answers.Unclear:
		outcome = p.T("next.unclear")
	}
	when := p.either(n.Day, p.When(n.KM > 0, "service.at", "distance", p.km(n.KM)))
	return p.Labelled(p.T("next.due", "when", when, "author", n.Author), p.withEstimate(outcome, n.Expected))
}
