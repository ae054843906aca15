package render

import (
	"strings"

	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// Answer is a titled group of findings about one topic.
type Answer struct {
	Title string
	Lines []string
}

// Answers describes the facts derived from a history, omitting topics without data. Distances are in the reader's
// unit.
func Answers(a *answers.Answers, unit Unit) []Answer { return answersOf(unit.english().Answers(a)) }

func answersOf(topics []words.Topic) (all []Answer) {
	for _, topic := range topics {
		all = append(all, Answer(topic))
	}
	return all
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

// CoverAtFailure describes the warranty cover on a claim's failure date. The leaf hash identifies the claim. The
// result is "" if that record is not a warranty claim.
func CoverAtFailure(a *answers.Answers, hash string, unit Unit) string {
	return unit.english().CoverAtFailure(a, hash)
}
