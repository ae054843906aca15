package page

import (
	"strings"

	"github.com/milepost-log/milepost/verify/buyer"
)

// answer is the verdict at the top of the report.
type answer struct {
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

// Answer returns the verdict with which the report begins. It is nil if the file is not about a vehicle.
func (in *Input) Answer() *buyer.Answer {
	return buyer.Of(in.Report, buyer.Question{
		File: in.File, VIN: in.VIN, Now: in.Now, Unit: string(in.Unit),
		Dashboard: in.Dashboard, DashboardUnit: in.DashboardUnit,
	})
}

// answerOf prepares the verdict for the template.
func answerOf(in *Input) *answer {
	a := in.Answer()
	if a == nil {
		return nil
	}
	counter := a.Dashboard.Text
	if a.State == buyer.No {
		counter = a.Covered.Text
	}
	out := &answer{Ask: buyer.Ask, Tone: tones[a.State], Lead: a.Lead(), Rest: phraseOf(a.Rest(), counter)}
	if a.Evidence != nil {
		out.Evidence = a.Evidence.Sentence
	}
	const summaryLines = 6 // more would not fit on one page
	if in.Summary && len(a.More) > summaryLines {
		a.More = append(a.More[:summaryLines-1], "The full report lists further findings.")
	}
	for _, s := range a.More {
		out.More = append(out.More, phraseOf(s, counter))
	}
	for _, s := range a.Do {
		out.Do = append(out.Do, unbroken(clean(s)))
	}
	for _, b := range a.Beside {
		out.Beside = append(out.Beside, otherFact{string(b.Sign), unbroken(clean(b.Sentence))})
	}
	return out
}

// phraseOf splits a sentence around a figure such as "84,210 km".
func phraseOf(s, counter string) phrase {
	before, after, found := strings.Cut(s, " "+counter)
	if !found || counter == "" {
		return phrase{Before: unbroken(clean(s))}
	}
	number, unit, _ := strings.Cut(counter, " ")
	l := phrase{Before: clean(before) + " ", Counter: number, Unit: unit, After: clean(after)}
	for _, r := range number {
		if r != ',' {
			l.Digits = append(l.Digits, string(r))
		}
	}
	return l
}
