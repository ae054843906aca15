package render

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/answers"
)

// Answer is a titled group of findings about one topic.
type Answer struct {
	Title string
	Lines []string
}

// Answers describes the facts derived from a history, omitting topics without data. Distances are in the reader's
// unit.
func Answers(a *answers.Answers, unit Unit) (out []Answer) {
	if a == nil {
		return nil
	}
	w := answerWords{unit}
	add := func(title string, lines []string) {
		if len(lines) > 0 {
			out = append(out, Answer{title, lines})
		}
	}
	add("Permanent marks", w.marks(a.Marks))
	add("Condition at the last scan", w.condition(a.Condition))
	add("Warranty", w.covers(a.Covers, a.MoreCovers))
	if a.MorePlans > 0 {
		add("Service plans", []string{counted(a.MorePlans, "older plan") + " not shown"})
	}
	for i := range a.Plans {
		p := &a.Plans[i]
		add("Service plan "+p.Plan+" of "+p.Author, w.plan(p))
	}
	add("Next service", w.next(a.Next))
	add("Inspection", w.inspection(a.Inspection))
	add("Software", w.software(a.Software))
	for i := range a.Leases {
		add("Lease", w.lease(&a.Leases[i]))
	}
	if len(a.Leases) == 0 && a.LeaseKM > 0 {
		// State that no lease was found. Otherwise the reader might assume that the vehicle stayed within its
		// allowance.
		add("Lease", []string{"the history shows no lease to compare with the " + w.km(a.LeaseKM) + " allowance"})
	}
	var silent []string
	for _, g := range a.Gaps {
		to := g.To
		if g.Open {
			to = "now, " + g.To
		}
		silent = append(silent, fmt.Sprintf("no record from %s to %s, %s days; work may still have been done", g.From, to, record.Thousands(g.Days)))
	}
	for _, o := range a.Outages {
		to := "onwards"
		if o.To != "" {
			to = "to " + o.To
		}
		silent = append(silent, fmt.Sprintf("%s could enter no records from %s %s (%s)", o.Member, o.From, to, plainWords(o.Reason)))
	}
	add("Gaps", silent)
	return out
}

// answersText formats the answers, which are printed after the mileage judgement.
func answersText(a *answers.Answers, unit Unit) string {
	parts := Answers(a, unit)
	if len(parts) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString(hang("Other findings as of "+a.AsOf+" (also inferred).", 0, 2))
	for _, p := range parts {
		b.WriteString(hang(p.Title+":", 2, 4))
		for _, l := range p.Lines {
			b.WriteString(hang(l, 4, 6))
		}
	}
	if a.Partial {
		b.WriteString(hang("Withheld records are not taken into account.", 2, 4))
	}
	return b.String()
}

type answerWords struct{ unit Unit }

func (w answerWords) km(n int64) string { return w.unit.Mileage(n, string(Kilometres)) }

// disclosures describes a seller's certifications under 49 CFR 580.5(e).
var disclosures = map[string]struct{ mark, means string }{
	answers.NotActual:     {"MILEAGE NOT ACTUAL", "the odometer reading does not reflect the actual mileage and should not be relied upon"},
	answers.ExceedsLimits: {"MILEAGE IN EXCESS OF MECHANICAL LIMITS", "the vehicle has covered more than its odometer can show"},
}

func (w answerWords) marks(marks []answers.Mark) (lines []string) {
	for _, m := range marks {
		if d, ok := disclosures[m.Kind]; ok {
			lines = append(lines, d.mark+", certified by "+m.Author+" on "+m.Day+": "+d.means)
			continue
		}
		s := strings.ToUpper(plainWords(m.Kind)) + " on " + m.Day + ", reported by " + m.Author
		if m.Severity != "" {
			s += ", " + m.Severity
		}
		lines = append(lines, s)
	}
	return lines
}

var coverStates = map[string]string{
	answers.CoverAhead: "not begun", answers.CoverInForce: "IN FORCE", answers.CoverExpired: "expired",
	answers.CoverExhausted: "ended by distance", answers.CoverUnclear: "in force by date; the mileage is unknown",
}

var transfers = map[string]string{"lease_end": "the end of a lease", "inheritance": "inheritance", "repossession": "repossession"}

func coverState(c *answers.Cover) string {
	if t := c.Sale; t != nil {
		return "ENDED by " + cmp.Or(transfers[t.Kind], "the sale") + " on " + t.Day
	}
	return coverStates[c.State]
}

// CoverAtFailure describes the warranty cover on a claim's failure date. The leaf hash identifies the claim. The
// result is "" if that record is not a warranty claim.
func CoverAtFailure(a *answers.Answers, hash string, unit Unit) string {
	if a == nil || a.Claim(hash) == nil {
		return ""
	}
	c := a.Claim(hash)
	at := "at an unknown mileage"
	if c.KM != nil {
		at = "at " + answerWords{unit}.km(*c.KM)
	}
	if c.Doubt {
		at += ", a reading that contradicts others, or was set aside"
	}
	var stood []string
	for i := range c.Covers {
		stood = append(stood, plainWords(c.Covers[i].Coverage)+" "+strings.ToLower(coverState(&c.Covers[i])))
	}
	return fmt.Sprintf("cover at the failure on %s, %s: %s (inference)", c.Day, at, cmp.Or(strings.Join(stood, "; "), "none is shown"))
}

func (w answerWords) covers(covers []answers.Cover, more int) (lines []string) {
	for _, c := range covers {
		text := fmt.Sprintf("%s: %s, from %s to %s", plainWords(c.Coverage), coverState(&c), c.Starts, c.Ends)
		if c.LimitKM > 0 {
			text += " or " + w.km(c.LimitKM)
		}
		text += ", for " + plainWords(strings.Join(c.Groups, ", "))
		if len(c.Exclusions) > 0 {
			text += " without " + plainWords(strings.Join(c.Exclusions, ", "))
		}
		switch {
		case c.Sale != nil:
			text += "; it was not transferable"
		case !c.Transferable:
			text += "; it ends when the vehicle is sold"
		}
		lines = append(lines, text)
	}
	if more > 0 {
		lines = append(lines, counted(more, "further coverage")+" not shown")
	}
	return lines
}

func (w answerWords) plan(p *answers.Plan) (lines []string) {
	if p.Central {
		lines = append(lines, "published by central support, because the file shows no manufacturer for the vehicle")
	}
	if p.Begins != "" {
		lines = append(lines, "months count from "+p.Begins)
	} else {
		lines = append(lines, "the start date is unknown: no record shows a first registration or sale")
	}
	for i := range p.Intervals {
		v := &p.Intervals[i]
		var every []string
		if v.KM > 0 {
			every = append(every, w.km(v.KM))
		}
		if v.Months > 0 {
			every = append(every, counted(int(v.Months), "month"))
		}
		lines = append(lines, fmt.Sprintf("interval %d, every %s: %s", v.No, strings.Join(every, " or "), strings.Join(v.Operations, ", ")))
		if v.Earlier > 0 {
			lines = append(lines, "- "+counted(v.Earlier, "earlier service"))
		}
		for _, s := range v.Services {
			lines = append(lines, "- "+w.service(&s))
		}
	}
	return lines
}

var outcomes = map[string]string{
	answers.Met: "met", answers.Late: "LATE", answers.Unclear: "timing unclear from the records",
	answers.Ahead: "not due yet", answers.Due: "due, and within the tolerance", answers.Overdue: "OVERDUE: not shown as done",
}

func (w answerWords) service(s *answers.Service) string {
	due := s.DueDay
	if s.DueKM != nil {
		due = strings.TrimPrefix(due+" or at "+w.km(*s.DueKM), " or ")
	}
	if due == "" {
		due = "at an unknown time"
	}
	text := "due " + due + ": " + outcomes[s.Outcome] + expected(s.Expected)
	var by []string
	if s.Days > 0 {
		by = append(by, counted(int(s.Days), "day"))
	}
	if s.OverKM > 0 {
		by = append(by, w.km(s.OverKM))
	}
	if len(by) > 0 {
		text += ", " + strings.Join(by, " and ") + " beyond the tolerance"
	}
	if s.Day == "" {
		return text
	}
	text += "; done " + s.Day
	if s.KM != nil {
		text += " at " + w.km(*s.KM)
	}
	return text
}

// expected formats an estimated date.
func expected(day string) string {
	if day == "" {
		return ""
	}
	return "; estimate: at its usual pace the vehicle reaches this around " + day
}

func (w answerWords) next(n *answers.Next) []string {
	if n == nil {
		return nil
	}
	due := n.Day
	if n.KM > 0 {
		due = strings.TrimPrefix(due+" or at "+w.km(n.KM), " or ")
	}
	how := outcomes[n.Outcome]
	switch {
	case n.Since != "":
		how = "it is unclear whether the maintenance of " + n.Since + " was this service"
	case n.Outcome == answers.Due:
		how = "due now"
	case n.Outcome == answers.Unclear:
		how = "the remaining distance is unknown"
	}
	return []string{"due " + due + ", according to " + n.Author + ": " + how + expected(n.Expected)}
}

func (w answerWords) inspection(i *answers.Inspection) (lines []string) {
	switch {
	case i == nil:
		return nil
	case i.Over:
		lines = append(lines, "EXPIRED: it was valid until "+i.Until+", passed "+i.Passed+" at "+i.Author)
	case i.Until != "":
		lines = append(lines, "valid until "+i.Until+", passed "+i.Passed+" at "+i.Author)
	case i.Passed != "":
		lines = append(lines, "passed "+i.Passed+" at "+i.Author+"; no expiry date is recorded")
	}
	if i.Failed != "" {
		lines = append(lines, "FAILED on "+i.Failed+", with no pass recorded since")
	}
	return lines
}

func (w answerWords) condition(c *answers.Condition) (lines []string) {
	if c == nil {
		return nil
	}
	text := "scanned " + c.Day
	if c.KM != nil {
		text += " at " + w.km(*c.KM)
	}
	lines = append(append(lines, text+", by "+c.Author), c.Found...)
	if c.Modified != "" {
		lines = append(lines, "a modification was declared on "+c.Modified+": may be a false warning")
	}
	return lines
}

func (w answerWords) software(units []answers.Software) (lines []string) {
	for _, s := range units {
		text := fmt.Sprintf("%s has run %s since %s, installed by %s", s.ECU, s.Version, s.Day, s.Author)
		if s.Method == "ota" {
			text += ", over the air"
		}
		if s.Campaign != "" {
			text += ", for campaign " + s.Campaign
		}
		if s.Missing {
			text += "; an update before it is not shown"
		}
		lines = append(lines, text)
	}
	return lines
}

func (w answerWords) lease(l *answers.Lease) []string {
	text := "from " + l.Begins
	if l.Ends != "" {
		text += " to " + l.Ends
	} else {
		text += ", not returned as far as the history shows"
	}
	switch {
	case l.KM == nil:
		text += ": the distance driven is unknown"
	default:
		text += fmt.Sprintf(": %s covered, from %s to %s", w.km(*l.KM), w.km(*l.From), w.km(*l.To))
	}
	lines := []string{text}
	switch {
	case l.KM == nil || l.Allowed == 0:
	case l.Excess > 0:
		lines = append(lines, fmt.Sprintf("EXCESS of %s over the %s that the contract is said to allow", w.km(l.Excess), w.km(l.Allowed)))
	default:
		lines = append(lines, fmt.Sprintf("within the %s that the contract is said to allow", w.km(l.Allowed)))
	}
	if l.Doubt {
		lines = append(lines, "this relies on a contradicted or excluded reading: see the judgement")
	}
	return lines
}
