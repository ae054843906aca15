package mileage

import (
	"cmp"
	"iter"
	"slices"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Analysis is a vehicle's history, judged as a whole and again without its backdated records. Appending a backdated
// record adds a view and leaves the others unchanged. A result that takes the worst of all views therefore cannot be
// improved by backdating.
type Analysis struct {
	*View              // the whole history
	Views []*View      // from the view without any backdated record to the whole history
	Late  []LateRecord // in log order

	dashboard *Dashboard
}

// Dashboard is the value that the odometer shows on a day, as entered by a buyer.
type Dashboard struct {
	Value int64
	Unit  string // KMT or SMI; "" for the unit of the vehicle's readings
	Day   int64
}

// Analyse classifies the contradictions in a vehicle's history. It ignores results that belong to other histories.
func Analyse(m *verify.Meaning, results []verify.Result) *Analysis {
	return AnalyseWithDashboard(m, results, nil)
}

// AnalyseWithDashboard is like Analyse, but also uses the dashboard as evidence about the last reading. The dashboard
// may be nil.
func AnalyseWithDashboard(m *verify.Meaning, results []verify.Result, dashboard *Dashboard) *Analysis {
	h := newHistory(m, results)
	a := &Analysis{View: newView(h, nil, dashboard), Late: h.late, dashboard: dashboard}
	backdated := only(a.Late, func(r LateRecord) bool { return r.Backdated })
	a.Views = append(slices.Collect(a.without(backdated)), a.View)
	return a
}

// FreshViews yields the history without its fresh late records: first without all of them, then without all but the
// first batch, and so on. The verdict Yes must hold in each.
func (a *Analysis) FreshViews() iter.Seq[*View] {
	return a.without(only(a.Late, func(r LateRecord) bool { return r.Fresh }))
}

func (a *Analysis) without(records []LateRecord) iter.Seq[*View] {
	limit := batchViews
	if len(a.Judgement.Readings) > longHistory {
		limit = batchViewsIfLong
	}
	return func(yield func(*View) bool) {
		for _, cut := range cuts(records, limit) {
			if !yield(newView(a.history, records[cut:], a.dashboard)) {
				return
			}
		}
	}
}

// Minimum returns the highest reference reading of any view, and that view. Both are nil if there is no such reading.
func (a *Analysis) Minimum() (highest *Point, source *View) {
	for _, v := range slices.Backward(a.Views) {
		if p := v.Reference(); p != nil && (highest == nil || p.Displayed() > highest.Displayed()) {
			highest, source = p, v
		}
	}
	return highest, source
}

// Total returns the highest lower bound that any view gives for the distance covered, or nil if there is no reading.
func (a *Analysis) Total() (highest *Total) {
	for _, v := range slices.Backward(a.Views) {
		if t := v.total(); t != nil && (highest == nil || t.Distance() > highest.Distance()) {
			highest = t
		}
	}
	return highest
}

// Unit returns the unit that the odometer is known to show, KMT or SMI. Backdated readings cannot change it.
func (a *Analysis) Unit() string {
	var unit string
	for _, v := range a.Views {
		unit = cmp.Or(unit, v.shownUnit)
	}
	return cmp.Or(unit, "KMT")
}

// Mistyped reports whether the reading with the given leaf hash is a probable entry error.
func (a *Analysis) Mistyped(hash string) bool { return a.mistyped(hash) && !a.InRollback(hash) }

// InRollback reports whether a reading is at either end of a repeated decrease, or of a decrease that has no innocent
// explanation without backdated records. Such a reading is never called a typing error.
func (a *Analysis) InRollback(hash string) bool {
	return slices.ContainsFunc(a.Views, func(v *View) bool {
		return slices.ContainsFunc(v.Anomalies, func(x Anomaly) bool {
			unexplained := x.Cause == Repeated || x.Cause == Rollback && v != a.View
			return unexplained && (x.From.Hash == hash || x.To.Hash == hash)
		})
	})
}

// Suggestions returns the corrections that package judge suggests for a contradiction. It omits a suggestion if the
// reading is unlikely to be a typing error. That is the case if other evidence supports the reading, if the mileage
// repeatedly decreased before inspections, or if only backdated records make the reading look wrong.
func (a *Analysis) Suggestions(b *judge.Break) []judge.Suggestion {
	return slices.DeleteFunc(a.suggestions(b), func(s judge.Suggestion) bool { return a.InRollback(s.Record) })
}
