package page

import (
	"strings"

	"github.com/milepost-log/milepost/verify/buyer"
)

// answer is what a buyer is told first.
type answer struct {
	Ask      string
	Tone     string // good, warn, bad or none: its colour, and the shape of its sign
	Evidence string
	Lead     string
	Rest     phrase
	More     []phrase
	Do       []string
	Beside   []beside
}

type beside struct{ Tone, Text string }

// phrase is a sentence, with the mileage in it that a reader holds against the
// dashboard drawn like the counter there.
type phrase struct {
	Before  string
	Counter string // "" if there is none
	Digits  []string
	Unit    string
	After   string
}

var tones = map[buyer.State]string{buyer.Yes: "good", buyer.Careful: "warn", buyer.No: "bad", buyer.CantSay: "none"}

// Answer is the answer with which the report begins: for the same file, VIN
// and time that of every other program. It is nil for a file about no vehicle.
func (in *Input) Answer() *buyer.Answer {
	return buyer.Of(in.Report, buyer.Question{
		File: in.File, VIN: in.VIN, Now: in.Now, Unit: string(in.Unit),
		Dashboard: in.Dashboard, DashboardUnit: in.DashboardUnit,
	})
}

// answerOf makes the answer ready for the page.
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
		out.Beside = append(out.Beside, beside{string(b.Sign), unbroken(clean(b.Sentence))})
	}
	return out
}

// phraseOf finds the counter in a sentence: a figure such as 84,210 km.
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
