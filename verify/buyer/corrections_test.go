package buyer_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
)

// uncorrectable states, independently of the code, which types cannot be withdrawn or amended, by the start of their name.
var uncorrectable = map[effective.Obstacle]string{
	effective.CaseStep: "case. dispute. correction.requested correction.decided record.reattributed part.order part.return " +
		"warranty.claim warranty.status warranty.assessed warranty.job warranty.pa warranty.appeal",
	effective.LiftedRecall: "recall.lifted",
	effective.IsCorrection: "correction.withdrawn correction.amended",
	effective.AccessRecord: "access. documents.shared report.issued document.issued valuation.issued",
	effective.Erasure:      "personal.erased document.erased hold.",
}

// warns states which entries their author cannot withdraw a month later.
func warns(recordType string, body jcs.Value) bool {
	text := recordType + string(body.Bytes())
	return slices.ContainsFunc([]string{
		"odometer.", "insurance.event", "vehicle.created", "recall.affects", "evidence.external", "modification.declared",
		`"passed":false`, `"odometer_work":true`, `"stolen"`, `"recovered"`, `"scrapped"`,
	}, func(part string) bool { return strings.Contains(text, part) })
}

// entryDay is the date of the examples in the record definitions.
var entryDay = time.Date(2026, 5, 4, 0, 0, 0, 0, time.UTC)

// Every type, with every code and flag of its example, is withdrawn, amended and disputed. The buyer's answer and the
// other answers must then equal those of a history in which the entry was right from the start.
func TestEveryTypeIsWithdrawnAmendedAndDisputed(t *testing.T) {
	t.Parallel()
	for _, def := range record.Types() {
		if !slices.ContainsFunc(def.Subjects, func(s string) bool { return s == "vehicle" || s == "workshop" || s == "access" }) {
			continue
		}
		t.Run(def.Name, func(t *testing.T) {
			t.Parallel()
			var want effective.Obstacle
			for obstacle, prefixes := range uncorrectable {
				if slices.ContainsFunc(strings.Fields(prefixes), func(p string) bool { return strings.HasPrefix(def.Name, p) }) {
					want = obstacle
				}
			}
			if got := effective.ObstacleOf(def.Name); got != want {
				t.Fatalf("the obstacle is %q, want %q", got, want)
			}
			bodies := exampleBodies(t, def)
			if want != "" {
				checkUncorrectable(t, def, bodies[0])
				return
			}
			for i, body := range bodies {
				checkCorrectable(t, def, body, bodies[(i+1)%len(bodies)])
			}
		})
	}
}

// exampleBodies returns at least two valid bodies that an amendment can turn into each other.
func exampleBodies(t *testing.T, def *record.Type) []jcs.Value {
	example, err := jcs.Read([]byte(def.Example))
	if err != nil {
		t.Fatal(err)
	}
	if rectype.IsReading(def.Name) {
		example = example.With("ecu_km", jcs.Value{}) // a control unit's value survives every correction by the author
	}
	all := []jcs.Value{example}
	for _, f := range def.Body {
		var values []jcs.Value
		switch kind := f.Kind.(type) {
		case record.Enum:
			values = jcs.Texts(kind).List
		case record.YesNo:
			values = []jcs.Value{jcs.Boolean(example.Get(f.Name).Int == 0)}
		case record.Whole:
			values = []jcs.Value{jcs.Number(min(example.Get(f.Name).Int+1, kind.Max))}
		case record.Text:
			values = []jcs.Value{jcs.Text("other")}
		case record.Form:
			values = []jcs.Value{jcs.Text(strings.Repeat("A", 43) + "="), jcs.Text("other")}
		}
		for _, v := range values {
			r := &record.Record{Body: example.With(f.Name, v), EventTime: entryDay, Precision: "date"}
			differs := string(r.Body.Bytes()) != string(example.Bytes())
			if differs && f.Name != "unit" && effective.Amendable(def.Name, f) && f.Check(v) == nil && def.Case != "correction" &&
				(def.Rule == nil || effective.ObstacleOf(def.Name) == "" && def.Rule(r) == nil) {
				all = append(all, r.Body)
			}
		}
	}
	return all
}

// subject is an honest history that ends with one entry.
type subject struct {
	*simulate.History
	hash string
}

// newSubject builds the history. If the body is absent, the entry is left out.
func newSubject(def *record.Type, body jcs.Value) subject {
	s := subject{History: &simulate.History{Now: entryDay.AddDate(0, 2, 0), Prompt: true}}
	values := []int64{2_000, 14_000, 26_000}
	if def.Name == rectype.OdometerReading2 {
		values = []int64{1_530_000, 1_730_000, 1_930_000}
	}
	for years, value := range values {
		s.Read(simulate.Inspector, entryDay.AddDate(years-3, 6, 0), value, "KMT")
	}
	if def.Case == "recall" {
		example, _ := jcs.Read([]byte(def.Example))
		state := map[string]string{rectype.RecallNotified: "notified", rectype.RecallRemedied: "remedied"}[def.Name]
		if state != "" {
			s.Add("maker", entryDay, rectype.RecallAffects, jcs.Make().With("case", example.Get("case")))
		}
		if state != "" || body.Kind != 0 {
			if state == "" || body.Kind == 0 {
				state = "open"
			}
			s.Cases = []cases.Status{{Case: example.Get("case").Str, Kind: "recall", State: state, Campaign: "campaign/R1"}}
		}
	}
	if body.Kind != 0 {
		s.hash = s.Add("author", entryDay, def.Name, body)
	}
	return s
}

func (s subject) entry() *effective.Entry { return s.Report().Found.Effective.Entry(s.hash) }

// correct logs a correction some days after the entry, and returns its leaf hash.
func (s subject) correct(author string, days int, d effective.Draft) string {
	return s.Add(author, entryDay.AddDate(0, 0, days), d.Type, d.Body)
}

// decide logs a dispute's decision with one finding.
func (s subject) decide(target, finding string) {
	index := uint64(len(s.Report().Results))
	s.Cases = append(slices.Clip(s.Cases), cases.Status{Case: "dispute", Kind: "dispute", State: "final", Targets: []string{target},
		Decisions: []cases.Decision{{Hash: "decision", Index: index, Finding: map[string]string{target: finding}}}})
	// The case rules add an effect for a reading, replacement or rollover.
	if target == s.hash && finding == "not_actual" && strings.HasPrefix(s.entry().Original.Type, "odometer.r") {
		s.Effects = append(s.Effects, cases.Effect{
			Target: target, By: "decision", Case: "dispute", Index: index, Kind: cases.Excluded, Reason: finding,
		})
	}
}

// answers returns the buyer's answer and everything else that is derived from the history.
func (s subject) answers(t *testing.T) string {
	a := s.Answer(buyer.Question{})
	answer, err := json.Marshal(a)
	derived, derivedErr := json.Marshal(a.Meaning().Answers)
	if err != nil || derivedErr != nil {
		t.Fatal(err, derivedErr)
	}
	return string(answer) + "\n" + string(derived)
}

// showsNote reports whether the buyer's history has a note beside the entry, with no argument missing in any language.
func (s subject) showsNote() bool {
	if s.entry().Original.Def.Subjects[0] == "workshop" { // buyers do not see that history
		return len(s.Report().Found.Marks[s.hash]) > 0
	}
	return !slices.ContainsFunc(locale.Languages, func(lang locale.Language) bool {
		return !slices.ContainsFunc(s.Answer(buyer.Question{Lang: string(lang)}).History(), func(e buyer.Event) bool {
			return slices.ContainsFunc(e.Records, func(r *verify.Result) bool { return verify.Hex(r.Hash) == s.hash }) &&
				len(e.Marks) > 0 && !strings.ContainsAny(e.Marks[len(e.Marks)-1].Text, "{}")
		})
	})
}

func checkCorrectable(t *testing.T, def *record.Type, body, amended jcs.Value) {
	entered, absent := newSubject(def, body).answers(t), newSubject(def, jcs.Value{}).answers(t)
	late := absent
	if warns(def.Name, body) {
		late = entered
	}
	withdraw := func(s subject, days int) string { return s.correct("author", days, s.entry().Withdrawal("other")) }
	amend := func(s subject) string { return s.correct("author", 0, s.entry().Amendment("other", amended, entryDay)) }
	for _, step := range []struct {
		name, want string
		do         func(subject)
	}{
		{"withdrawn promptly", absent, func(s subject) { withdraw(s, 0) }},
		{"withdrawn late", late, func(s subject) { withdraw(s, 30) }},
		{"withdrawal confirmed", absent, func(s subject) { s.decide(withdraw(s, 30), "actual") }},
		{"amended", newSubject(def, amended).answers(t), func(s subject) { amend(s) }},
		{"struck out", absent, func(s subject) { s.decide(s.hash, "not_actual") }},
	} {
		s := newSubject(def, body)
		if step.do(s); s.answers(t) != step.want || !s.showsNote() {
			t.Fatalf("%s, %s: note shown: %v\n%s\nwant\n%s", body.Bytes(), step.name, s.showsNote(), s.answers(t), step.want)
		}
	}
	for name, do := range map[string]func(subject){
		"withdrawn by another member": func(s subject) { s.correct("seller", 0, s.entry().Withdrawal("other")) },
		"withdrawal overruled":        func(s subject) { s.decide(withdraw(s, 0), "not_actual") },
		"amendment overruled":         func(s subject) { s.decide(amend(s), "not_actual") },
	} {
		s := newSubject(def, body)
		if do(s); s.answers(t) != entered {
			t.Fatalf("%s, %s:\n%s\nwant\n%s", body.Bytes(), name, s.answers(t), entered)
		}
	}
}

func checkUncorrectable(t *testing.T, def *record.Type, body jcs.Value) {
	s := newSubject(def, body)
	before, draft := s.answers(t), s.entry().Withdrawal("other")
	_, err := s.Report().Found.Effective.Try("author", draft, s.Now)
	if fault.Code(err) != "not_correctable" || fault.Hint(err) == "" || strings.HasSuffix(err.Error(), ": ") {
		t.Errorf("got %v, want a reason and a remedy", err)
	}
	s.correct("author", 0, draft)
	s.decide(s.hash, "not_actual")
	if s.answers(t) != before || !s.showsNote() {
		t.Errorf("note shown: %v\n%s\nwant\n%s", s.showsNote(), s.answers(t), before)
	}
}
