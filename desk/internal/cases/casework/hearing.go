package casework

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases/evidence"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/cases"
)

// Hearing holds the parts of a case's page that only a dispute has.
type Hearing struct {
	Targets          []i18n.Message
	Claim, Responses []Entry
	Standing         *form.Fact      // whether the decision is final; nil if there is none
	Evidence         *evidence.Sheet // nil unless the member may read the whole history
	Outcomes         []Outcome       // empty unless the user may decide
}

// hear adds the Hearing to a dispute, and moves the parties' statements to it from the correspondence.
func (c *caseFile) hear(d *Detail, turn cases.Turn) {
	h, entries := &Hearing{Standing: c.standing()}, d.Entries
	d.Hearing, d.Entries = h, nil
	for i, entry := range entries {
		switch c.records[i].Type {
		case rectype.DisputeOpened:
			h.Claim = append(h.Claim, entry)
		case rectype.DisputeAnswered:
			h.Responses = append(h.Responses, entry)
		default:
			d.Entries = append(d.Entries, entry)
		}
	}
	for _, target := range c.Targets {
		h.Targets = append(h.Targets, i18n.Join(c.describeTarget(target), i18n.Raw(c.history.AuthorOf(target))))
	}
	if c.history.Complete() {
		h.Evidence = evidence.Of(c.user, c.history, c.printer.Language, evidence.Focus{Records: c.Targets})
	}
	for _, step := range slices.Concat(turn.Next, turn.Later) {
		if step.Type == rectype.DisputeDecided || step.Type == rectype.DisputeAppealDecided {
			h.Outcomes = c.outcomes(step.Type)
			break
		}
	}
}

// standing explains whether a decision can still change. The case rules have no step by which a party accepts one.
func (c *caseFile) standing() *form.Fact {
	switch c.State {
	case "final":
		return &form.Fact{Tone: "good", Text: i18n.M("dispute.final"), Detail: i18n.M("dispute.final.detail")}
	case "appealed":
		return &form.Fact{Tone: "info", Text: i18n.M("dispute.appealed")}
	}
	i := slices.IndexFunc(c.Clocks, func(clock cases.ClockStatus) bool { return clock.Name == "appeal" })
	if c.State != "decided" || c.Unclear || i < 0 {
		return nil
	}
	return &form.Fact{
		Tone: "info", Text: i18n.M("dispute.appealable", "day", i18n.Date(time.UnixMilli(c.Clocks[i].Target))),
		Detail: i18n.M("dispute.appealable.detail"),
	}
}
