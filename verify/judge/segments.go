package judge

import (
	"cmp"
	"slices"
	"sort"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
)

// event is an odometer replacement or rollover.
type event struct {
	entry         *Entry
	replaced      bool
	before, after *point // the referenced readings; nil if they have no usable value
	last          *point // the last reading on an earlier day, or nil
	digits        int64
	day, sec      int64
	dateOnly      bool
	confirmed     bool // an arbitrator found the record to be true
}

// events lists the odometer replacements and rollovers, sorted by day. An implausible rollover is ignored,
// so the decrease in mileage is still reported as a contradiction.
func (q *inquiry) events() []*event {
	decided := map[string]string{} // kind of the latest effect, by target
	for _, e := range q.h.Effects {
		decided[e.Target] = e.Kind
	}
	var es []*event
	for i := range q.h.Entries {
		in := &q.h.Entries[i]
		r := in.Record
		if r == nil || r.Type != rectype.OdometerReplaced && r.Type != rectype.OdometerRollover ||
			!validTime(r.EventTime) || decided[in.Hash] == cases.Excluded {
			continue
		}
		e := &event{
			entry: in, replaced: r.Type == rectype.OdometerReplaced, digits: r.Body.Get("digits").Int,
			before: q.mileage(r.Body.Get("before_ref").Str), after: q.mileage(r.Body.Get("after_ref").Str),
			sec: r.EventTime.Unix(), dateOnly: r.Precision == "date", confirmed: decided[in.Hash] == cases.Confirmed,
		}
		var at point
		at.setTime(r.EventTime, e.dateOnly)
		e.day = at.Day
		if !e.replaced && !q.plausibleRollover(e) {
			q.ignored = append(q.ignored, e)
			continue
		}
		es = append(es, e)
	}
	sort.SliceStable(es, func(i, j int) bool { return es[i].day < es[j].day })
	es = q.unrecorded(deduplicate(es))
	ofDay := map[int64]int{}
	return slices.DeleteFunc(es, func(e *event) bool {
		ofDay[e.day]++
		q.unattested = q.unattested || ofDay[e.day] > maxEventsPerDay
		return ofDay[e.day] > maxEventsPerDay
	})
}

// plausibleRollover reports whether the odometer was near the highest value that the claimed digits can show, and
// whether the vehicle may have that number of digits.
func (q *inquiry) plausibleRollover(e *event) bool {
	if q.created != nil {
		if declared := q.created.Record.Body.Get("odometer_digits").Int; declared != 0 && declared != e.digits {
			return false
		}
	}
	return e.before != nil && e.before.mm >= e.span()/100*q.p.RolloverFloor && e.before.mm < e.span()
}

// maxEventsPerDay limits the number of odometer events that are considered for one day. Events logged after the
// limit is reached are treated as uncorroborated.
const maxEventsPerDay = 16

// deduplicate removes duplicate records of the same event, retaining the one that was logged first.
func deduplicate(es []*event) []*event {
	type what struct {
		replaced           bool
		day, before, after int64
	}
	shown := func(r *point) int64 {
		if r == nil {
			return -1
		}
		return r.mm
	}
	at := map[what]int{}
	once := es[:0]
	for _, e := range es {
		w := what{e.replaced, e.day, shown(e.before), shown(e.after)}
		i, seen := at[w]
		switch {
		case !seen:
			at[w] = len(once)
			once = append(once, e)
		case e.entry.Index < once[i].entry.Index:
			once[i] = e
		}
	}
	return once
}

// unrecorded infers an odometer replacement from each after_replacement reading that has no replacement record yet.
// For such a replacement, the old odometer's final value is unknown.
func (q *inquiry) unrecorded(es []*event) []*event {
	first := func(r *point) bool { return r.purpose() == "after_replacement" }
	if len(es) == 0 && !slices.ContainsFunc(q.all, first) {
		return es
	}
	var all []*point // judged readings, sorted by day and mileage
	for _, r := range q.all {
		if r.Status == Judged {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b *point) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.mm, b.mm), breakTie(a, b))
	})
	recorded := map[int64]bool{}
	for _, e := range es {
		recorded[e.day] = recorded[e.day] || e.replaced
		if e.after != nil {
			recorded[e.after.Day] = true
		}
		if i := firstOf(all, e.day); i > 0 {
			e.last = all[i-1]
		}
	}
	var one *event // the event added last
	for _, r := range all {
		if recorded[r.Day] || !first(r) {
			continue
		}
		last := all[firstOf(all, r.Day+1)-1] // this day's highest reading; if that is r, use an earlier day
		if before := firstOf(all, r.Day); last.mm == r.mm && before > 0 {
			last = all[before-1]
		}
		if one != nil && last.Day == one.day {
			last = one.after
		}
		if r.mm+r.slack < last.mm-last.slack {
			one = &event{entry: r.entry, replaced: true, after: r, last: last, day: r.Day, sec: r.Seconds, dateOnly: r.DateOnly}
			recorded[r.Day] = true
			q.out.unrecorded++
			es = append(es, one)
		}
	}
	sort.SliceStable(es, func(i, j int) bool { return es[i].day < es[j].day })
	return es
}

// mileage returns the reading with the given leaf hash, or nil if that reading has no usable value.
func (q *inquiry) mileage(hash string) *point {
	r := q.byHash[hash]
	if r == nil || r.Status == Unreadable || r.Status == NoOdometer || r.Status == OutOfRange || r.Status == Excluded && r.reason != "duplicate" {
		return nil
	}
	return r
}

// span returns the odometer's range in mm.
func (e *event) span() int64 {
	n := int64(1)
	for range min(max(e.digits, 5), 7) {
		n *= 10
	}
	return n * scalar.Length(e.before.Effective.Unit)
}

// follows reports whether a reading was taken after the event. If the timestamps are inconclusive, the reading is
// assigned to the old or the new odometer, whichever has the nearer value. The value also decides for a reading on
// the day of the event if the two odometers differ greatly. Timestamps are less reliable in that case, because times
// of day are often entered from memory.
func (e *event) follows(r *point, p *Params) bool {
	switch {
	case r == e.before:
		return false
	case r == e.after:
		return true
	case r.Day == e.day && e.apart(p):
		return distance(r, e.after) < distance(r, e.old())
	case !r.DateOnly && !e.dateOnly && r.Seconds != e.sec:
		return r.Seconds > e.sec
	case r.Day != e.day:
		return r.Day > e.day
	}
	tol := p.tol(r.Effective.Unit)
	switch {
	case e.before == nil && e.after == nil:
		return false
	case e.after == nil:
		return distance(r, e.before) >= tol
	case e.before == nil:
		return distance(r, e.after) < tol
	}
	before, after := distance(r, e.before), distance(r, e.after)
	return after < before || after == before && after < tol
}

// old returns the last known reading of the old odometer.
func (e *event) old() *point { return cmp.Or(e.before, e.last) }

// apart reports whether the old and new odometers differ by more than the distance that can be driven in two days.
func (e *event) apart(p *Params) bool {
	return e.replaced && e.old() != nil && e.after != nil && distance(e.old(), e.after) > 2*p.Rate*kmMM
}

func distance(a, b *point) int64 { return max(a.mm-b.mm, b.mm-a.mm) }

// layOut converts the readings of all the vehicle's odometers to one scale and sorts them. A replacement starts a
// new part if the value of the old or new odometer is unknown.
func (q *inquiry) layOut() {
	es := q.events()
	offs, parts := make([]int64, len(es)+1), make([]int, len(es)+1)
	for k, e := range es {
		offs[k+1], parts[k+1] = offs[k], parts[k]
		switch {
		case !e.replaced:
			offs[k+1] += e.span()
		case e.before != nil && e.after != nil:
			offs[k+1] += e.before.mm - e.after.mm
		default:
			offs[k+1], parts[k+1] = 0, parts[k]+1
		}
	}
	q.segments(es)
	inSegment := make([][]*point, len(es)+1) // the judged readings of each segment
	for _, r := range q.all {
		r.Part = parts[r.Segment]
		r.shift(offs[r.Segment])
		if r.Status == Judged {
			q.judged = append(q.judged, r)
			inSegment[r.Segment] = append(inSegment[r.Segment], r)
		}
	}
	for k, e := range es {
		if q.attested(e, inSegment[k], offs[k]) {
			continue
		}
		if e.replaced {
			q.unattested = true
		} else {
			q.rollovers = true
		}
	}
	q.order()
	q.raise()
	if q.created != nil && q.created.Record.Body.Get("odometer_digits").Int == 5 {
		for _, part := range q.parts {
			q.imply(part)
		}
		q.order()
	}
}

// near is the number of days within which the order of two events cannot be determined from their local dates. The
// reason is that time zone offsets differ by up to 28 hours.
const near = 2

// segments counts the odometer events that precede each reading.
func (q *inquiry) segments(es []*event) {
	// An event references one reading before it and one after it. Place them accordingly, regardless of their dates.
	for _, e := range es {
		if e.before != nil && e.before.Day > e.day+near {
			e.before.Segment--
		}
		if e.after != nil && e.after != e.before && e.after.Day < e.day-near {
			e.after.Segment++
		}
	}
	for _, r := range q.all {
		i := sort.Search(len(es), func(i int) bool { return es[i].day >= r.Day-near })
		for r.Segment += i; i < len(es) && es[i].day <= r.Day+near; i++ {
			if es[i].follows(r, &q.p) {
				r.Segment++
			}
		}
	}
}

// attested reports whether an arbitrator confirmed the event, or another member corroborates the old odometer's final
// value with a reading taken shortly before it. The argument rs holds the readings of the old odometer.
func (q *inquiry) attested(e *event, rs []*point, off int64) bool {
	if e.before == nil || e.replaced && e.after == nil {
		return false
	}
	if e.confirmed {
		return true
	}
	before := *e.before
	before.shift(off)
	for _, r := range rs {
		ago := e.day - r.Day
		if r.Author == e.entry.Record.Author || ago < 0 || ago > q.p.AttestDays {
			continue
		}
		a, b := r, &before
		a1, b1 := *a, *b
		a1.Part, b1.Part = 0, 0
		if earlier(&b1, &a1) {
			a, b = b, a
		}
		if q.p.contradict(a, b) == "" {
			return true
		}
	}
	return false
}

// order sorts the judged readings and splits them into parts.
func (q *inquiry) order() {
	sort.SliceStable(q.judged, func(i, j int) bool { return earlier(q.judged[i], q.judged[j]) })
	q.parts = q.parts[:0]
	start := 0
	for i := range q.judged {
		if i+1 == len(q.judged) || q.judged[i+1].Part != q.judged[i].Part {
			q.parts = append(q.parts, q.judged[start:i+1])
			start = i + 1
		}
	}
}

// imply finds unrecorded rollovers of a five-digit odometer. A rollover appears as a decrease from near the end of
// the range, and adding 100,000 removes the decrease. The decrease is not treated as a rollover if the next reading
// returns to the old level too soon.
func (q *inquiry) imply(part []*point) {
	const span, floor = 100_000, 90_000
	var last *point // highest reading on earlier days
	off := int64(0)
	for i := 0; i < len(part); {
		j := i
		for j < len(part) && part[j].Day == part[i].Day {
			j++
		}
		add := int64(0)
		for k := i; k < j; k++ {
			r := part[k]
			r.shift(r.off + off)
			if last == nil || last.Effective.Value < floor || r.Effective.Value >= last.Effective.Value || !drop(last, r) {
				continue
			}
			step := span * scalar.Length(r.Effective.Unit)
			turned := *r
			turned.shift(r.off + step)
			if q.p.contradict(last, &turned) != "" || j < len(part) && q.undone(last, &turned, part[j], off, step) {
				continue
			}
			r.shift(turned.off)
			add, q.rollovers = step, true
		}
		off += add
		last = part[i]
		for k := i; k < j; k++ {
			if part[k].X >= last.X {
				last = part[k]
			}
		}
		i = j
	}
}

// undone reports whether the next reading disproves a supposed rollover, because that reading is consistent only if
// no rollover happened.
func (q *inquiry) undone(last, turned, next *point, off, step int64) bool {
	stays, goes := *next, *next
	stays.shift(next.off + off)
	goes.shift(next.off + off + step)
	return q.p.contradict(last, &stays) == "" && q.p.contradict(turned, &goes) != ""
}
