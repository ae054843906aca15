package page

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// judgement is the view of the mileage judgement, with its reasons and both sides of each contradiction.
type judgement struct {
	Result     string
	Reasons    []string
	Arithmetic []string
	Breaks     []breakView
	Flags      []string
}

type breakView struct {
	Title       string
	Text        []string
	Sides       []side
	Suggestions []string
}

type side struct{ Side, Of, Mileage, Author string }

func judgementOf(r *reporter) *judgement {
	whole, j := r.report.Meaning, r.meaning.Judgement
	out := &judgement{Result: sentence(r.Code("judgement.result", j.Result)), Flags: flagsOf(r, j.Flags)}
	out.Reasons = append(reasonsOf(r, &j.Outcome), r.T("judgement.basis", "version", r.Number(int64(j.Rules)),
		"readings", r.Plural("report.readings", int64(j.Judged)), "records", r.Plural("report.records", int64(j.Entries))))
	if j.Withheld > 0 {
		out.Reasons = append(out.Reasons, r.Plural("judgement.withheld", int64(j.Withheld)))
	}
	alternative := func(id string, o *judge.Outcome) {
		if o != nil {
			out.Reasons = append(out.Reasons,
				r.T(id, "result", r.Code("judgement.result", o.Result), "reasons", strings.Join(reasonsOf(r, o), " ")))
		}
	}
	alternative("judgement.undisputed", j.WithoutDispute)
	alternative("judgement.visible", j.ShownOnly)
	if j.ShownOnly != nil {
		alternative("judgement.visible_undisputed", j.ShownOnly.WithoutDispute)
	}
	if r.meaning != whole {
		alternative("judgement.backdated", &whole.Judgement.Outcome)
	}
	analysis := mileage.Analyse(whole, r.report.Results)
	if total := analysis.Total(); total != nil {
		out.Arithmetic = arithmetic(r, total)
		out.Reasons = append(out.Reasons, r.T("judgement.total", "total", r.distance(total.Distance())))
	}
	for i, b := range j.Breaks {
		b.Suggestions = analysis.Suggestions(&b)
		out.Breaks = append(out.Breaks, breakOf(r, i+1, &b))
	}
	return out
}

func reasonsOf(r *reporter, o *judge.Outcome) (reasons []string) {
	for _, code := range o.Reasons {
		reasons = append(reasons, r.T("judgement.reason", "code", code, "text", r.Code("judgement.reason", code)))
	}
	return reasons
}

// breakOf describes a contradiction. Only an isolated break blames a reading.
func breakOf(r *reporter, no int, b *judge.Break) breakView {
	title, causes := breakMessages(b)
	move := r.T(moveMessage(b), "distance", r.distance(b.Amount))
	if b.From != "" && b.To != "" {
		move = r.T("break.between", "first", r.name(b.From), "last", r.name(b.To), "move", move)
	}
	for i, id := range causes {
		causes[i] = r.T(id)
	}
	v := breakView{
		Title: r.T("break.title", "number", strconv.Itoa(no), "title", r.T(title)),
		Text:  []string{sentence(move), strings.Join(causes, " ")},
	}
	if b.Kind == judge.Isolated {
		v.Sides = append(sideOf(r, "break.side.odd", b.Readings), sideOf(r, "break.side.against", b.Against)...)
	} else {
		one, other := b.Sides()
		v.Sides = append(sideOf(r, "break.side.one", one), sideOf(r, "break.side.other", other)...)
	}
	for _, s := range b.Suggestions {
		v.Suggestions = append(v.Suggestions, heading(r.T("break.suggestion",
			"record", r.name(s.Record), "mileage", r.Mileage(s.Value, s.Unit), "error", r.Code("typo", s.Kind))))
	}
	return v
}

// breakMessages returns the message IDs of a break's title and of the sentences about its possible causes.
func breakMessages(b *judge.Break) (title string, causes []string) {
	const undecided = "break.cause.undecided"
	switch {
	case b.Kind == judge.Isolated:
		title, causes = "break.title.reading", []string{"break.cause.reading"}
		if len(b.Readings) > 1 {
			title, causes = "break.title.readings", []string{"break.cause.readings"}
		}
		if len(b.Suggestions) == 0 {
			causes = append(causes, "break.cause.no_typo")
		}
		return title, causes
	case b.Kind == judge.Sustained && b.Why == judge.Drop:
		return "break.title.sustained", []string{"break.cause.sustained_fall", undecided}
	case b.Kind == judge.Sustained:
		return "break.title.sustained", []string{"break.cause.sustained", undecided}
	case b.Kind == judge.Tied:
		return "break.title.tied", []string{undecided}
	case b.Why == judge.Drop:
		return "break.title.open", []string{"break.cause.fall", undecided}
	}
	return "break.title.open", []string{undecided}
}

// moveMessage returns the ID of the message that states how the mileage changed at a break. The order of two readings
// of one day is unknown, so their message does not state whether the mileage rose or fell.
func moveMessage(b *judge.Break) string {
	switch {
	case b.Why == judge.Drop:
		return "break.falls"
	case b.OneDay && b.Why == judge.ImpossibleSpeed:
		return "break.varies.impossible"
	case b.OneDay:
		return "break.varies"
	case b.Why == judge.ImpossibleSpeed:
		return "break.rises.impossible"
	}
	return "break.rises"
}

func sideOf(r *reporter, id string, hashes []string) (rows []side) {
	for _, hash := range hashes {
		row := side{Side: r.T(id), Of: heading(r.name(hash))}
		if e := r.byHash[hash]; e != nil && e.rec != nil {
			row.Of, row.Mileage, row.Author = heading(locale.List(r.number(e), e.Happened)), cmp.Or(e.Effective, e.Mileage), e.Author
		}
		rows = append(rows, row)
	}
	return rows
}

// flagsOf groups the flags by code and lists their records. Delays are shown with each record instead.
func flagsOf(r *reporter, flags []judge.Flag) (sentences []string) {
	places := map[string][]string{}
	for i := range flags {
		if f := &flags[i]; f.Seconds == 0 {
			number := ""
			if e := r.byHash[f.Record]; e != nil {
				number = r.number(e)
			}
			places[f.Code] = append(places[f.Code], r.Remarked(number, flagFigures(r, f)))
		}
	}
	for _, code := range slices.Sorted(maps.Keys(places)) {
		sentences = append(sentences, sentence(r.Labelled(r.Code("flag", code), locale.List(places[code]...))))
	}
	return sentences
}

func flagFigures(r *reporter, f *judge.Flag) string {
	switch f.Code {
	case "jump", "static":
		return r.Plural("pace.rose", max(1, f.Days), "distance", r.distance(f.Amount))
	case "gap":
		return r.Plural("count.days", f.Days)
	case "thinned":
		return r.Plural("plot.count.aside", f.Count)
	}
	return ""
}
