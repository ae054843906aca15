package page

import (
	"cmp"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/verify/judge"
)

// summaryRows is the number of readings that fit beside the summary's chart.
const summaryRows = 12

// summaryDecreases is the number of decreases whose two readings are always listed.
const summaryDecreases = 3

// readingTable lists the readings on the summary, oldest first.
type readingTable struct {
	Rows    []readingRow
	Omitted string // how many readings are not listed; "" if all are
}

type readingRow struct {
	Day, Mileage, Author, Remark string
	Entered                      string // the original value, if it was adjusted
}

// readingsOf tabulates the readings of the chart. It returns nil if there are none.
func readingsOf(r *reporter) *readingTable {
	dots := dotsOf(r)
	if len(dots) == 0 {
		return nil
	}
	slices.SortStableFunc(dots, func(a, b dot) int {
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.Seconds, b.Seconds))
	})
	table := &readingTable{}
	for _, i := range selectReadings(dots) {
		d := dots[i]
		row := readingRow{
			Day: dayText(d.day), Mileage: unbroken(r.Mileage(effectiveValue(&d.Reading).Value, d.Effective.Unit)),
			Author: clean(d.Author), Remark: r.When(d.shape != "counts", "summary.shape."+d.shape),
		}
		if d.moved && d.entered != d.value {
			row.Entered = unbroken(r.Mileage(d.Entered.Value, d.Entered.Unit))
		}
		if e := r.byHash[d.Hash]; e != nil && e.rec != nil && e.rec.Author == d.Author && e.res.Author != nil {
			row.Author = clean(e.res.Author.LegalName)
		}
		table.Rows = append(table.Rows, row)
	}
	if omitted := len(dots) - len(table.Rows); omitted > 0 {
		table.Omitted = r.Plural("summary.omitted", int64(omitted))
	}
	return table
}

// selectReadings returns the sorted positions of at most summaryRows readings. It prefers the first and last readings,
// then the two sides of the largest decreases, then readings that were not counted or have another remark.
// It spreads the rest over the history.
func selectReadings(dots []dot) []int {
	chosen := map[int]bool{0: true, len(dots) - 1: true}
	chooseUpTo := func(limit int, wanted func(dot) bool) {
		for i, d := range slices.Backward(dots) {
			if len(chosen) < limit && wanted(d) {
				chosen[i] = true
			}
		}
	}
	falls := decreases(dots)
	for _, fall := range falls[:min(len(falls), summaryDecreases)] {
		chosen[fall.from], chosen[fall.to] = true, true
	}
	chooseUpTo(summaryRows*2/3, func(d dot) bool { return d.shape == "uncounted" })
	chooseUpTo(summaryRows*2/3, func(d dot) bool { return d.shape != "counts" })
	free := summaryRows - len(chosen)
	for n := 1; n <= free; n++ {
		chosen[n*(len(dots)-1)/(free+1)] = true
	}
	chooseUpTo(summaryRows, func(dot) bool { return true })
	return slices.Sorted(maps.Keys(chosen))
}

// decrease holds the positions of two consecutive readings between which the mileage falls.
type decrease struct{ from, to int }

// decreases returns the decreases between the readings that were judged, largest first.
func decreases(dots []dot) (all []decrease) {
	previous := -1
	for i, d := range dots {
		if d.Status != judge.Judged && d.Status != judge.Thinned {
			continue
		}
		if previous >= 0 && d.value < dots[previous].value {
			all = append(all, decrease{previous, i})
		}
		previous = i
	}
	size := func(d decrease) int64 { return dots[d.from].value - dots[d.to].value }
	slices.SortStableFunc(all, func(a, b decrease) int { return cmp.Compare(size(b), size(a)) })
	return all
}
