package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/internal/words"
	"github.com/milepost-log/milepost/verify/judge"
)

// Inference formats the judgement of the mileage, the cases and the other derived facts, labelled as inference. It
// returns "" if m is nil.
func Inference(m *verify.Meaning, results []verify.Result, unit Unit) string {
	if m == nil {
		return ""
	}
	in := &inference{unit: unit, meaning: m, results: map[string]*verify.Result{}}
	for i := range results {
		in.results[verify.Hex(results[i].Hash)] = &results[i]
	}
	in.analysis = mileage.Analyse(m, results)
	in.brought = map[string]*judge.Reading{}
	for i := range m.Judgement.Readings {
		in.brought[m.Judgement.Readings[i].Hash] = &m.Judgement.Readings[i]
	}
	in.b.WriteString("Judgement of the mileage (inferred from these records, not evidence):\n")
	in.judgement(m.Judgement)
	in.cases()
	in.recalls()
	if more := answersText(m.Answers, unit); more != "" {
		in.b.WriteString("\n" + more)
	}
	return in.b.String()
}

type inference struct {
	b        strings.Builder
	unit     Unit
	meaning  *verify.Meaning
	analysis *mileage.Analysis
	results  map[string]*verify.Result // by leaf hash, hex
	brought  map[string]*judge.Reading // all readings by leaf hash, including those that a decision added
}

func (in *inference) paragraph(indent int, format string, args ...any) {
	in.b.WriteString(hang(fmt.Sprintf(format, args...), indent, indent+2))
}

func (in *inference) judgement(j *judge.Judgement) {
	in.outcome(2, &j.Outcome, in.basis(j))
	if j.ShownOnly != nil {
		in.outcome(4, j.ShownOnly, "This applies to the visible records only: the others could change it.")
	}
	far := string(in.unit.Far(j))
	for i := range j.Breaks {
		in.contradiction(i+1, &j.Breaks[i], far)
	}
	in.backdated(far)
	if total := in.analysis.Total(); total != nil {
		in.paragraph(4, "It has covered at least %s, if nobody entered too high a mileage.", judge.Mileage(far, total.Distance()))
	}
	in.flags(j, far)
}

// backdated reports a decrease that only backdated records explain. The judgement takes them at face value, so its
// result would otherwise seem to contradict the verdict.
func (in *inference) backdated(far string) {
	if len(in.analysis.With(mileage.Rollback, mileage.Repeated)) > 0 {
		return
	}
	for _, v := range in.analysis.Views {
		if decreases := v.With(mileage.Rollback, mileage.Repeated); len(decreases) > 0 {
			x := decreases[0]
			in.paragraph(4, "This result relies on %s, which the verdict does not count. Otherwise the mileage falls by %s between %s and %s.",
				counted(len(v.Omitted), "backdated record"), judge.Mileage(far, -x.Distance()), in.when(x.From.Hash), in.when(x.To.Hash))
			return
		}
	}
}

// outcome writes the result of the judgement with its reasons. If a dispute is open, it also writes what the result
// would be without the dispute.
func (in *inference) outcome(indent int, o *judge.Outcome, why string) {
	in.paragraph(indent, "%s. %s", strings.ToUpper(plainWords(o.Result)), why)
	for _, r := range o.Reasons {
		in.paragraph(indent+2, "Reason %s: %s", r, judge.ReasonText(r))
	}
	if o.WithoutDispute != nil {
		in.outcome(indent+2, o.WithoutDispute, "This ignores the dispute.")
	}
}

func (in *inference) basis(j *judge.Judgement) string {
	s := fmt.Sprintf("%s judged", counted(j.Judged, "reading"))
	if n := len(j.Excluded); n > 0 {
		s += fmt.Sprintf(", %d set aside by a decision", n)
	}
	if j.Withheld > 0 {
		s += fmt.Sprintf(", %s withheld", counted(j.Withheld, "record"))
	}
	return s + "."
}

// contradiction describes one break, its readings and its possible causes.
func (in *inference) contradiction(no int, b *judge.Break, far string) {
	in.paragraph(4, "Contradiction %d: %s.", no, b.Title())
	how := b.Move("by " + judge.Mileage(far, b.Amount))
	if b.From != "" && b.To != "" {
		how = fmt.Sprintf("between %s and %s %s", in.when(b.From), in.when(b.To), how)
	}
	in.paragraph(6, "%s. %s", upper(how), b.Text())
	if b.Kind == judge.Isolated {
		in.paragraph(6, "Out of line: %s", in.readings(b.Readings))
		if len(b.Against) > 0 {
			in.paragraph(6, "Contradicted by: %s", in.readings(b.Against))
		}
	} else {
		one, other := b.Sides()
		in.paragraph(6, "One side: %s", in.readings(one))
		in.paragraph(6, "Other side: %s", in.readings(other))
	}
	for i, s := range in.analysis.Suggestions(b) {
		if i == 0 {
			in.paragraph(6, "Perhaps (suggestions, nothing was changed):")
		}
		of := ""
		if len(b.Readings) > 1 {
			of = " for the reading of " + in.when(s.Record)
		}
		in.paragraph(8, "%s%s: %s", in.unit.Mileage(s.Value, s.Unit), of, s.Slip())
	}
}

// readings lists readings with their dates, values and authors. A long list is shortened in the middle.
func (in *inference) readings(hashes []string) string {
	const most = 4
	var parts []string
	for i, h := range hashes {
		if len(hashes) > most && i >= most-1 && i < len(hashes)-1 {
			if i == most-1 {
				parts = append(parts, fmt.Sprintf("... %d more ...", len(hashes)-most))
			}
			continue
		}
		parts = append(parts, in.reading(h))
	}
	return strings.Join(parts, "; ")
}

func (in *inference) reading(hash string) string {
	e := in.results[hash]
	if e == nil || e.Record == nil {
		if r := in.brought[hash]; r != nil {
			return fmt.Sprintf("%s by %s on %s", in.unit.Mileage(r.Effective.Value, r.Effective.Unit), r.Author, dayOf(r.Effective.EventTime))
		}
		return "record " + words.ShortHash(hash)
	}
	return in.record(e.Record)
}

// record describes a record by its content, author and date.
func (in *inference) record(r *record.Record) string {
	t := timeline{unit: in.unit}
	what, mileage := t.describe(r)
	if mileage == "" {
		mileage = what
	}
	return fmt.Sprintf("%s by %s on %s", mileage, r.Author, day(r.EventTime))
}

func (in *inference) when(hash string) string {
	if e := in.results[hash]; e != nil && e.Record != nil {
		return day(e.Record.EventTime)
	}
	if r := in.brought[hash]; r != nil {
		return dayOf(r.Effective.EventTime)
	}
	return "record " + words.ShortHash(hash)
}

// flags writes the judgement's flags. It omits flags about late records, because the timeline already shows them.
func (in *inference) flags(j *judge.Judgement, far string) {
	details := map[string][]string{}
	for i := range j.Flags {
		if f := &j.Flags[i]; f.Seconds == 0 {
			details[f.Code] = append(details[f.Code], f.Detail(far))
		}
	}
	var parts []string
	for _, code := range slices.Sorted(maps.Keys(details)) {
		s := judge.FlagText(code)
		if d := details[code]; len(d) > 1 {
			s += fmt.Sprintf(" (%d times)", len(d))
		} else if d[0] != "" {
			s += " (" + d[0] + ")"
		}
		parts = append(parts, s)
	}
	if len(parts) > 0 {
		in.paragraph(4, "Other observations: %s.", strings.Join(parts, "; "))
	}
}
