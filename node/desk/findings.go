package desk

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// typedKM reads a mileage in the unit of a reading.
func (v *caseView) typedKM(typed, target string) (jcs.Field, wrong) {
	unit := v.unitOf(target)
	value, is, err := (&Visit{KM: typed, Unit: unit}).mileage()
	if err != nil {
		return jcs.Field{}, wrong{"km": "A number such as 84,210."}
	}
	counts := jcs.Make(jcs.Field{Name: "value", Value: jcs.Number(value)})
	if is != unit {
		counts = counts.With("unit", jcs.Text(is))
	}
	return jcs.Field{Name: "effective", Value: counts}, nil
}

func decideCorrection(v *caseView, _ []cases.Possible) *deed {
	if v.Case.Claim.Field == "vehicle" { // reattribute decides that
		return nil
	}
	claim, target := v.Case.Claim, v.Case.Targets[0]
	do := &deed{Name: "decide", Title: "Decide which mileage counts", Button: "Decide", Facts: v.trust(), After: "What was entered stays in sight beside it."}
	do.Asks = []ask{{Name: "outcome", Kind: "pick", Text: "Was it typed wrongly?", Options: []option{{"accepted", "Yes"}, {"rejected", "No, it was right"}}, Must: true}}
	if claim.Value != nil {
		do.Asks = append(do.Asks, ask{Name: "km", Kind: "km", Text: "It was", Why: "as asked for; change it if something else was shown", Value: record.Thousands(*claim.Value)})
	}
	do.Asks = append(do.Asks, why, ask{Name: "file:proof", Kind: "file", Paper: "proof", Text: "A paper that shows it", Why: "needed where the mileage falls and no older reading speaks for it"})
	do.enter = func(a typed) ([]entry, wrong) {
		reasons, bad := reason(a)
		if bad != nil {
			return nil, bad
		}
		fields := []jcs.Field{text("outcome", a.text("outcome")), reasons, {Name: "rules", Value: jcs.Number(v.history.Known.Rules)}}
		e := entry{Type: "correction.decided/1", Refs: v.before(target)}
		if a.text("outcome") == "accepted" {
			counts := jcs.Field{Name: "effective", Value: jcs.Make()}
			if claim.Value != nil {
				if counts, bad = v.typedKM(a.text("km"), target); bad != nil {
					return nil, bad
				}
			}
			if claim.Unit != "" {
				counts.Value = counts.Value.With("unit", jcs.Text(claim.Unit))
			}
			if claim.EventTime != "" {
				counts.Value = counts.Value.With("event_time", jcs.Text(claim.EventTime))
			}
			if len(counts.Value.Obj) > 0 {
				fields = append(fields, counts)
			}
		}
		e.Body = v.body(fields...)
		return []entry{e}, nil
	}
	return do
}

// before is the newest reading that is no younger than another one: it speaks for a lower
// mileage.
func (v *caseView) before(target string) []string {
	at := func(hash string) int64 {
		i := slices.IndexFunc(v.meaning.Judgement.Readings, func(r judge.Reading) bool { return r.Hash == hash })
		if i < 0 {
			return 0
		}
		return v.meaning.Judgement.Readings[i].Seconds
	}
	found := ""
	for _, r := range v.meaning.Judgement.Readings {
		if r.Hash != target && r.Seconds <= at(target) && (found == "" || r.Seconds >= at(found)) {
			found = r.Hash
		}
	}
	if found == "" {
		return nil
	}
	return []string{found}
}

// reattribute decides whether a reading is another car's.
func reattribute(v *caseView, _ []cases.Possible) *deed {
	target := v.Case.Targets[0]
	i := slices.IndexFunc(v.results, func(e verify.Result) bool { return e.Record != nil && verify.Hex(e.Hash) == target })
	if i < 0 || v.Case.Claim.Field != "vehicle" {
		return nil
	}
	return &deed{Name: "other", Title: "Decide whose reading it is", Button: "Decide", Facts: v.trust(), After: "What was entered stays in sight.",
		Asks: []ask{{Name: "outcome", Kind: "pick", Text: v.reading(target), Options: []option{{"accepted", "It is another car’s"}, {"rejected", "It is this car’s"}}, Must: true},
			{Name: "vin", Kind: "line", Text: "VIN of the other car", Why: "empty if nobody knows"},
			{Name: "reasons", Kind: "letter", Text: "Your reasons", Why: "needed if it is this car’s"}},
		enter: func(a typed) ([]entry, wrong) {
			if a.text("outcome") == "rejected" {
				reasons, bad := reason(a)
				if a.text("reasons") == "" {
					bad = wrong{"reasons": "Why is it this car’s?"}
				}
				return []entry{{Type: "correction.decided/1", Body: v.body(text("outcome", "rejected"), reasons, jcs.Field{Name: "rules", Value: jcs.Number(v.history.Known.Rules)})}}, bad
			}
			body := v.body(text("note", base64.StdEncoding.EncodeToString(v.results[i].Record.Note)))
			if typed := a.text("vin"); typed != "" {
				vin, _, err := record.TypedVIN(typed)
				if err != nil {
					return nil, wrong{"vin": sentence(err.Error())}
				}
				body = body.With("to_vehicle", jcs.Text(string(vin)))
			}
			return []entry{{Type: "record.reattributed/1", Body: body, Letters: letters("message", a.text("reasons"))}}, nil
		}}
}

func answerDispute(v *caseView, _ []cases.Possible) *deed {
	var own []string
	for _, e := range v.results {
		if e.Record != nil && e.Record.Author == v.desk.cfg.Member && slices.Contains(v.Case.Targets, verify.Hex(e.Hash)) {
			own = append(own, v.reading(verify.Hex(e.Hash)))
		}
	}
	return &deed{Name: "answer", Title: "Say whether your entry was right", Button: "Send the answer",
		Asks: []ask{{Name: "position", Kind: "pick", Text: "You entered " + strings.Join(own, "; "), Options: positions, Must: true},
			{Name: "say", Kind: "letter", Text: "How do you know?", Why: "needed if it was right"}, {Name: "file:photo", Kind: "file", Paper: "photo", Text: "Photo of that day, or another paper"}},
		enter: func(a typed) ([]entry, wrong) {
			if a.text("position") == "denies" && a.text("say") == "" {
				return nil, wrong{"say": "How do you know that it was right?"}
			}
			return []entry{{Type: "dispute.answered/1", Body: v.body(text("position", a.text("position"))), Letters: letters("answer", a.text("say"))}}, nil
		}}
}

// decideDispute has an arbitrator say of each entry whether it is true, and what counts.
func decideDispute(v *caseView, all []cases.Possible) *deed {
	typ := all[0].Type
	do := &deed{Name: "decide", Title: "You decide what is true", Button: "Decide", After: "Every later buyer can read it. It may be appealed; then another arbitrator decides."}
	for i, target := range v.Case.Targets {
		do.Asks = append(do.Asks, ask{Name: fmt.Sprintf("found%d", i), Kind: "pick", Text: v.reading(target), Why: v.wrote(target), Options: findings, Must: true})
		if v.isReading(target) {
			do.Asks = append(do.Asks, ask{Name: fmt.Sprintf("km%d", i), Kind: "km", Text: "If false: what it really was", Why: "empty if nobody knows"})
		}
	}
	if typ == "dispute.appeal_decided/1" {
		do.Asks = append(do.Asks, ask{Name: "outcome", Kind: "pick", Text: "Does the appeal succeed?", Options: appeals, Must: true})
	}
	reasons := why
	reasons.Why = "every later buyer can read them"
	do.Asks = append(do.Asks, reasons)
	do.enter = func(a typed) ([]entry, wrong) {
		reasons, bad := reason(a)
		var found []jcs.Value
		for i, target := range v.Case.Targets {
			f := jcs.Make(text("finding", a.text(fmt.Sprintf("found%d", i))), text("target", target))
			if typed := a.text(fmt.Sprintf("km%d", i)); typed != "" {
				counts, wrongKM := v.typedKM(typed, target)
				if wrongKM != nil {
					return nil, wrong{fmt.Sprintf("km%d", i): wrongKM["km"]}
				}
				if a.text(fmt.Sprintf("found%d", i)) != "not_actual" {
					return nil, wrong{fmt.Sprintf("km%d", i): "This goes with “False” only."}
				}
				f = f.With("effective", counts.Value)
			}
			found = append(found, f)
		}
		fields := []jcs.Field{{Name: "findings", Value: jcs.Array(found...)}, reasons}
		if outcome := a.text("outcome"); outcome != "" {
			fields = append(fields, text("outcome", outcome))
		}
		return []entry{{Type: typ, Body: v.body(fields...), Letters: letters("decision", a.text("reasons"))}}, bad
	}
	return do
}

// wrote is the firm that entered a record.
func (v *caseView) wrote(hash string) string {
	for _, e := range v.results {
		if e.Record != nil && verify.Hex(e.Hash) == hash {
			return e.Author.LegalName
		}
	}
	return ""
}

func (v *caseView) isReading(hash string) bool {
	return slices.ContainsFunc(v.results, func(e verify.Result) bool {
		return e.Record != nil && e.Record.Type == "odometer.reading/1" && verify.Hex(e.Hash) == hash
	})
}
