package page

import (
	"strconv"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/internal/words"
	"github.com/milepost-log/milepost/verify/judge"
	"github.com/milepost-log/milepost/verify/render"
)

// reporter holds what the sections of one report share: the reader's language and unit, the verdict and the numbered
// records.
type reporter struct {
	words.Printer
	in      *Input
	report  *verify.Report
	verdict *buyer.Answer   // nil if the file is not about a vehicle
	meaning *verify.Meaning // as the verdict sees it; nil unless a vehicle's file verifies
	far     string          // unit of computed distances; the same as in the verdict

	entries   []*entry          // in log order; empty unless the file is verified
	byHash    map[string]*entry // by leaf hash, hex
	uncounted map[string]string // why the verdict did not count a record, by leaf hash
}

func newReporter(in *Input) *reporter {
	lang, _ := locale.Parse(in.Lang)
	r := &reporter{
		Printer: words.Printer{Language: lang, Unit: string(in.Unit)},
		in:      in, report: in.Report, verdict: in.Answer(), byHash: map[string]*entry{},
	}
	if r.verdict != nil && r.report.Meaning != nil {
		r.meaning, r.far, r.uncounted = r.verdict.Meaning(), r.verdict.DashboardUnit, r.verdict.Uncounted()
	}
	return r
}

// distance formats a computed distance given in millimetres.
func (r *reporter) distance(mm int64) string {
	return unbroken(r.Mileage(judge.In(r.far, mm), r.far))
}

// value formats a mileage with its day.
func (r *reporter) value(v *judge.Value) string {
	if v == nil {
		return r.T("ref.hidden_value")
	}
	if len(v.EventTime) < len("2026-05-03") {
		return r.Mileage(v.Value, v.Unit)
	}
	return r.T("ref.value", "mileage", r.Mileage(v.Value, v.Unit), "date", clean(v.EventTime[:len("2026-05-03")]))
}

// number returns the phrase "record 3".
func (r *reporter) number(e *entry) string { return r.T("ref.number", "number", strconv.Itoa(e.No)) }

// name returns the phrase by which the report refers to a record.
func (r *reporter) name(hash string) string {
	e := r.byHash[hash]
	switch {
	case e == nil:
		return r.T("ref.absent", "hash", hash)
	case e.Withheld:
		return r.T("ref.withheld", "number", strconv.Itoa(e.No))
	case e.Mileage != "":
		return r.T("ref.reading", "number", strconv.Itoa(e.No), "mileage", e.Mileage, "date", e.Happened)
	}
	return r.T("ref.dated", "number", strconv.Itoa(e.No), "date", e.Happened)
}

// facts is a definition list.
type facts []pair

// pair is an entry of a definition list.
type pair struct {
	Term, Text string
	Mono       bool // use a monospaced font, as for a hash or an ID
}

// add appends an entry unless its text is empty.
func (f *facts) add(term, text string) {
	if text != "" {
		*f = append(*f, pair{Term: term, Text: clean(text)})
	}
}

func (f *facts) addMono(term, text string) { *f = append(*f, pair{term, clean(text), true}) }

// symbol returns km or mi for the unit of computed distances.
func (r *reporter) symbol() string { return render.Unit(r.far).Symbol() }
