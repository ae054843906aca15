package casework

import (
	"crypto/sha256"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/evidence"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
)

// maxPreviewedTargets limits the work of one page. In a larger dispute, only the arbitrator's own choice is previewed.
const maxPreviewedTargets = 8

// Outcome is the buyer's answer after a possible decision.
type Outcome struct {
	Finding  i18n.Message
	Verdict  form.Fact      // in one word
	Sentence string         // the main reason
	Details  []i18n.Message // the distance, and the other facts that would change
}

// outcomes returns today's answer, followed by the answer after each finding on each entry. The other entries are left
// undetermined. The result is empty if the answers cannot be computed.
func (c *caseFile) outcomes(recordType string) []Outcome {
	if c.history.Verdict == nil || len(c.Targets) > maxPreviewedTargets {
		return nil
	}
	all := []Outcome{c.outcome(i18n.M("preview.today"), c.history.In(c.printer.Language).Verdict)}
	add := func(label i18n.Message, target, found string) bool {
		findings := make([]jcs.Value, len(c.Targets))
		for i, other := range c.Targets {
			if findings[i] = jcs.Make(text("finding", "undetermined"), text("target", other)); other == target {
				findings[i] = findings[i].With("finding", jcs.Text(found))
			}
		}
		answer := c.suppose(recordType, findings, "granted")
		if answer != nil {
			outcome := c.outcome(label, answer)
			if r := c.history.Find(target); found == "not_actual" && r != nil && effective.Correctable(r.Record.Type) == nil {
				outcome.Details = append(outcome.Details, i18n.M("preview.struck_out"))
			}
			all = append(all, outcome)
		}
		return answer != nil
	}
	for _, target := range c.Targets {
		for _, found := range []string{"actual", "not_actual"} {
			label := i18n.M("dispute.statement.finding", "entry", c.describeTarget(target), "finding", i18n.M("dispute.finding."+found))
			if !add(label, target, found) {
				return nil
			}
		}
	}
	add(i18n.M("dispute.finding.undetermined"), "", "")
	return all
}

// previewDraft states the answer after the findings that the arbitrator has entered so far, if they are complete.
func (c *caseFile) previewDraft(recordType string) []form.Fact {
	if c.draft.text("do") != "decide" {
		return nil
	}
	for i := range c.Targets {
		if !slices.Contains(findingCodes, c.draft.text(indexed("found", i))) {
			return []form.Fact{{Tone: "none", Text: i18n.M("preview.incomplete")}}
		}
	}
	findings, errs := c.parseFindings(c.draft)
	for _, problem := range errs {
		return []form.Fact{{Tone: "warn", Text: problem}}
	}
	answer := c.suppose(recordType, findings, c.draft.text("outcome"))
	if answer == nil {
		return []form.Fact{{Tone: "none", Text: i18n.M("preview.unavailable")}}
	}
	o := c.outcome(i18n.Message{}, answer)
	return []form.Fact{{
		Tone: o.Verdict.Tone, Text: i18n.M("preview.draft", "verdict", o.Verdict.Text),
		Detail: i18n.Join(append([]i18n.Message{i18n.Raw(o.Sentence)}, o.Details...)...),
	}}
}

func (c *caseFile) outcome(finding i18n.Message, answer *buyer.Answer) Outcome {
	o := Outcome{Finding: finding, Verdict: evidence.Verdict(answer.State), Sentence: answer.Rest()}
	if answer.Covered.Text != "" {
		o.Details = append(o.Details, i18n.M("preview.covered", "distance", answer.Covered.Text))
	} else if answer.Dashboard.Text != "" && answer.State != buyer.Yes {
		o.Details = append(o.Details, i18n.M("preview.dashboard", "distance", answer.Dashboard.Text))
	}
	today := c.history.In(c.printer.Language).Verdict.Beside
	for _, fact := range today {
		if fact.Sign != buyer.Good && !slices.Contains(answer.Beside, fact) {
			o.Details = append(o.Details, i18n.M("preview.removed", "fact", fact.Sentence))
		}
	}
	for _, fact := range answer.Beside {
		if fact.Sign != buyer.Good && !slices.Contains(today, fact) {
			o.Details = append(o.Details, i18n.M("preview.added", "fact", fact.Sentence))
		}
	}
	return o
}

// suppose appends an unsigned decision to a copy of the history, and returns the buyer's answer for that copy. It
// returns nil if the result cannot be determined.
func (c *caseFile) suppose(recordType string, findings []jcs.Value, appealOutcome string) *buyer.Answer {
	if c.history.Verdict == nil || !c.history.Complete() {
		return nil
	}
	body := c.entry(recordType, jcs.Field{Name: "findings", Value: jcs.Array(findings...)}).Body
	if recordType == rectype.DisputeAppealDecided {
		body = body.With("outcome", jcs.Text(appealOutcome))
	}
	response, known := *c.history.Response, *c.history.Response.Known
	decision := verify.Result{
		Subject: c.Subject, Index: response.Size, Time: known.AsOf, Hash: sha256.Sum256([]byte(c.Last)), Verdict: verify.Valid,
	}
	decision.Record = &record.Record{
		Hash: decision.Hash, Author: c.host, Type: recordType, Def: record.Lookup(recordType), Body: body,
		Subjects: []string{c.Subject}, EventTime: c.now,
	}
	after, ok := cases.Casework{Cases: known.Cases, Effects: known.Effects}.Suppose(decision.Record, &cases.Facts{
		Index: decision.Index, Time: decision.Time, Author: cases.Party{Member: c.host}, Find: c.find,
	})
	if !ok {
		return nil
	}
	known.Cases, known.Effects, known.Disputed, response.Known = after.Cases, after.Effects, after.Disputed, &known
	meaning, _, err := response.Mean(0)
	if err != nil { // unreachable: the same entries have been parsed before
		return nil
	}
	results := append(slices.Clone(c.history.Results), decision)
	return response.BuyersAnswer(meaning, results, "").In(string(c.printer.Language))
}

func (c *caseFile) find(_, leaf string) cases.Found {
	if result := c.history.Find(leaf); result != nil {
		return cases.Found{Record: result.Record, Index: result.Index, Time: result.Time}
	}
	return cases.Found{Hidden: true}
}
