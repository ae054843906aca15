package render

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// describeMark returns the text of an annotation on a record.
func (t *timeline) describeMark(m verify.Mark) string {
	switch m.Code {
	case verify.MarkCorrected:
		return fmt.Sprintf("corrected: %s was entered, %s counts (%s)", t.figure(m.Entered, m.Effective), t.figure(m.Effective, m.Entered), decided(m))
	case verify.MarkExcluded:
		return fmt.Sprintf("does not count: %s (%s)", judge.ExclusionText(m.Reason), decided(m))
	case verify.MarkReattributed:
		return fmt.Sprintf("a reading entered for another car counts here: %s", t.figure(m.Effective, nil))
	case verify.MarkAdmitted:
		return fmt.Sprintf("admits a reading from outside the log: %s", t.figure(m.Effective, nil))
	case verify.MarkConfirmed:
		return fmt.Sprintf("found to be the actual mileage (%s)", decided(m))
	case verify.MarkDisputed:
		if m.Unclear {
			return "disputed: the state of the dispute is unknown, see below"
		}
		return "disputed: a dispute about it is open, see below"
	case verify.MarkAhead:
		return "dated ahead: its event time is later than its log time"
	case verify.MarkContradicts:
		return "does not fit the other readings, see below"
	case verify.MarkOneSide:
		return "one of two sides that contradict each other, see below"
	}
	return strings.ReplaceAll(m.Code, "_", " ")
}

func decided(m verify.Mark) string {
	if m.Author == "" {
		return fmt.Sprintf("decided by log index %d", m.Index)
	}
	return fmt.Sprintf("decided by %s, log index %d", m.Author, m.Index)
}

// figure formats the mileage f, and adds its date if the two values have different dates.
func (t *timeline) figure(f, other *judge.Value) string {
	if f == nil {
		return "a mileage that is withheld"
	}
	s := t.unit.Mileage(f.Value, f.Unit)
	if other == nil || f.EventTime != other.EventTime {
		s += " on " + dayOf(f.EventTime)
	}
	return s
}

// dayOf returns the date part of a record's timestamp.
func dayOf(text string) string {
	if t, err := record.ParseTime(text); err == nil {
		return day(t)
	}
	return text
}
