package page

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/buyer"
)

// answer is the verdict at the top of the report.
type answer struct {
	Alerts   []otherFact // damage, theft, write-offs and recalls, which precede the verdict
	Ask      string
	Tone     string // good, warn, bad or none; selects the colour and the icon
	Evidence string
	Lead     string
	Rest     phrase
	More     []phrase
	Do       []string
	Beside   []otherFact
}

type otherFact struct{ Tone, Text string }

// phrase is a sentence in which one mileage may be drawn as an odometer.
type phrase struct {
	Before  string
	Counter string // the number to draw as an odometer; "" if there is none
	Digits  []string
	Unit    string
	After   string
}

var tones = map[buyer.State]string{buyer.Yes: "good", buyer.Careful: "warn", buyer.No: "bad", buyer.CantSay: "none"}

// summarySentences is the number of explanatory sentences that fit on the summary's single page.
const summarySentences = 5

// Answer returns the verdict with which the report begins. It is nil if the file is not about a vehicle.
func (in *Input) Answer() *buyer.Answer {
	return buyer.Of(in.Report, buyer.Question{
		File: in.File, VIN: in.VIN, Now: in.Now, Unit: string(in.Unit), Lang: in.Lang,
		Dashboard: in.Dashboard, DashboardUnit: in.DashboardUnit,
	})
}

// answerOf prepares the verdict for the template.
func answerOf(r *reporter) *answer {
	a := r.verdict
	if a == nil {
		return nil
	}
	counter := a.Dashboard.Text
	if a.State == buyer.No {
		counter = a.Covered.Text
	}
	alerts, rest := a.Alerts()
	out := &answer{
		Alerts: otherFacts(alerts), Beside: otherFacts(rest), Evidence: evidenceOf(r),
		Ask: a.Question(), Tone: tones[a.State], Lead: a.Lead(), Rest: phraseOf(a.Rest(), counter),
	}
	more := slices.Clone(a.More)
	for _, note := range a.Notes {
		more = append(more, note.Sentence)
	}
	if r.in.Summary && len(more) > summarySentences {
		more = append(more[:summarySentences-1], r.T("summary.further"))
	}
	for _, s := range more {
		out.More = append(out.More, phraseOf(s, counter))
	}
	for _, s := range a.Do {
		out.Do = append(out.Do, unbroken(clean(s)))
	}
	return out
}

func otherFacts(beside []buyer.Beside) (all []otherFact) {
	for _, fact := range beside {
		all = append(all, otherFact{string(fact.Sign), unbroken(clean(fact.Sentence))})
	}
	return all
}

// evidenceOf summarises the evidence. It gives the file's date rather than its age, because paper is read later.
func evidenceOf(r *reporter) string {
	e := r.verdict.Evidence
	if e == nil {
		return ""
	}
	parts := []string{r.T("report.evidence.none")}
	if e.Readings > 0 {
		parts[0] = r.Plural("report.evidence", int64(e.Sources),
			"period", locale.Days(e.DaysCovered).Format(r.Language), "gap", locale.Days(e.LongestGapDays).Format(r.Language))
	}
	if e.LateReadings > 0 {
		parts = append(parts, r.Plural("evidence.late", int64(e.LateReadings)))
	}
	date := r.completeOn()
	parts = append(parts, cmp.Or(r.When(date != "", "report.evidence.dated", "date", date), r.T("report.evidence.undated")))
	return strings.Join(parts, " · ")
}

// phraseOf splits a sentence around a figure such as "84,210 km".
func phraseOf(s, counter string) phrase {
	before, after, found := strings.Cut(s, " "+counter)
	if !found || counter == "" {
		return phrase{Before: unbroken(clean(s))}
	}
	number, unit, _ := strings.Cut(counter, " ")
	p := phrase{Before: unbroken(clean(before)) + " ", Counter: number, Unit: unit, After: unbroken(clean(after))}
	for _, digit := range number {
		if unicode.IsDigit(digit) {
			p.Digits = append(p.Digits, string(digit))
		}
	}
	return p
}

// Estimates of the space that the summary's variable text needs, in characters.
const (
	itemSpace = 50   // a list item leaves part of its last line empty
	pageSpace = 1500 // more text than this fits on the page only in smaller type
)

// Crowded reports whether the summary must be printed smaller to fit on one page.
func (v *view) Crowded() bool {
	space := len(v.Scope)
	if v.Plot != nil {
		space += len(v.Plot.Legend) * itemSpace
	}
	if a := v.Answer; a != nil {
		for _, fact := range slices.Concat(a.Alerts, a.Beside) {
			space += len(fact.Text) + itemSpace
		}
		for _, p := range slices.Concat(a.More, []phrase{a.Rest}) {
			space += len(p.Before) + len(p.After)
		}
	}
	return space > pageSpace
}
