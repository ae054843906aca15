package mileage

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// View is a vehicle's history, possibly without some late records, in which each contradiction has been assigned a
// likely cause. Its methods implement the further checks on which the buyer's verdict depends.
type View struct {
	Judgement *judge.Judgement
	Anomalies []Anomaly
	Omitted   []LateRecord

	history *history
	entries []entry          // the history's entries that this view includes
	points  map[string]Point // all readings, judged or not, by leaf hash
	suspect map[string]bool  // leaf hashes of the readings that an anomaly puts in doubt
	tooHigh map[string]bool  // leaf hashes of the accepted readings that may overstate the mileage

	judged   series // judged readings as they were entered
	accepted series // judged readings, excluding probable entry errors
	// current holds the accepted readings that can be compared with today's odometer. It starts after the last
	// replacement for which the old odometer's final value is unknown.
	current  series
	credible series // accepted readings that can support the verdict Yes

	built      time.Time // first registration or model year; zero if unknown
	digits     int64     // declared number of odometer digits; 0 if unknown
	declared   string    // declared odometer unit; "" if unknown
	usualUnit  string    // declared odometer unit, or else the unit of most readings
	shownUnit  string    // unit that the odometer is known to show today; "" if there is no reading
	unitChange *Point    // the first reading after an unconfirmed change to miles; may be nil
}

func newView(h *history, omitted []LateRecord, dashboard *Dashboard) *View {
	v := &View{
		Judgement: h.meaning.Judgement, Omitted: omitted, history: h, entries: h.entries,
		suspect: map[string]bool{}, tooHigh: map[string]bool{},
	}
	if len(omitted) > 0 {
		hashes := make(map[string]bool, len(omitted))
		for _, r := range omitted {
			hashes[r.Hash] = true
		}
		v.Judgement = v.Judgement.Without(hashes)
		v.entries = slices.DeleteFunc(slices.Clone(h.entries), func(e entry) bool { return hashes[e.hash] })
	}
	v.load()
	v.describeVehicle()
	for rest := slices.Clone(v.judged); len(rest) > 0; {
		n := slices.IndexFunc(rest, func(p Point) bool { return p.Part != rest[0].Part })
		w := &walk{View: v}
		if n < 0 {
			n, w.dashboard = len(rest), dashboard
		}
		v.current = w.explainDecreases(rest[:n])
		v.accepted, rest = append(v.accepted, v.current...), rest[n:]
	}
	v.markRepeatedDecreases()
	v.explainRemainingBreaks()
	v.establishUnit()
	v.doubtJump()
	v.credible = v.accepted.without(func(p Point) bool {
		postdated := p.record != nil && p.Day-p.logDay > promptDays
		return p.discredited() || postdated
	})
	v.expireAnomalies()
	return v
}

// load indexes the readings. If an author entered a mileage more than once on a day, the judged copy gets the
// evidence of the others, so that repeating or withdrawing a record does not remove its evidence.
func (v *View) load() {
	all := v.Judgement.Readings
	v.points, v.judged = make(map[string]Point, len(all)), make(series, 0, len(all))
	copies := map[batch]series{} // by author and day of the reading
	for i := range all {
		p := v.history.point(&all[i])
		p.longHaul = v.Judgement.LongHaul
		v.points[p.Hash] = p
		switch withdrawn := p.Status == judge.Excluded && v.history.withdrew(p.Hash); {
		case p.Status == judge.Judged:
			v.judged = append(v.judged, p)
		case p.Status == judge.Thinned, withdrawn:
			copies[batch{p.Author, p.Day}] = append(copies[batch{p.Author, p.Day}], p)
		}
	}
	for i := range v.judged {
		p := &v.judged[i]
		for _, other := range copies[batch{p.Author, p.Day}] {
			if abs(other.Displayed()-p.Displayed()) <= smallDifference {
				p.absorb(other)
				v.points[p.Hash] = *p
			}
		}
	}
}

func (v *View) describeVehicle() {
	miles := 0
	for _, p := range v.judged {
		if p.Unit == "SMI" {
			miles++
		}
	}
	v.usualUnit = "KMT"
	if 2*miles >= len(v.judged) {
		v.usualUnit = "SMI"
	}
	for _, e := range v.entries {
		if e.Record.Type != rectype.VehicleCreated {
			continue
		}
		body := e.Record.Body
		v.digits = body.Get("odometer_digits").Int
		if body.Has("odometer_unit") {
			v.declared = body.Get("odometer_unit").Str
			v.usualUnit = v.declared
		}
		if t, err := time.Parse(time.DateOnly, body.Get("first_registration").Str); err == nil {
			v.built = t
		} else if body.Has("model_year") {
			v.built = time.Date(int(body.Get("model_year").Int), time.July, 1, 0, 0, 0, 0, time.UTC)
		}
	}
}

// With returns the anomalies that have one of the given causes and have not expired.
func (v *View) With(causes ...Cause) []Anomaly {
	return slices.DeleteFunc(slices.Clone(v.Anomalies), func(x Anomaly) bool {
		return x.Expired || !slices.Contains(causes, x.Cause)
	})
}

func (v *View) mistyped(hash string) bool {
	p := v.points[hash]
	return v.suspect[hash] && slices.ContainsFunc(v.Anomalies, func(x Anomaly) bool {
		return x.Cause == EntryError && abs(p.X-x.Suspect.X) <= smallDifference
	})
}

// suggestions returns the corrections that package judge suggests for readings that no other evidence supports.
func (v *View) suggestions(b *judge.Break) []judge.Suggestion {
	return slices.DeleteFunc(slices.Clone(b.Suggestions), func(s judge.Suggestion) bool {
		return corroborated(v.points[s.Record])
	})
}

// UnknownRecord returns a record that may affect the verdict but whose type this version does not support. This
// covers unknown odometer types, and newer versions of the types for thefts, write-offs and corrections.
func (v *View) UnknownRecord() *record.Record {
	relevant := []string{"odometer.", "correction.", "dispute.", "insurance.event/", "ownership.changed/", "evidence.external/"}
	for _, e := range v.entries {
		matches := func(prefix string) bool { return strings.HasPrefix(e.Record.Type, prefix) }
		if e.Record.Def == nil && slices.ContainsFunc(relevant, matches) {
			return e.Record
		}
	}
	return nil
}
