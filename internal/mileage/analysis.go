package mileage

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Analysis is a vehicle's history in which each contradiction has been assigned a likely cause. Its methods
// implement the further checks on which the buyer's verdict depends.
type Analysis struct {
	Anomalies []Anomaly

	meaning *verify.Meaning
	records []*verify.Result // the vehicle's visible records in log order, except those excluded by a case decision
	points  map[string]Point // all readings, judged or not, by leaf hash
	suspect map[string]bool  // leaf hashes of the readings that an anomaly puts in doubt

	accepted series // judged readings, excluding probable entry errors
	// current holds the accepted readings that can be compared with today's odometer. It starts after the last
	// replacement for which the old odometer's final value is unknown.
	current  series
	credible series // accepted readings that can support the verdict Yes

	built  time.Time // first registration or model year; zero if unknown
	digits int64     // declared number of odometer digits; 0 if unknown
	unit   string    // declared odometer unit, or else the unit of most readings
}

// Analyse classifies the contradictions in a vehicle's history. It ignores results that belong to other histories.
func Analyse(m *verify.Meaning, results []verify.Result) *Analysis {
	a := &Analysis{meaning: m, points: map[string]Point{}, suspect: map[string]bool{}}
	judged := a.load(results)
	a.describeVehicle(judged)
	for len(judged) > 0 {
		n := slices.IndexFunc(judged, func(p Point) bool { return p.Part != judged[0].Part })
		if n < 0 {
			n = len(judged)
		}
		a.current = a.explainDecreases(judged[:n])
		a.accepted, judged = append(a.accepted, a.current...), judged[n:]
	}
	a.markRepeatedDecreases()
	a.explainRemainingBreaks()
	a.credible = a.accepted.without(func(p Point) bool {
		postdated := p.record != nil && p.Day-p.logDay > promptDays
		return p.discredited() || postdated
	})
	return a
}

// load indexes the records and readings, and returns the judged readings.
func (a *Analysis) load(results []verify.Result) (judged series) {
	excluded := map[string]bool{}
	for _, e := range a.meaning.Effects {
		excluded[e.Target] = e.Kind == cases.Excluded || e.Kind == cases.Reattributed && e.Note == ""
	}
	byHash := map[string]*verify.Result{}
	for i := range results {
		e := &results[i]
		if e.Record == nil || !strings.HasPrefix(e.Subject, "vehicle/") {
			continue
		}
		hash := verify.Hex(e.Hash)
		byHash[hash] = e
		if !excluded[hash] {
			a.records = append(a.records, e)
		}
	}
	for i := range a.meaning.Judgement.Readings {
		r := &a.meaning.Judgement.Readings[i]
		p := Point{Reading: r, Standing: a.meaning.Standings[r.Hash], Distance: r.X, Unit: r.Effective.Unit}
		if e := byHash[r.Hash]; e != nil {
			p.record, p.logDay = e.Record, logDay(e)
		}
		a.points[r.Hash] = p
		if r.Status == judge.Judged {
			judged = append(judged, p)
		}
	}
	return judged
}

func (a *Analysis) describeVehicle(judged series) {
	a.unit = "KMT"
	if inMiles := judged.without(func(p Point) bool { return p.Unit != "SMI" }); 2*len(inMiles) >= len(judged) {
		a.unit = "SMI"
	}
	for _, e := range a.records {
		if e.Record.Type != "vehicle.created/1" {
			continue
		}
		body := e.Record.Body
		a.digits = body.Get("odometer_digits").Int
		if body.Has("odometer_unit") {
			a.unit = body.Get("odometer_unit").Str
		}
		if t, err := time.Parse(time.DateOnly, body.Get("first_registration").Str); err == nil {
			a.built = t
		} else if body.Has("model_year") {
			a.built = time.Date(int(body.Get("model_year").Int), time.July, 1, 0, 0, 0, 0, time.UTC)
		}
	}
}

// With returns the anomalies that have one of the given causes.
func (a *Analysis) With(causes ...Cause) []Anomaly {
	return slices.DeleteFunc(slices.Clone(a.Anomalies), func(x Anomaly) bool { return !slices.Contains(causes, x.Cause) })
}

// Mistyped reports whether the reading with the given leaf hash is a probable entry error.
func (a *Analysis) Mistyped(hash string) bool {
	p := a.points[hash]
	return a.suspect[hash] && slices.ContainsFunc(a.Anomalies, func(x Anomaly) bool {
		return x.Cause == EntryError && abs(p.X-x.Suspect.X) <= smallDifference
	})
}

// Suggestions returns the corrections that package judge suggests for a contradiction. It omits a suggestion if the
// reading is unlikely to be a typo. That is the case if other evidence supports the reading, or if the mileage
// repeatedly decreased before inspections.
func (a *Analysis) Suggestions(b *judge.Break) []judge.Suggestion {
	return slices.DeleteFunc(slices.Clone(b.Suggestions), func(s judge.Suggestion) bool {
		repeated := func(x Anomaly) bool {
			return x.Cause == Repeated && (x.From.Hash == s.Record || x.To.Hash == s.Record)
		}
		p, ok := a.points[s.Record]
		return ok && corroborated(p) || slices.ContainsFunc(a.Anomalies, repeated)
	})
}

// Reference returns the latest reading that is not in doubt, or nil. The value on the dashboard today should be no
// lower than this reading.
func (a *Analysis) Reference() *Point {
	jump := a.Jump()
	for _, p := range slices.Backward(a.accepted) {
		disputed := slices.ContainsFunc(a.meaning.Marks[p.Hash], func(m verify.Mark) bool {
			return m.Code == verify.MarkDisputed
		})
		jumped := jump != nil && p.Day >= jump.To.Day && p.Day-jump.To.Day <= retestDays
		if !disputed && !jumped && !a.suspect[p.Hash] {
			return &p
		}
	}
	return nil
}

// Total is a lower bound of the distance that a vehicle has covered: one reading plus the distance recorded since.
type Total struct {
	Base  Point
	Added int64
}

// Distance returns the lower bound.
func (t Total) Distance() int64 { return t.Base.Displayed() + t.Added }

// Total returns a lower bound on the distance covered, or nil if there is no reading. It starts with the bound from
// package judge. If a higher reading was set aside as an outlier but has no innocent explanation, Total raises the
// bound to that reading.
func (a *Analysis) Total() *Total {
	distance := a.meaning.Judgement.AtLeast
	for _, x := range a.With(Rollback, Repeated) {
		distance = max(distance, x.From.X)
	}
	var total *Total
	for _, r := range a.meaning.Judgement.Readings {
		p := a.points[r.Hash]
		if r.Status != judge.Judged || r.Named && r.X != distance || p.Displayed() > distance {
			continue
		}
		if total == nil || p.Displayed() >= total.Base.Displayed() {
			total = &Total{p, distance - p.Displayed()}
		}
	}
	return total
}

// UnknownRecord returns a record that may affect the verdict but whose type this version does not support. This
// covers unknown odometer types, and newer versions of the types for thefts, write-offs and corrections.
func (a *Analysis) UnknownRecord() *record.Record {
	relevant := []string{"odometer.", "correction.", "dispute.", "insurance.event/", "ownership.changed/", "evidence.external/"}
	for _, e := range a.records {
		matches := func(prefix string) bool { return strings.HasPrefix(e.Record.Type, prefix) }
		if e.Record.Def == nil && slices.ContainsFunc(relevant, matches) {
			return e.Record
		}
	}
	return nil
}

// Day returns the calendar date of t, in its own time zone, as days since 1970.
func Day(t time.Time) int64 {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / daySeconds
}

// Date is the inverse of Day.
func Date(day int64) time.Time { return time.Unix(day*daySeconds, 0).UTC() }

func logDay(e *verify.Result) int64 { return Day(time.UnixMilli(e.Time).UTC()) }
