package casework

import (
	"cmp"
	"encoding/base64"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// selfCorrectionWindow is how long the author of a reading can correct it without evidence.
const selfCorrectionWindow = 24 * time.Hour

func (o *opening) correction() *action {
	return &action{
		Spec: form.Spec{
			Name: "wrong", Title: i18n.M("correction.open"),
			Submit: i18n.M("case.send"), Footnote: i18n.M("correction.open.effect"),
			Fields: []form.Field{
				{Name: "target", Kind: form.Radio, Label: i18n.M("correction.target"), Required: true,
					Options: o.readingOptions(), Value: o.visit.ReadingLeaf()},
				{Name: "km", Kind: form.Mileage, Label: i18n.M("correction.mileage")},
				checkbox("other", i18n.M("case.reason.wrong_vehicle"), i18n.M("correction.vehicle.accepted")),
				fileField("proof", i18n.M("correction.proof")),
				messageField,
			},
		},
		build: o.buildCorrection,
	}
}

func (o *opening) buildCorrection(in input) ([]submit.Entry, form.Errors) {
	readings := o.history.Readings()
	target := readings[slices.IndexFunc(readings, func(r judge.Reading) bool { return r.Hash == in.text("target") })]

	claim, field, reason := jcs.Make(), "vehicle", "wrong_vehicle"
	if !in.has("other") {
		value, unit, ok := form.ParseMileage(in.text("km"), target.Effective.Unit)
		if !ok || unit != target.Effective.Unit || value == target.Effective.Value {
			return invalid("km", i18n.M("correction.unchanged"))
		}
		claim, field = jcs.Make(number("value", value)), "value"
		reason = visits.EntryErrorReason(target.Effective.Value, value)
	}
	noticedBy := "other"
	if target.Author == o.host {
		noticedBy = "author"
	}
	logged := o.history.Find(target.Hash) // nil for a reading that was moved here from another vehicle
	recent := logged != nil && o.now.Sub(time.UnixMilli(logged.Time)) <= selfCorrectionWindow
	if !in.hasFile("proof") && (target.Author != o.host || !recent) {
		return invalid(intake.FilePrefix+"proof", i18n.M("correction.proof.required"))
	}
	body := jcs.Make(
		text("field", field), text("for", "self"), text("noticed_by", noticedBy),
		text("reason", reason), text("target", target.Hash),
	).With("claim", claim)
	if decision := o.history.LatestDecision(target.Hash); decision != "" {
		body = body.With("after", jcs.Text(decision))
	}
	return single(submit.Entry{Type: rectype.CorrectionRequested, Body: body, Letters: letter("message", in.text("say"))})
}

func (c *caseFile) decideCorrection(steps []cases.Possible) *action {
	if c.Claim == nil || c.Claim.Field == "vehicle" { // a claim of a wrong vehicle is handled by reattribute
		return nil
	}
	spec := form.Spec{
		Name: "decide", Title: c.task(steps[0]), Facts: []form.Fact{vehicles.Verdict(c.history, c.printer.Language)},
		Fields: []form.Field{outcomeField("correction.outcome", "accepted", "rejected")},
		Submit: i18n.M("case.decide"), Footnote: i18n.M("correction.decide.effect"),
	}
	if c.Claim.Value != nil {
		spec.Fields = append(spec.Fields, form.Field{
			Name: "km", Kind: form.Mileage, Label: i18n.M("correction.mileage"), Value: c.printer.Number(*c.Claim.Value),
		})
	}
	spec.Fields = append(spec.Fields, reasonsField, fileField("proof", i18n.M("correction.decide.proof")))
	return &action{Spec: spec, build: c.buildCorrectionDecision}
}

func (c *caseFile) buildCorrectionDecision(in input) ([]submit.Entry, form.Errors) {
	reasons, errs := in.reasons()
	if errs != nil {
		return nil, errs
	}
	entry := c.entry(rectype.CorrectionDecided,
		text("outcome", in.text("outcome")), reasons, number("rules", c.history.Response.Known.Rules))
	entry.Refs = c.precedingReading(c.Targets[0])
	if in.text("outcome") != "accepted" {
		return single(entry)
	}
	effective := jcs.Make()
	if c.Claim.Value != nil {
		if effective, errs = in.mileage("km", cmp.Or(c.Claim.Unit, c.unitOf(c.Targets[0]))); errs != nil {
			return nil, errs
		}
	}
	if c.Claim.Unit != "" && !effective.Has("unit") {
		effective = effective.With("unit", jcs.Text(c.Claim.Unit))
	}
	if c.Claim.EventTime != "" {
		effective = effective.With("event_time", jcs.Text(c.Claim.EventTime))
	}
	if len(effective.Obj) > 0 {
		entry.Body = entry.Body.With("effective", effective)
	}
	return single(entry)
}

// precedingReading returns the reading before the one being corrected, if any. The log requires evidence for
// lowering a mileage, and accepts that earlier reading as evidence.
func (c *caseFile) precedingReading(target string) []string {
	readings := c.history.Readings()
	if i := slices.IndexFunc(readings, func(r judge.Reading) bool { return r.Hash == target }); i > 0 {
		return []string{readings[i-1].Hash}
	}
	return nil
}

// reattribute returns the action with which the user decides whether a reading belongs to another vehicle.
func (c *caseFile) reattribute(steps []cases.Possible) *action {
	if c.Claim == nil || c.Claim.Field != "vehicle" || c.history.Find(c.Targets[0]) == nil {
		return nil
	}
	reasons := reasonsField
	reasons.Required = false
	return &action{
		Spec: form.Spec{
			Name: "other", Title: c.task(steps[0]), Facts: []form.Fact{vehicles.Verdict(c.history, c.printer.Language)},
			Submit: i18n.M("case.decide"), Footnote: i18n.M("correction.decide.effect"),
			Fields: []form.Field{
				outcomeField("correction.vehicle", "accepted", "rejected"),
				{Name: "vin", Kind: form.Text, Label: i18n.M("correction.other_vin"), Help: i18n.M("case.if_known")},
				reasons,
			},
		},
		build: c.buildReattribution,
	}
}

func (c *caseFile) buildReattribution(in input) ([]submit.Entry, form.Errors) {
	if in.text("outcome") == "rejected" {
		if !in.has("reasons") {
			return invalid("reasons", i18n.M("form.required"))
		}
		return c.buildCorrectionDecision(in)
	}
	note := c.history.Find(c.Targets[0]).Record.Note
	entry := c.entry(rectype.RecordReattributed, text("note", base64.StdEncoding.EncodeToString(note)))
	entry.Letters = letter("message", in.text("reasons"))
	if in.has("vin") {
		vin, _, err := record.TypedVIN(in.text("vin"))
		if err != nil {
			return invalid("vin", i18n.M("vehicle.invalid_vin"))
		}
		entry.Body = entry.Body.With("to_vehicle", jcs.Text(string(vin)))
	}
	return single(entry)
}
