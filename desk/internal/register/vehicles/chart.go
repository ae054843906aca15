package vehicles

import (
	"fmt"

	"github.com/milepost-log/milepost/verify/buyer/sketch"
)

// Chart is the buyer's mileage chart, arranged to fill any width. Strokes are stretched. Points and labels are
// positioned in percent, so that they retain their size.
type Chart struct {
	Label, Caption string
	Strokes        []sketch.Mark
	Marks          []ChartMark
}

// ChartMark is a point or a label.
type ChartMark struct {
	Kind, Text string // as in sketch.Mark
	X, Y       string
	Anchor     string // the SVG text-anchor of a label
}

// rowLabelX is the position at which package sketch labels the grid lines, and rowLabelRise their distance above them.
const rowLabelX, rowLabelRise = 8, 4

// NewChart returns nil if the plot is nil.
func NewChart(plot *sketch.Plot) *Chart {
	if plot == nil {
		return nil
	}
	percent := func(value, whole int) string { return fmt.Sprintf("%.1f%%", 100*float64(value)/float64(whole)) }
	chart := &Chart{Label: plot.Label, Caption: plot.Caption}
	for _, mark := range plot.Marks {
		anchor := "start"
		switch {
		case mark.Path != "":
			chart.Strokes = append(chart.Strokes, mark)
			continue
		case mark.Kind == "dim" && mark.X == rowLabelX: // move it into the margin, where the line cannot cross it
			mark.X, mark.Y, anchor = rowLabelX/2, mark.Y+2*rowLabelRise, "end"
		case mark.End:
			anchor = "end"
		}
		chart.Marks = append(chart.Marks, ChartMark{
			Kind: mark.Kind, Text: mark.Text, Anchor: anchor,
			X: percent(mark.X, sketch.Width), Y: percent(mark.Y, sketch.Height),
		})
	}
	return chart
}

// ViewBox returns the SVG coordinate system of the strokes.
func (*Chart) ViewBox() string { return fmt.Sprintf("0 0 %d %d", sketch.Width, sketch.Height) }
