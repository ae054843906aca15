// Package sketch lays out a simple mileage chart for buyers. It shows any decrease in mileage and the minimum
// distance that the car has covered. The evidence report has a more detailed chart.
//
// The chart reflects the verdict and is labelled in the same language. The package produces no markup: a page draws
// each Mark, using its kind as the CSS class.
package sketch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// Dimensions, in SVG units.
const (
	Width, Height       = 360, 196
	left, right         = 16, 345
	top, bottom         = 40, 172
	edge                = 356 // largest x coordinate that a label may reach
	mostYears, mostRows = 5, 4
)

// Plot is a chart that is Width units wide and Height units high.
type Plot struct {
	Label string // description for screen readers
	Marks []Mark // in drawing order
	// Caption explains the points of the kind "uncounted". It is empty if there are none.
	Caption string
}

// Mark is one stroke, point or text.
type Mark struct {
	Kind string // strokes: grid, way, fall, real; points: dot, odd, uncounted, goal; labels: dim, last, tell, hint
	Path string // SVG path data of a stroke
	X, Y int    // position of a point or label
	Text string
	End  bool // the label is right-aligned at X
}

// point is a reading and its position in the chart.
type point struct {
	day   int64
	mm    int64 // total distance, including earlier odometers
	value locale.Distance
	x, y  int
	odd   string // message ID of an outlier's caption; "" for a point on the line

	uncounted bool // the reading is late or backdated, and was not counted
	leftOut   bool // the reading is backdated, so the line does not pass through it
}

// Of draws the readings of a checked file. It returns nil if there are fewer than two readings.
func Of(r *verify.Report, a *buyer.Answer) *Plot {
	if r.Found == nil || a == nil || len(a.Reasons) == 0 {
		return nil
	}
	p := &plotter{m: cmp.Or(a.Meaning(), r.Found), a: a, lang: locale.Language(a.Lang()), unit: cmp.Or(a.DashboardUnit, "KMT")}
	p.gather(mileage.Analyse(r.Found, r.Results))
	if len(p.points) < 2 {
		return nil
	}
	p.scale()
	p.rows()
	p.years()
	p.draw()
	p.out.Label = p.label()
	return &p.out
}

type plotter struct {
	m        *verify.Meaning
	a        *buyer.Answer
	lang     locale.Language
	unit     string
	points   []point
	from, to int64 // range of the horizontal axis, in days since 1970
	max      int64 // top of the vertical axis, in mm
	falls    int64 // largest decrease, in mm
	out      Plot
}

// gather collects the judged readings in time order. If an arbitrator has found a rollback, it uses the values that
// the odometer displayed.
func (p *plotter) gather(analysis *mileage.Analysis) {
	uncounted := p.a.Uncounted()
	asShown := p.a.Reasons[0].Code == "turned_back"
	for i := range p.m.Judgement.Readings {
		r := &p.m.Judgement.Readings[i]
		leftOut := uncounted[r.Hash] != "" && r.Status == judge.NotWeighed && r.Effective.Unit != ""
		if r.Status != judge.Judged && r.Status != judge.Thinned && !leftOut {
			continue
		}
		shown, before := r.Effective, r.Offset()
		if asShown {
			before -= r.Missing
			if r.Corrected {
				shown = r.Entered
			}
		}
		mm := shown.Value * judge.Length(shown.Unit)
		pt := point{day: r.Day, mm: before + mm, value: p.distance(mm), uncounted: uncounted[r.Hash] != "", leftOut: leftOut}
		disputed := slices.ContainsFunc(p.m.Marks[r.Hash], func(m verify.Mark) bool { return m.Code == verify.MarkDisputed })
		switch {
		case leftOut:
		case p.a.State == buyer.No: // draw the decrease instead of hiding it as an outlier
		case analysis.Mistyped(r.Hash):
			pt.odd = "chart.doubtful"
		case disputed:
			pt.odd = "chart.disputed"
		}
		p.points = append(p.points, pt)
	}
	slices.SortStableFunc(p.points, func(a, b point) int { return cmp.Compare(a.day, b.day) })
}

func (p *plotter) scale() {
	p.from, p.to = p.points[0].day, p.points[len(p.points)-1].day
	if p.to-p.from < 30 {
		p.from, p.to = p.from-15, p.to+15
	}
	p.max = 1
	for _, pt := range p.points {
		p.max = max(p.max, pt.mm)
	}
	if km := p.a.CoveredAtLeastKM; km != nil {
		p.max = max(p.max, *km*judge.Length("KMT"))
	}
	for i := range p.points {
		p.points[i].x, p.points[i].y = p.x(p.points[i].day), p.y(p.points[i].mm)
	}
}

func (p *plotter) x(day int64) int { return left + int((day-p.from)*(right-left)/(p.to-p.from)) }
func (p *plotter) y(mm int64) int  { return bottom - int(mm/1000*(bottom-top)/max(1, p.max/1000)) }

func (p *plotter) add(m Mark) { p.out.Marks = append(p.out.Marks, m) }

func (p *plotter) text(kind string, x, y int, text string, end bool) {
	p.add(Mark{Kind: kind, X: x, Y: y, Text: text, End: end})
}

// rows draws horizontal grid lines at round mileages.
func (p *plotter) rows() {
	length := judge.Length(p.unit)
	most := p.max / length
	step := int64(1)
	for power := int64(1); most/step > mostRows; power *= 10 {
		for _, n := range []int64{10, 20, 25, 50} { // try steps of 1, 2, 2.5 and 5 times the power of ten
			if step = max(1, n*power/10); most/step <= mostRows {
				break
			}
		}
	}
	p.add(Mark{Kind: "grid", Path: fmt.Sprintf("M8 %dH346", bottom)})
	for v := step; v <= most; v += step {
		y := p.y(v * length)
		p.add(Mark{Kind: "grid", Path: fmt.Sprintf("M8 %dH346", y)})
		text := p.distance(v * length).Format(p.lang)
		if v+step <= most {
			text = locale.Number(v).Format(p.lang) // only the top label has the unit
		}
		p.text("dim", 8, y-4, text, false)
	}
}

// years labels the horizontal axis with years, or with months if the period is short.
func (p *plotter) years() {
	from, to := mileage.Date(p.from), mileage.Date(p.to)
	tick := func(x int) { p.add(Mark{Kind: "grid", Path: fmt.Sprintf("M%d %dv5", x, bottom)}) }
	if to.Year()-from.Year() < 2 {
		tick(left)
		tick(right)
		p.text("dim", left, 190, locale.ShortMonth(from).Format(p.lang), false)
		p.text("dim", right, 190, locale.ShortMonth(to).Format(p.lang), true)
		return
	}
	step := (to.Year() - from.Year() + mostYears - 1) / mostYears
	for y := from.Year() + 1; y <= to.Year(); y += step {
		x := p.x(mileage.Day(time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC)))
		tick(x)
		p.text("dim", min(x, edge-32), 190, fmt.Sprint(y), false)
	}
}

// draw adds the mileage line, the segments in which the mileage decreases, and the outliers.
func (p *plotter) draw() {
	var way []string
	var before, peak, fellTo *point
	end := func() {
		if len(way) > 1 {
			p.add(Mark{Kind: "way", Path: "M" + strings.Join(way, "L")})
		}
		way = nil
	}
	for i := range p.points {
		pt := &p.points[i]
		if pt.odd != "" || pt.leftOut {
			continue
		}
		// Unless the verdict is No, ignore a decrease that is too small to see.
		if before != nil && before.mm > pt.mm && (p.a.State == buyer.No || before.y+2 < pt.y) {
			end()
			p.add(Mark{Kind: "fall", Path: fmt.Sprintf("M%d %dL%d %d", before.x, before.y, pt.x, pt.y)})
			if before.mm-pt.mm > p.falls {
				p.falls, peak, fellTo = before.mm-pt.mm, before, pt
			}
		}
		way = append(way, fmt.Sprintf("%d %d", pt.x, pt.y))
		before = pt
	}
	end()
	p.goal(peak)
	p.dots()
	p.uncounted()
	p.last(before, fellTo)
}

// goal marks the minimum distance that the car has covered.
func (p *plotter) goal(peak *point) {
	if p.a.CoveredAtLeastKM == nil || peak == nil {
		return
	}
	y := p.y(*p.a.CoveredAtLeastKM * judge.Length("KMT"))
	p.add(Mark{Kind: "real", Path: fmt.Sprintf("M%d %dL%d %d", peak.x, peak.y, right, y)})
	p.add(Mark{Kind: "goal", X: right, Y: y})
	p.text("tell", edge, y-11, p.caption("chart.at_least", locale.Verbatim(p.a.Covered.Text)), true)
}

// uncounted marks the readings that had no part in the verdict, above any other points.
func (p *plotter) uncounted() {
	count := int64(0)
	for _, pt := range p.points {
		if pt.uncounted {
			count++
			p.add(Mark{Kind: "uncounted", X: pt.x, Y: pt.y})
		}
	}
	if count > 0 {
		p.out.Caption = p.lang.Plural("chart.uncounted", count)
	}
}

func (p *plotter) dots() {
	for _, pt := range p.points {
		if pt.uncounted && pt.odd == "" {
			continue
		}
		if pt.odd == "" {
			p.add(Mark{Kind: "dot", X: pt.x, Y: pt.y})
			continue
		}
		p.add(Mark{Kind: "odd", X: pt.x, Y: pt.y})
		label := p.caption(pt.odd, pt.value)
		if pt.x > Width/2 {
			p.text("hint", pt.x-11, pt.y+5, label, true)
		} else {
			p.text("hint", pt.x+11, pt.y+5, label, false)
		}
	}
}

// last labels the latest point with its mileage and the largest decrease. The label is omitted if it would overlap
// the label of an outlier.
func (p *plotter) last(pt, fellTo *point) {
	if pt == nil || p.points[len(p.points)-1].odd != "" && pt.x > Width/2 {
		return
	}
	label, y := pt.value.Format(p.lang), pt.y-10
	if total := p.distance(pt.mm); total != pt.value { // the point is drawn at the distance of all odometers together
		label = p.caption("chart.total", total)
	} else if p.a.Reasons[0].Code == "old" {
		label = p.caption("chart.last", pt.value)
	}
	if fellTo == nil {
		p.text("last", min(pt.x+6, edge), y, label, pt.x > 120)
		return
	}
	for _, low := range p.points { // move the label below the nearby points
		if low.x > edge-80 {
			y = max(y, low.y+20)
		}
	}
	if y > bottom-24 { // there is no space below, so put the label above the point
		y = pt.y - 31
	}
	p.text("last", edge, y, label, true)
	p.text("tell", edge, y+20, p.caption("chart.less", p.distance(p.falls)), true)
}

func (p *plotter) label() string {
	first, last := p.points[0], p.points[len(p.points)-1]
	id, args := "chart.label", locale.Args{
		"from": first.value, "start": locale.Month(mileage.Date(first.day)),
		"to": last.value, "end": locale.Month(mileage.Date(last.day)),
	}
	if p.falls > 0 {
		id, args["distance"] = "chart.label.decrease", p.distance(p.falls)
	} else if i := slices.IndexFunc(p.points, func(pt point) bool { return pt.odd != "" }); i >= 0 {
		id, args["distance"] = "chart.label.doubtful", p.points[i].value
	}
	return p.lang.Text(id, args)
}

func (p *plotter) distance(mm int64) locale.Distance {
	return locale.Distance{Value: judge.In(p.unit, mm), Unit: p.unit}
}

func (p *plotter) caption(id string, distance locale.Value) string {
	return p.lang.Text(id, locale.Args{"distance": distance})
}
