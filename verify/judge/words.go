package judge

import (
	"embed"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
)

// This file holds the English descriptions of a judgement. Warnings, terminal output and reports all use them.
// Reasons and break texts are sentences; the rest are phrases.

//go:embed messages
var messages embed.FS

func init() { locale.Register(messages) }

// english returns a message that the report also shows in other languages, or "" if there is none.
func english(id string) string {
	if !locale.Has(id) {
		return ""
	}
	return locale.English.Text(id, nil)
}

// Mileage formats a distance in the given unit (KMT or SMI), such as "128,400 km".
func Mileage(unit string, mm int64) string { return mileage(unit, In(unit, mm)) }

func mileage(unit string, n int64) string {
	return locale.Distance{Value: n, Unit: unit}.Format(locale.English)
}

// Unit returns the unit (KMT or SMI) of the latest judged reading. It is the default unit for computed distances.
func (j *Judgement) Unit() string {
	var newest *Reading
	for i := range j.Readings {
		r := &j.Readings[i]
		if r.Status == Judged && (newest == nil || r.Day > newest.Day || r.Day == newest.Day && r.Seconds >= newest.Seconds) {
			newest = r
		}
	}
	if newest == nil {
		return "KMT"
	}
	return newest.Effective.Unit
}

// ReasonText explains a reason code in one sentence. It returns "" for an unknown code.
func ReasonText(code string) string { return english("judgement.reason." + code) }

// Title returns a short description of the break.
func (b *Break) Title() string {
	switch {
	case b.Kind == Isolated && len(b.Readings) == 1:
		return "a reading that does not fit the others"
	case b.Kind == Isolated:
		return "readings that do not fit the others"
	case b.Kind == Sustained:
		return "the mileage shifted and stayed there"
	case b.Kind == Tied:
		return "both sides have equal support"
	}
	return "either side may be right"
}

// Move describes how the mileage changed at a break. The argument is formatted text that holds either the distance
// or the two values. If both readings are from the same day, their order is unknown, so the text does not state
// whether the mileage rose or fell.
func (b *Break) Move(how string) string {
	switch {
	case b.Why == Drop:
		return "the mileage falls " + how
	case b.OneDay && b.Why == ImpossibleSpeed:
		return "the mileage varies " + how + " on one day, further than any car drives"
	case b.OneDay:
		return "the mileage varies " + how + " on one day, further than a car covers in that time"
	case b.Why == ImpossibleSpeed:
		return "the mileage rises " + how + ", faster than any car drives"
	}
	return "the mileage rises " + how + ", more than a car covers in that time"
}

// Text describes the possible causes of a break. It blames a reading only if the break is isolated.
func (b *Break) Text() string {
	const undecided = "The readings do not say which side is wrong."
	switch {
	case b.Kind == Isolated:
		s := "The other readings agree with each other and rule it out."
		if len(b.Readings) > 1 {
			s = "The other readings agree with each other and rule them out."
		}
		if len(b.Suggestions) == 0 {
			s += " No likely typing error explains it; it may be another vehicle's reading, or the odometer may have been altered."
		}
		return s
	case b.Kind == Sustained && b.Why == Drop:
		return "Possible causes are a rollback, an unrecorded odometer replacement, or several wrong entries. " + undecided
	case b.Kind == Sustained:
		return "Possible causes are an unrecorded odometer replacement or several wrong entries. " + undecided
	case b.Kind == BothSides && b.Why == Drop:
		return "Possible causes are a wrong entry or a rollback. " + undecided
	}
	return undecided
}

// Sides returns the leaf hashes of the readings on each side of a break. It is meant for breaks in which no reading
// is named as suspect.
func (b *Break) Sides() (one, other []string) {
	if len(b.Against) > 0 {
		return b.Readings, b.Against
	}
	// The omitted readings contradict each other, so split them where the mileage falls or jumps.
	i := slices.Index(b.Readings, b.From) + 1
	return b.Readings[:i], b.Readings[i:]
}

// moveText describes a break with the values of its two readings.
func (j *Judgement) moveText(b *Break) string {
	var from, to *Reading
	for i := range j.Readings {
		switch r := &j.Readings[i]; r.Hash {
		case b.From:
			from = r
		case b.To:
			to = r
		}
	}
	if from == nil || to == nil {
		return "the readings contradict each other"
	}
	if b.OneDay {
		return b.Move("between " + from.Effective.text() + " and " + to.Effective.text())
	}
	how := "from " + from.Effective.text() + " to " + to.Effective.text()
	if b.Why != Drop {
		how += " in " + inDays(to.Day-from.Day)
	}
	return b.Move(how)
}

// text formats the mileage in the unit in which it was read.
func (v Value) text() string { return mileage(v.Unit, v.Value) }

func inDays(n int64) string {
	if n <= 1 {
		return "a day"
	}
	return record.Thousands(n) + " days"
}

// Slip describes the entry error that the suggestion would correct.
func (s Suggestion) Slip() string { return english("typo." + s.Kind) }

// Text writes a suggestion: "128,400 km (a digit was left out)".
func (s Suggestion) Text() string { return mileage(s.Unit, s.Value) + " (" + s.Slip() + ")" }

// ExclusionText explains why a decision excluded a reading.
func ExclusionText(reason string) string { return locale.English.Code("exclusion", reason) }

// FlagText describes a flag code in a phrase. It returns "" for an unknown code.
func FlagText(code string) string { return english("flag." + code) }

// Detail formats the flag's figures, with distances in unit (KMT or SMI). It returns "" if there are none.
func (f *Flag) Detail(unit string) string {
	switch f.Code {
	case "jump", "static":
		return Mileage(unit, f.Amount) + " in " + inDays(f.Days)
	case "gap":
		return inDays(f.Days)
	case "late", "very_late":
		return afterEvent(f.Seconds)
	case "thinned":
		return record.Thousands(f.Count) + " not judged"
	}
	return ""
}

func afterEvent(seconds int64) string {
	if hours := seconds / 3600; hours < 48 {
		return fmt.Sprintf("%d hours after the event", hours)
	}
	return inDays(seconds/daySeconds) + " after the event"
}

// text returns the flag's description with its figures.
func (f *Flag) text(unit string) string {
	s := FlagText(f.Code)
	if d := f.Detail(unit); d != "" {
		s += ": " + d
	}
	return s
}
