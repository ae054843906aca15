package readmodel

import (
	"slices"
	"sync"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
)

// Narrative presents a history in one language. Like the history, it is shared and must not be modified.
type Narrative struct {
	Verdict *buyer.Answer // nil if History.Verdict is nil
	Plot    *sketch.Plot  // nil if there is too little to draw
	Events  []buyer.Event // newest first
}

// maxPlotDots is the largest number of readings that the chart marks with dots. More dots would overlap each other.
const maxPlotDots = 100

// In returns the history's narrative, which is computed once per language.
func (h *History) In(lang i18n.Language) Narrative {
	compute, _ := h.narratives.LoadOrStore(lang, sync.OnceValue(func() Narrative { return h.narrate(string(lang)) }))
	return compute.(func() Narrative)()
}

func (h *History) narrate(lang string) Narrative {
	// Build the same kind of report as for a verified proof file, although this data is a node's unverified
	// response.
	report := &verify.Report{Genuine: true, Subject: h.Subject(), Found: h.Meaning, Results: h.Results}
	if h.Verdict == nil {
		return Narrative{Events: buyer.Of(report, buyer.Question{VIN: h.Subject(), Lang: lang}).History()}
	}
	verdict := h.Verdict.In(lang)
	plot := sketch.Of(report, verdict)
	if plot != nil && len(h.Meaning.Judgement.Readings) > maxPlotDots {
		plot.Marks = slices.DeleteFunc(plot.Marks, func(mark sketch.Mark) bool { return mark.Kind == "dot" })
	}
	return Narrative{Verdict: verdict, Plot: plot, Events: verdict.History()}
}
