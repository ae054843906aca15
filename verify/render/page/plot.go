package page

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/internal/words"
	"github.com/milepost-log/milepost/verify/judge"
	"github.com/milepost-log/milepost/verify/render"
)

// Dimensions of the chart, in SVG units.
const (
	plotWidth, plotHeight                    = 640, 360
	plotLeft, plotRight, plotTop, plotBottom = 96, 18, 16, 56
	plotAcross, plotUp                       = plotWidth - plotLeft - plotRight, plotHeight - plotTop - plotBottom
	gapDays                                  = 548 // a longer period without readings is drawn as a gap
	daySeconds                               = 86_400
	maxXTicks, maxYTicks                     = 6, 6
)

// plot is the chart of entered and effective mileage over time.
type plot struct {
	Width, Height            int
	Left, Right, Top, Bottom int // edges of the plotting area
	Title, Desc              string
	Unit                     string
	XTicks, YTicks           []tick
	Lines                    []string // polylines through the effective readings
	// Gaps holds the lines across periods without readings. Moves holds the lines from entered values to corrected
	// values.
	Gaps, Moves []line
	Falls       []line  // lines that show a decrease between conflicting readings
	Splits      []split // odometer replacements and rollovers
	Points      []mark
	Newest      mark // label of the latest reading
	Legend      []mark
}

type tick struct {
	At     int
	Text   string
	Anchor string // SVG text-anchor: "middle", or "end" for a label at the right edge
}

type line struct{ X1, Y1, X2, Y2 int }

type split struct {
	X     int
	Text  string
	Shape string // split, or uncounted_split if the verdict did not count the record
}

// mark is the symbol for one reading. The shape indicates the reading's status, so that the chart can be read
// without colour.
type mark struct {
	Shape string // one of shapeNames
	X, Y  int
	Text  string
}

// shapeNames lists the symbols and lines in the order of the legend. Each has the message plot.shape.NAME.
var shapeNames = []string{
	"counts", "uncounted", "entered", "corrected", "calculated", "named", "sides", "excluded", "aside", "withheld",
	"line", "fall", "gap", "split", "uncounted_split",
}

// dot is a reading in the chart's units.
type dot struct {
	judge.Reading
	day        int64 // effective date
	value      int64 // effective value
	enteredDay int64
	entered    int64
	moved      bool
	shape      string
}

// dotsOf returns the readings that have a value.
func dotsOf(r *reporter) (dots []dot) {
	unit := render.Unit(r.far)
	for _, reading := range r.meaning.Judgement.Readings {
		if reading.Effective.Unit == "" {
			continue
		}
		d := dot{Reading: reading, day: reading.Day, enteredDay: dayOf(reading.Entered.EventTime, reading.Day)}
		d.value, _ = unit.In(effectiveValue(&reading).Value, reading.Effective.Unit)
		d.entered, _ = unit.In(reading.Entered.Value, reading.Entered.Unit)
		d.moved = (d.Corrected || d.Missing > 0) && (d.value != d.entered || d.day != d.enteredDay)
		d.shape = shapeOf(r, &reading)
		dots = append(dots, d)
	}
	return dots
}

func shapeOf(r *reporter, reading *judge.Reading) string {
	switch {
	case reading.Status == judge.Excluded:
		return "excluded"
	case r.uncounted[reading.Hash] != "":
		return "uncounted"
	case reading.Status != judge.Judged && reading.Status != judge.Thinned:
		return "aside"
	case reading.Named:
		return "named"
	case reading.BothSides:
		return "sides"
	case reading.Missing > 0:
		return "calculated"
	case reading.Corrected:
		return "corrected"
	}
	return "counts"
}

// plotOf draws the readings of a vehicle. It returns nil if there are fewer than two readings.
func plotOf(r *reporter) *plot {
	dots := dotsOf(r)
	if len(dots) < 2 {
		return nil
	}
	p := &plot{
		Width: plotWidth, Height: plotHeight, Unit: r.symbol(),
		Left: plotLeft, Right: plotWidth - plotRight, Top: plotTop, Bottom: plotHeight - plotBottom,
	}
	s := scaleOf(dots, r.entries)
	p.ticks(r, s)
	p.lines(s, dots)
	p.splits(r, s)
	for _, e := range r.entries {
		if e.Withheld && e.res.Subject == r.report.Subject {
			text := r.Labelled(r.number(e), r.T("plot.withheld", "date", words.LogDay(e.res.Time)))
			p.add("withheld", s.x(e.res.Time/1000/daySeconds), p.Bottom-5, text)
		}
	}
	for _, uncounted := range []bool{false, true} { // nothing may cover a reading that was not counted
		for i := range dots {
			if (dots[i].shape == "uncounted") == uncounted {
				p.reading(r, s, &dots[i])
			}
		}
	}
	p.legend(r)
	p.describe(r, s, dots)
	return p
}

func dayOf(eventTime string, otherwise int64) int64 {
	t, err := record.ParseTime(eventTime)
	if err != nil {
		return otherwise
	}
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / daySeconds
}

// scale maps days and values to the plot's units.
type scale struct {
	from, to int64 // range of the horizontal axis, in days since 1970
	max      int64 // value at the top of the vertical axis
	step     int64 // interval between ticks on the value axis
}

func scaleOf(dots []dot, es []*entry) scale {
	s := scale{from: dots[0].day, to: dots[0].day}
	for _, d := range dots {
		s.from, s.to, s.max = min(s.from, d.day, d.enteredDay), max(s.to, d.day, d.enteredDay), max(s.max, d.value, d.entered)
	}
	for _, e := range es {
		if e.Withheld {
			day := e.res.Time / 1000 / daySeconds
			s.from, s.to = min(s.from, day), max(s.to, day)
		}
	}
	if s.to-s.from < 2 {
		s.from, s.to = s.from-1, s.to+1
	}
	s.step = niceStep(s.max)
	s.max = max(1, (s.max+s.step-1)/s.step) * s.step
	return s
}

// niceStep returns the smallest round step for which the axis needs at most maxYTicks ticks. A round step is 1, 2 or
// 5 times a power of ten.
func niceStep(most int64) int64 {
	for power := int64(1); ; power *= 10 {
		for _, n := range []int64{1, 2, 5} {
			if n*power*(maxYTicks-1) >= most {
				return n * power
			}
		}
	}
}

func (s scale) x(day int64) int {
	return plotLeft + int((day-s.from)*plotAcross/(s.to-s.from))
}

func (s scale) y(value int64) int {
	return plotTop + plotUp - int(value*plotUp/s.max)
}

func (p *plot) ticks(r *reporter, s scale) {
	for v := int64(0); v <= s.max; v += s.step {
		p.YTicks = append(p.YTicks, tick{s.y(v), r.Number(v), "end"})
	}
	across := func(day int64, text string) {
		t := tick{s.x(day), text, "middle"}
		if t.At > p.Right-20 {
			t.Anchor = "end"
		}
		p.XTicks = append(p.XTicks, t)
	}
	from, to := time.Unix(s.from*daySeconds, 0).UTC(), time.Unix(s.to*daySeconds, 0).UTC()
	if years := to.Year() - from.Year(); years >= 2 {
		step := (years + maxXTicks - 1) / maxXTicks
		for y := from.Year() + 1; y <= to.Year(); y += step {
			across(time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC).Unix()/daySeconds, fmt.Sprint(y))
		}
		return
	}
	for _, day := range []int64{s.from, (s.from + s.to) / 2, s.to} {
		across(day, dayText(day))
	}
}

// lines joins the consistent readings of each odometer. If two groups of readings conflict, each group gets its own
// line, because the judgement does not choose between them.
func (p *plot) lines(s scale, dots []dot) {
	var agree []dot
	for _, d := range dots {
		if d.Status == judge.Judged && !d.Named && (d.Kept || d.BothSides) {
			agree = append(agree, d)
		}
	}
	slices.SortStableFunc(agree, func(a, b dot) int {
		if a.Segment != b.Segment {
			return a.Segment - b.Segment
		}
		return int(a.Day - b.Day)
	})
	var points []string
	end := func() {
		if len(points) > 1 {
			p.Lines = append(p.Lines, strings.Join(points, " "))
		}
		points = nil
	}
	for i, d := range agree {
		x, y := s.x(d.day), s.y(d.value)
		if i > 0 {
			last := agree[i-1]
			switch {
			case last.Segment != d.Segment:
				end()
			case last.BothSides && d.BothSides && (last.Kept != d.Kept || d.value < last.value):
				end()
				if d.value < last.value {
					p.Falls = append(p.Falls, line{s.x(last.day), s.y(last.value), x, y})
				}
			case d.day-last.day > gapDays:
				end()
				p.Gaps = append(p.Gaps, line{s.x(last.day), s.y(last.value), x, y})
			}
		}
		points = append(points, fmt.Sprintf("%d,%d", x, y))
	}
	end()
}

func (p *plot) splits(r *reporter, s scale) {
	for _, e := range r.entries {
		if e.rec == nil || e.rec.Type != rectype.OdometerReplaced && e.rec.Type != rectype.OdometerRollover {
			continue
		}
		current := r.meaning.Effective.Version(e.hash, e.rec)
		if current == nil {
			continue
		}
		x := s.x(dayOf(record.FormatTime(current.EventTime), s.from))
		text := heading(r.Labelled(locale.List(r.number(e), current.EventTime.Format(time.DateOnly)), e.What))
		shape := "split"
		if e.Uncounted != "" {
			shape = "uncounted_split"
		}
		p.Splits = append(p.Splits, split{min(max(x, p.Left), p.Right), text, shape})
	}
}

func (p *plot) reading(r *reporter, s scale, d *dot) {
	label := func(day int64, text string) string {
		number := ""
		if e := r.byHash[d.Hash]; e != nil {
			number = r.number(e)
		}
		return r.Labelled(locale.List(number, dayText(day)), text)
	}
	x, y := s.x(d.day), s.y(d.value)
	value := r.Mileage(d.value, r.far)
	if d.moved {
		enteredX, enteredY := s.x(d.enteredDay), s.y(d.entered)
		p.Moves = append(p.Moves, line{enteredX, enteredY, x, y})
		p.add("entered", enteredX, enteredY, label(d.enteredDay, r.T("plot.entered", "mileage", r.Mileage(d.entered, r.far))))
		if d.shape == "corrected" {
			value = r.T("plot.counts", "mileage", value)
		}
	}
	p.add(d.shape, x, y, label(d.day, locale.List(value, d.Author)))
}

func (p *plot) add(shape string, x, y int, text string) {
	p.Points = append(p.Points, mark{shape, x, y, heading(text)})
}

// legend lists only the shapes that the chart uses.
func (p *plot) legend(r *reporter) {
	drawn := map[string]bool{"line": len(p.Lines) > 0, "fall": len(p.Falls) > 0, "gap": len(p.Gaps) > 0}
	for _, s := range p.Splits {
		drawn[s.Shape] = true
	}
	for _, m := range p.Points {
		drawn[m.Shape] = true
	}
	for _, shape := range shapeNames {
		if drawn[shape] {
			p.Legend = append(p.Legend, mark{Shape: shape, Text: r.Code("plot.shape", shape)})
		}
	}
}

// describe labels the latest reading, and sets the chart's text alternative for screen readers.
func (p *plot) describe(r *reporter, s scale, dots []dot) {
	first, last := dots[0], dots[0]
	for _, d := range dots {
		if d.day < first.day {
			first = d
		}
		if d.day >= last.day && d.Status != judge.Excluded && d.Status != judge.NotWeighed {
			last = d
		}
	}
	p.Newest = mark{X: s.x(last.day), Y: s.y(last.value), Text: unbroken(r.Mileage(last.value, r.far))}
	p.Title = r.T("plot.title", "vin", r.subject(), "unit", p.Unit)
	counted := map[string]int64{}
	for _, m := range p.Points {
		counted[m.Shape]++
	}
	contents := []string{r.T("plot.range", "readings", r.Plural("report.readings", int64(len(dots))),
		"from", r.Mileage(first.value, r.far), "start", dayText(first.day),
		"to", r.Mileage(last.value, r.far), "end", dayText(last.day))}
	for _, shape := range shapeNames {
		if id := "plot.count." + shape; counted[shape] > 0 && locale.Has(id) {
			contents = append(contents, r.Plural(id, counted[shape]))
		}
	}
	p.Desc = r.T("plot.description", "contents", r.Clauses(contents...))
}
