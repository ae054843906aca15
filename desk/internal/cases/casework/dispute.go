package casework

import (
	"bytes"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// The remedies that the desk requests. They are part of the signed record, so they are not translated.
const (
	mileageRemedy = "that the true mileage counts"
	entryRemedy   = "that only true entries count"
)

// maxTargets is the number of entries that one dispute can name.
const maxTargets = 32

var findingCodes = []string{"actual", "not_actual", "undetermined"}

// targetOptions returns the preselected entries, then the readings, then the other entries. Case steps and access
// records are offered only if they are preselected.
func (o *opening) targetOptions() []form.Option {
	all := o.readingOptions()
	for _, result := range slices.Backward(o.history.Results) {
		leaf, r := verify.Hex(result.Hash), result.Record
		entry := o.history.Meaning.Effective.Entry(leaf)
		if entry == nil || entry.StandsFor != "" || slices.ContainsFunc(all, func(o form.Option) bool { return o.Value == leaf }) {
			continue
		}
		obstacle := effective.ObstacleOf(r.Type)
		if obstacle == "" || o.history.Meaning.Effective.Correction(leaf) != nil || slices.Contains(o.targets, leaf) {
			all = append(all, form.Option{Value: leaf, Label: i18n.M("case.reading.option", "distance", vehicles.TitleIn(o.history, r),
				"day", i18n.Day(r.EventTime.Format(time.DateOnly)), "author", o.history.AuthorOf(leaf))})
		}
	}
	rank := map[bool]int{false: 1}
	slices.SortStableFunc(all, func(a, b form.Option) int {
		return rank[slices.Contains(o.targets, a.Value)] - rank[slices.Contains(o.targets, b.Value)]
	})
	return all
}

// prefilledDispute returns the initial values of a form that was opened from an entry or a finding, or else nil.
func (o *opening) prefilledDispute() url.Values {
	if len(o.targets) == 0 {
		return nil
	}
	values := url.Values{"claim": {o.ground}, "targets": o.targets}
	if verdict := o.history.In(o.printer.Language).Verdict; o.ground == "rolled_back" && verdict != nil && verdict.Decrease != nil {
		values.Set("say", o.printer.T("dispute.account.decrease",
			"distance", i18n.Distance(verdict.Decrease.KM, "KMT"), "day", i18n.Day(verdict.Decrease.Date)))
	}
	return values
}

func (o *opening) dispute() *action {
	var arbitrators []form.Option
	for _, member := range o.members {
		if slices.Contains(member.Kinds, "ARB") && member.Suspended == nil && member.Name != o.host {
			arbitrators = append(arbitrators, form.Option{Value: member.Name, Label: i18n.Raw(member.LegalName)})
		}
	}
	grounds := options("dispute.ground",
		"rolled_back", "reading_wrong", "replaced_unrecorded", "work_not_done", "work_missing", "warranty", "other")
	return &action{
		Spec: form.Spec{
			Name: "dispute", Title: i18n.M("dispute.open"),
			Submit: i18n.M("dispute.open"), Footnote: i18n.M("dispute.open.effect"),
			Fields: []form.Field{
				{Name: "claim", Kind: form.Radio, Label: i18n.M("dispute.ground"), Required: true, Options: grounds},
				{Name: "targets", Kind: form.Checkboxes, Label: i18n.M("dispute.targets"), Required: true,
					Help: i18n.M("dispute.targets.help"), Options: o.targetOptions(), Value: o.visit.ReadingLeaf()},
				{Name: "say", Kind: form.TextArea, Label: i18n.M("dispute.account"), Required: true},
				fileField("contract", i18n.M("dispute.evidence")),
				{Name: "for", Kind: form.Radio, Label: i18n.M("case.for"), Required: true,
					Options: options("case.for", "buyer", "owner", "fleet", "self")},
				{Name: "arbitrator", Kind: form.Select, Label: i18n.M("dispute.arbitrator"), Required: true,
					Options: arbitrators},
			},
		},
		initial: o.prefilledDispute(),
		build: func(in input) ([]submit.Entry, form.Errors) {
			remedy, targets := mileageRemedy, in.Values["targets"]
			if len(targets) > maxTargets {
				return invalid("targets", i18n.M("dispute.targets.limit", "limit", maxTargets))
			}
			for _, target := range targets {
				if result := o.history.Find(target); result != nil && !rectype.IsReading(result.Record.Type) {
					remedy = entryRemedy
				}
			}
			body := jcs.Make(
				text("arbitrator", in.text("arbitrator")), text("claim", in.text("claim")),
				text("for", in.text("for")), text("remedy", remedy),
			).With("targets", jcs.Texts(targets))
			return single(submit.Entry{Type: rectype.DisputeOpened, Body: body, Letters: letter("claim", in.text("say"))})
		},
	}
}

func (c *caseFile) answerDispute(steps []cases.Possible) *action {
	var own []i18n.Message
	for _, target := range c.Targets {
		if result := c.history.Find(target); result != nil && result.Record.Author == c.host {
			own = append(own, c.describeTarget(target))
		}
	}
	return &action{
		Spec: form.Spec{
			Name: "answer", Title: c.task(steps[0]), Submit: i18n.M("case.send"),
			Fields: []form.Field{
				{Name: "position", Kind: form.Radio, Label: i18n.M("dispute.position", "entries", own), Required: true,
					Options: options("dispute.position", "denies", "admits", "no_knowledge")},
				{Name: "say", Kind: form.TextArea, Label: i18n.M("case.explanation"), Help: i18n.M("dispute.explain")},
				fileField("photo", i18n.M("dispute.evidence")),
			},
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			if in.text("position") == "denies" && !in.has("say") {
				return invalid("say", i18n.M("form.required"))
			}
			entry := c.entry(rectype.DisputeAnswered, text("position", in.text("position")))
			entry.Letters = letter("answer", in.text("say"))
			return single(entry)
		},
	}
}

// decideDispute returns the action with which an arbitrator records a finding on each disputed entry. It serves both
// the first decision and an appeal.
func (c *caseFile) decideDispute(steps []cases.Possible) *action {
	recordType := steps[0].Type
	onAppeal := recordType == rectype.DisputeAppealDecided
	spec := form.Spec{
		Name: "decide", Title: c.task(steps[0]), Submit: i18n.M("case.decide"), Footnote: i18n.M("dispute.decide.effect"),
		Facts: c.previewDraft(recordType), Preview: i18n.M("preview.button"),
	}
	for i, target := range c.Targets {
		spec.Fields = append(spec.Fields, form.Field{
			Name: indexed("found", i), Kind: form.Radio, Required: true,
			Label: c.describeTarget(target), Help: i18n.Join(i18n.Raw(c.history.AuthorOf(target)), c.findingHint(target)),
			Options: options("dispute.finding", findingCodes...),
		})
		if result := c.history.Find(target); result != nil && result.Record.Type == rectype.OdometerReading {
			spec.Fields = append(spec.Fields, form.Field{
				Name: indexed("km", i), Kind: form.Mileage, Label: i18n.M("dispute.mileage"),
				Help: i18n.M("case.if_known"),
			})
		}
	}
	if onAppeal {
		spec.Fields = append(spec.Fields, appealOutcomeField())
	}
	spec.Fields = append(spec.Fields, reasonsField)
	return &action{Spec: spec, build: func(in input) ([]submit.Entry, form.Errors) {
		findings, errs := c.parseFindings(in)
		if errs != nil {
			return nil, errs
		}
		reasons, errs := in.reasons()
		entry := c.entry(recordType, jcs.Field{Name: "findings", Value: jcs.Array(findings...)}, reasons)
		if onAppeal && !c.outcomeMatches(in.text("outcome"), findings) {
			return invalid("outcome", i18n.M("dispute.appeal.mismatch"))
		}
		if onAppeal {
			entry.Body = entry.Body.With("outcome", jcs.Text(in.text("outcome")))
		}
		entry.Letters = letter("decision", in.text("reasons"))
		return []submit.Entry{entry}, errs
	}}
}

// outcomeMatches reports whether an appeal's outcome agrees with its findings. Upholding a decision repeats its
// findings, and any other outcome changes a finding or a corrected mileage.
func (c *caseFile) outcomeMatches(outcome string, findings []jcs.Value) bool {
	first := c.Decisions[0]
	changed := slices.ContainsFunc(findings, func(f jcs.Value) bool {
		return first.Finding[f.Get("target").Str] != f.Get("finding").Str
	})
	if outcome == "upheld" {
		return !changed
	}
	return changed || !bytes.Equal(jcs.Array(findings...).Bytes(), c.bodyOf(first.Hash).Get("findings").Bytes())
}

// findingHint explains the findings on an entry that does more than state a fact.
func (c *caseFile) findingHint(target string) i18n.Message {
	switch result := c.history.Find(target); {
	case result == nil:
	case result.Record.Type == rectype.OdometerReplaced, result.Record.Type == rectype.OdometerRollover:
		return i18n.M("dispute.hint.replacement")
	case c.history.Meaning.Effective.Correction(target) != nil:
		return i18n.M("dispute.hint.correction")
	}
	return i18n.Message{}
}

func (c *caseFile) parseFindings(in input) (findings []jcs.Value, errs form.Errors) {
	for i, target := range c.Targets {
		found, mileageField := in.text(indexed("found", i)), indexed("km", i)
		finding := jcs.Make(text("finding", found), text("target", target))
		if in.has(mileageField) {
			if found != "not_actual" {
				return nil, form.Errors{mileageField: i18n.M("dispute.mileage.unexpected")}
			}
			effective, errs := in.mileage(mileageField, c.unitOf(target))
			if errs != nil {
				return nil, errs
			}
			finding = finding.With("effective", effective)
		}
		findings = append(findings, finding)
	}
	return findings, nil
}
