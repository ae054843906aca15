package buyer

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
)

// longestStay limits how far a record of workshop work may be from its reading. A record that cites an older reading
// does not belong to the visit at which that reading was taken.
const longestStay = 90 * 24 * time.Hour

// The order of the records within an entry. Records of rankDetail and above appear among its details.
const (
	rankVisit = iota
	rankEvent
	rankDetail
	rankReading
)

// workshopRanks lists the types that record work at a garage or an inspection.
var workshopRanks = map[string]int{
	rectype.ServiceVisit: rankVisit, rectype.InspectionResult: rankEvent, rectype.RecallRemedied: rankEvent,
	rectype.PartFitted: rankDetail, rectype.SoftwareUpdated: rankDetail,
}

func rank(e *verify.Result) int {
	if e.Record == nil {
		return rankEvent
	}
	if rectype.IsReading(e.Record.Type) {
		return rankReading
	}
	if rank, ok := workshopRanks[e.Record.Type]; ok {
		return rank
	}
	return rankEvent
}

func isWorkshop(e *verify.Result) bool {
	_, ok := workshopRanks[e.Record.Type]
	return ok
}

func eventTime(e *verify.Result) time.Time {
	if e.Record == nil {
		return time.UnixMilli(e.Time).UTC()
	}
	return e.Record.EventTime
}

// authorDay identifies one member's records of one day.
type authorDay struct{ author, day string }

func authorDayOf(e *verify.Result) authorDay {
	return authorDay{e.Record.Author, e.Record.EventTime.Format(time.DateOnly)}
}

// groups is a union-find structure that maps a record to another record of its entry.
type groups map[*verify.Result]*verify.Result

func (g groups) root(e *verify.Result) *verify.Result {
	for g[e] != nil {
		e = g[e]
	}
	return e
}

func (g groups) join(e, other *verify.Result) {
	if e, other = g.root(e), g.root(other); e != other {
		g[e] = other
	}
}

// visits groups the car's own records into the entries of its history, latest first. An entry holds records of a single
// author: those that cite the same reading, together with the author's other workshop records of that day.
func visits(r *verify.Report) (entries [][]*verify.Result) {
	var own, disclosed []*verify.Result
	history, companions := r.Found.Effective, map[string][]*verify.Result{}
	for i := range r.Results {
		if r.Results[i].Subject != r.Subject {
			continue
		}
		e := listedVersion(history, &r.Results[i])
		if of := companionOf(history, e); of != "" {
			companions[of] = append(companions[of], e)
		} else if own = append(own, e); e.Record != nil && !removedAlone(history, e) {
			disclosed = append(disclosed, e)
		}
	}
	g := groups{}
	g.joinSameDay(disclosed, g.joinCited(disclosed))

	slices.SortStableFunc(own, func(a, b *verify.Result) int {
		return cmp.Or(rank(a)-rank(b), eventTime(a).Compare(eventTime(b)))
	})
	position := map[*verify.Result]int{}
	for _, e := range own {
		i, ok := position[g.root(e)]
		if !ok {
			i, position[g.root(e)] = len(entries), len(entries)
			entries = append(entries, nil)
		}
		entries[i] = append(append(entries[i], e), companions[verify.Hex(e.Hash)]...)
	}
	slices.SortStableFunc(entries, func(a, b []*verify.Result) int {
		return cmp.Or(eventTime(b[0]).Compare(eventTime(a[0])), cmp.Compare(b[0].Index, a[0].Index))
	})
	return entries
}

// listedVersion returns a result with the latest version of its record. Readings are listed as they were entered.
func listedVersion(history *effective.History, e *verify.Result) *verify.Result {
	entry := history.Entry(verify.Hex(e.Hash))
	if entry == nil || rank(e) == rankReading || entry.Latest() == entry.Original {
		return e
	}
	listed := *e
	listed.Record = entry.Latest()
	return &listed
}

// companionOf returns the leaf hash of the entry that a record corrects or stands in for, or "".
func companionOf(history *effective.History, e *verify.Result) string {
	hash := verify.Hex(e.Hash)
	if c := history.Correction(hash); c != nil && c.Target != nil {
		return c.Target.Hash
	}
	if entry := history.Entry(hash); entry != nil {
		return entry.StandsFor
	}
	return ""
}

// removedAlone reports whether an entry other than a reading was withdrawn or struck out. It is listed separately, so
// that its note does not seem to apply to the mileage or to other work.
func removedAlone(history *effective.History, e *verify.Result) bool {
	entry := history.Entry(verify.Hex(e.Hash))
	return entry != nil && entry.Current == nil && rank(e) != rankReading
}

// joinCited joins each record with the readings that it cites. It returns the records that it joined.
func (g groups) joinCited(records []*verify.Result) (joined map[*verify.Result]bool) {
	readings := map[string]*verify.Result{}
	for _, e := range records {
		if rank(e) == rankReading {
			readings[verify.Hex(e.Hash)] = e
		}
	}
	joined = map[*verify.Result]bool{}
	for _, e := range records {
		for _, field := range []string{"reading_in", "reading_out", "reading_ref", "after_ref"} {
			reading := readings[e.Record.Body.Get(field).Str]
			if reading == nil || reading.Record.Author != e.Record.Author {
				continue
			}
			duringStay := isWorkshop(e) && eventTime(e).Sub(eventTime(reading)).Abs() <= longestStay
			if duringStay || authorDayOf(e) == authorDayOf(reading) {
				g.join(e, reading)
				joined[e], joined[reading] = true, true
			}
		}
	}
	return joined
}

// joinSameDay joins an author's workshop records of one day, except a second repair order, which has its own check-in.
// If they cite no reading, it adds the first of that day's readings that no record cites.
func (g groups) joinSameDay(records []*verify.Result, cited map[*verify.Result]bool) {
	work, ordered, read := map[authorDay]*verify.Result{}, map[authorDay]bool{}, map[authorDay]bool{}
	// ofOrder marks the readings and work that joinCited has tied to a repair order.
	roots, ofOrder := map[*verify.Result]bool{}, map[*verify.Result]bool{}
	for _, e := range records {
		roots[g.root(e)] = roots[g.root(e)] || rank(e) == rankVisit
	}
	for _, e := range records {
		ofOrder[e] = roots[g.root(e)]
	}
	for _, e := range records {
		day, isOrder := authorDayOf(e), rank(e) == rankVisit
		switch {
		case !isOrder && ofOrder[e]: // joining it to another order of that day would merge the two
			continue
		case isOrder && ordered[day]:
			work[day] = e // later records belong to this order
		case isWorkshop(e):
			work[day] = cmp.Or(work[day], e)
			g.join(e, work[day])
		default:
			continue
		}
		ordered[day], read[day] = ordered[day] || isOrder, read[day] || cited[e]
	}
	for _, e := range records {
		if day := authorDayOf(e); rank(e) == rankReading && !cited[e] && work[day] != nil && !read[day] {
			read[day] = true
			g.join(e, work[day])
		}
	}
}
