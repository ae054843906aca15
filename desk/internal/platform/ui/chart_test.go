package ui

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

func TestBarsAreProportionalAndInsideTheChart(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		chart := Chart{Stacked: rapid.Bool().Draw(t, "stacked"), Series: make([]i18n.Message, rapid.IntRange(1, 3).Draw(t, "series"))}
		for range rapid.IntRange(1, 40).Draw(t, "points") {
			var point ChartPoint
			for range chart.Series {
				point.Values = append(point.Values, ChartValue{Value: float64(rapid.IntRange(-1e6, 1e9).Draw(t, "value")) / 100})
			}
			chart.Points = append(chart.Points, point)
		}
		d := chart.Draw()
		if len(d.Grid) < 2 || len(d.Grid) > 7 || len(d.Ticks) > maxTicks {
			t.Fatalf("%d grid lines and %d labels", len(d.Grid), len(d.Ticks))
		}
		const tolerance = 1e-6
		low, high := d.Grid[0], d.Grid[len(d.Grid)-1]
		perUnit := float64(low.Y-high.Y) / float64(high.Value-low.Value)
		for series, marks := range d.Series {
			for i, m := range marks {
				if min(m.Left, m.Top) < -tolerance || max(m.Left+m.Width, m.Top+m.Height) > 100+tolerance {
					t.Fatalf("the bar %+v leaves the chart", m)
				}
				if value := chart.Points[i].Values[series].Value; math.Abs(float64(m.Height)-math.Abs(value)*perUnit) > tolerance {
					t.Fatalf("the bar of %v has the height %v, with %v for each unit", value, m.Height, perUnit)
				}
			}
		}
	})
}
