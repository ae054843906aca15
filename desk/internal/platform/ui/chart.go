package ui

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/locale"
)

// Chart is the data of the templates "bar-chart", "line-chart" and "ranking-chart". Bar and line charts repeat their
// data in a folded table.
type Chart struct {
	Title  i18n.Message   // describes the picture to screen readers
	Axis   i18n.Message   // heading of the categories in the table, such as "Month"
	Series []i18n.Message // at most three
	Points []ChartPoint
	// Stacked puts the series of a bar chart on top of each other instead of side by side.
	Stacked bool
}

// ChartPoint is one category of a chart, such as a month.
type ChartPoint struct {
	Label  i18n.Message
	Tick   i18n.Message // short label on the axis; defaults to Label
	URL    string       // optional
	Values []ChartValue // one for each series
}

// ChartValue is a number with its formatted text.
type ChartValue struct {
	Value float64
	Text  i18n.Message
}

// MonthPoint returns the point of a month.
func MonthPoint(month time.Time, values ...ChartValue) ChartPoint {
	return ChartPoint{Label: i18n.Value(locale.Month(month)), Tick: i18n.Value(monthName(month)), Values: values}
}

// DayPoint returns the point of a day.
func DayPoint(day time.Time, values ...ChartValue) ChartPoint {
	tick := i18n.M("chart.day", "day", day.Day(), "month", monthName(day))
	return ChartPoint{Label: i18n.Value(locale.Date(day)), Tick: tick, Values: values}
}

// monthName formats as the abbreviated month alone.
type monthName time.Time

func (m monthName) Format(l locale.Language) string {
	return strings.Fields(locale.Message{ID: "date.short_months"}.Format(l))[time.Time(m).Month()-1]
}

// Table returns the chart's data.
func (c Chart) Table() Table {
	table := NewTable(Pager{}, append([]i18n.Message{c.Axis}, c.Series...)...)
	for _, point := range c.Points {
		row := []Cell{{Text: point.Label, URL: point.URL}}
		for _, value := range point.Values {
			row = append(row, Cell{Text: value.Text, Numeric: true})
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// percent is a position or length relative to the plotting area.
type percent float64

func (p percent) String() string { return strconv.FormatFloat(float64(p), 'f', 1, 64) + "%" }

// drawing is the geometry of a chart. The origin is at the top left.
type drawing struct {
	Grid   []gridLine
	Ticks  []tick
	Series [][]mark
}

type gridLine struct {
	Y     percent
	Value int64
}

type tick struct {
	X     percent
	Label i18n.Message
	Minor bool // omitted where the chart is narrow
}

// mark is one value, as a rectangle for a bar chart and as a point for a line chart.
type mark struct {
	Left, Top, Width, Height   percent
	X, Y, PreviousX, PreviousY percent
	Label, Text                i18n.Message
}

// These constants limit the labels on the horizontal axis.
const (
	maxTicks       = 12
	maxNarrowTicks = 6
)

// Draw computes the geometry of a bar or line chart.
func (c Chart) Draw() drawing {
	low, high, step := c.scale()
	y := func(value float64) percent { return percent(100 * (high - value) / (high - low)) }
	d := drawing{Series: make([][]mark, len(c.Series))}
	for value := low; value <= high; value += step {
		d.Grid = append(d.Grid, gridLine{y(value), int64(value)})
	}
	slot := 100 / percent(len(c.Points))
	width := min(slot*0.7, 12)
	every := (len(c.Points) + maxTicks - 1) / maxTicks
	for i, point := range c.Points {
		centre := slot * (percent(i) + 0.5)
		if fromEnd := len(c.Points) - 1 - i; fromEnd%every == 0 {
			t := tick{X: centre, Label: point.Tick, Minor: len(c.Points) > maxNarrowTicks && fromEnd/every%2 == 1}
			if t.Label.IsZero() {
				t.Label = point.Label
			}
			d.Ticks = append(d.Ticks, t)
		}
		for series, span := range c.spans(point) {
			m := mark{
				Left: centre - width/2, Top: y(span.top), Width: width, Height: y(span.bottom) - y(span.top),
				X: centre, Y: y(point.Values[series].Value), Label: point.Label, Text: point.Values[series].Text,
			}
			if !c.Stacked {
				m.Width /= percent(len(c.Series))
				m.Left += m.Width * percent(series)
			}
			m.PreviousX, m.PreviousY = m.X, m.Y
			if earlier := d.Series[series]; len(earlier) > 0 {
				m.PreviousX, m.PreviousY = earlier[len(earlier)-1].X, earlier[len(earlier)-1].Y
			}
			d.Series[series] = append(d.Series[series], m)
		}
	}
	return d
}

type span struct{ bottom, top float64 }

// spans returns the range of values that each of a point's bars covers. Negative values extend below zero.
func (c Chart) spans(point ChartPoint) (spans []span) {
	var below, above float64
	for _, v := range point.Values {
		if !c.Stacked {
			below, above = 0, 0
		}
		if v.Value < 0 {
			spans = append(spans, span{below + v.Value, below})
			below += v.Value
		} else {
			spans = append(spans, span{above, above + v.Value})
			above += v.Value
		}
	}
	return spans
}

// scale returns an axis that includes zero and every value, divided into at most six round, whole steps.
func (c Chart) scale() (low, high, step float64) {
	for _, point := range c.Points {
		for _, s := range c.spans(point) {
			low, high = min(low, s.bottom), max(high, s.top)
		}
	}
	if low == high {
		return 0, 1, 1
	}
	rough := max((high-low)/4, 1)
	magnitude := math.Pow(10, math.Floor(math.Log10(rough)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if step = factor * magnitude; step >= rough {
			break
		}
	}
	return math.Floor(low/step) * step, math.Ceil(high/step) * step, step
}

// Share returns the length of a point's bar in a ranking, which shows only the first series.
func (c Chart) Share(point ChartPoint) percent {
	var longest float64
	for _, other := range c.Points {
		longest = max(longest, other.Values[0].Value)
	}
	if longest == 0 {
		return 0
	}
	return percent(100 * max(point.Values[0].Value, 0) / longest)
}
