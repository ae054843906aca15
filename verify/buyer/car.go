package buyer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// car holds a genuine vehicle history and the derived data that the verdict rules need.
type car struct {
	formatter
	question Question
	today    int64 // the reader's date, in days since 1970
	meaning  *verify.Meaning
	current  []verify.Result // the records in force
	analysis *mileage.Analysis
	readings map[string]*judge.Reading // keyed by leaf hash
	total    *mileage.Total            // minimum distance that the car has covered; may be nil

	// The remaining fields belong to one view of the history. This is the whole history, unless seenAs selects another.
	view      *mileage.View
	judgement *judge.Judgement
	reference *mileage.Point // highest reliable reading of the current odometer; may be nil
}

func newCar(r *verify.Report, q Question) *car {
	c := &car{
		formatter: newFormatter(r, q), question: q, today: mileage.Day(q.Now.UTC()), meaning: r.Found,
		current: r.Found.InForce(r.Results), readings: map[string]*judge.Reading{},
	}
	var dashboard *mileage.Dashboard
	if q.Dashboard != nil {
		dashboard = &mileage.Dashboard{Value: *q.Dashboard, Unit: cmp.Or(q.DashboardUnit, q.Unit), Day: c.today}
	}
	c.analysis = mileage.AnalyseWithDashboard(r.Found, r.Results, dashboard)
	c.unit, c.total = cmp.Or(q.Unit, c.analysis.Unit()), c.analysis.Total()
	for i := range r.Found.Judgement.Readings {
		reading := &r.Found.Judgement.Readings[i]
		c.readings[reading.Hash] = reading
	}
	return c.seenAs(c.analysis.View)
}

// last returns the latest matching reading, or nil. Among simultaneous readings it returns the highest.
func (c *car) last(matches func(*judge.Reading) bool) (last *judge.Reading) {
	later := func(a, b *judge.Reading) bool {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Seconds, b.Seconds), cmp.Compare(a.X, b.X)) >= 0
	}
	for i := range c.judgement.Readings {
		if r := &c.judgement.Readings[i]; matches(r) && (last == nil || later(r, last)) {
			last = r
		}
	}
	return last
}

// lastEntered returns the latest reading as it was entered, even if it has been corrected or excluded since.
func (c *car) lastEntered() locale.Distance {
	r := c.last(func(r *judge.Reading) bool { return r.Entered.Unit != "" && r.Status != judge.OutOfRange })
	if r == nil {
		return locale.Distance{}
	}
	return c.value(r.Entered)
}

// mark returns the latest permanent mark of one of the given kinds, or nil.
func (c *car) mark(kinds ...string) *answers.Mark {
	for _, m := range slices.Backward(c.meaning.Answers.Marks) {
		if slices.Contains(kinds, m.Kind) {
			return &m
		}
	}
	return nil
}

// hasReason reports whether the judgement includes the given reason code. It ignores withheld records and open
// disputes.
func (c *car) hasReason(code string) bool {
	o := cmp.Or(c.judgement.ShownOnly, &c.judgement.Outcome)
	return slices.Contains(cmp.Or(o.WithoutDispute, o).Reasons, code)
}

// formatter turns the facts of a report into message arguments.
type formatter struct {
	report     *verify.Report
	lang       locale.Language
	chosenUnit string // the reader's unit; "" to show each reading as it was entered
	unit       string // unit of computed distances
}

func newFormatter(r *verify.Report, q Question) formatter {
	return formatter{r, q.language(), q.Unit, cmp.Or(q.Unit, r.Found.Judgement.Unit())}
}

// distance converts a computed distance from millimetres.
func (f formatter) distance(mm int64) locale.Distance {
	return locale.Distance{Value: judge.In(f.unit, mm), Unit: f.unit}
}

// estimate is like the distance method, but rounds to thousands.
func (f formatter) estimate(mm int64) locale.Distance {
	d := f.distance(mm)
	d.Value = (d.Value + 500) / 1000 * 1000
	return d
}

func (f formatter) value(v judge.Value) locale.Distance {
	unit := cmp.Or(f.chosenUnit, v.Unit)
	return locale.Distance{Value: judge.In(unit, mileage.Length(v)), Unit: unit}
}

func (f formatter) displayed(p *mileage.Point) locale.Distance {
	return f.value(judge.Value{Value: p.Effective.Value, Unit: p.Unit})
}

func (f formatter) figure(d locale.Distance) Figure {
	if d.Unit == "" {
		return Figure{}
	}
	return Figure{d.Value, d.Unit, d.Format(f.lang)}
}

// readingArgs returns the message arguments {reading}, {date} and {author}.
func (f formatter) readingArgs(p *mileage.Point) locale.Args {
	return locale.Args{"reading": f.displayed(p), "date": date(p.Day), "author": f.legalName(p.Author)}
}

// stepArgs returns the message arguments {from}, {to}, {start}, {end}, {distance} and {period}.
func (f formatter) stepArgs(s mileage.Step) locale.Args {
	return locale.Args{
		"from": f.displayed(&s.From), "to": f.displayed(&s.To), "start": date(s.From.Day), "end": date(s.To.Day),
		"distance": f.distance(max(s.Distance(), -s.Distance())), "period": locale.Days(s.Days()),
	}
}

// legalName returns a member's legal name if the report has it, and otherwise its name on the log.
func (f formatter) legalName(member string) locale.Verbatim {
	for i := range f.report.Results {
		if m := f.report.Results[i].Author; m != nil && m.Name == member {
			return locale.Verbatim(m.LegalName)
		}
	}
	return locale.Verbatim(member)
}

// result returns the logged record with the given leaf hash, or nil if that record is absent or withheld.
func (f formatter) result(hash string) *verify.Result {
	for i := range f.report.Results {
		if e := &f.report.Results[i]; e.Record != nil && verify.Hex(e.Hash) == hash {
			return e
		}
	}
	return nil
}

func (f formatter) asOf() time.Time { return time.Unix(f.report.AsOf, 0).UTC() }

func date(day int64) locale.Date { return locale.Date(mileage.Date(day)) }

func logDate(ms int64) locale.Date { return locale.Date(time.UnixMilli(ms).UTC()) }

// on converts a record's YYYY-MM-DD date to the message argument {date}.
func on(day string) locale.Args {
	if t, err := time.Parse(time.DateOnly, day); err == nil {
		return locale.Args{"date": locale.Date(t)}
	}
	return locale.Args{"date": locale.Verbatim(day)}
}

func vinOf(subject string) string {
	return strings.TrimPrefix(strings.TrimPrefix(subject, "vehicle/"), "short/")
}
