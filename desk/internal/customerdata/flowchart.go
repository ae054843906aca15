package customerdata

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// The geometry of the chart, in SVG units. Senders are on the left and recipients on the right. Each arrow starts on
// its own row, which leaves space for the time of its last delivery.
const (
	chartWidth     = 1000
	chartBoxWidth  = 200
	chartLabelEnd  = 500
	chartRowHeight = 26
	chartGap       = 10
)

type flowChart struct {
	Width, Height, BoxWidth int
	Boxes                   []chartBox
	Arrows                  []chartArrow
}

type chartBox struct {
	X, Y, Height int
	Label        i18n.Message
}

type chartArrow struct {
	handovers.Flow
	Y      int
	Path   string
	Status ui.Cell
}

func newFlowChart(flows []handovers.Flow) flowChart {
	const right = chartWidth - chartBoxWidth
	chart := flowChart{Width: chartWidth, BoxWidth: chartBoxWidth}
	starts := chart.addColumn(0, flows, func(f handovers.Flow) authz.Function { return f.From })
	ends := chart.addColumn(right, flows, func(f handovers.Flow) authz.Function { return f.To })
	for i, flow := range flows {
		const bend = (chartLabelEnd + right) / 2
		path := fmt.Sprintf("M%d %dH%dC%d %d %d %d %d %dm-9 -4l9 4l-9 4",
			chartBoxWidth, starts[i], chartLabelEnd, bend, starts[i], bend, ends[i], right, ends[i])
		chart.Arrows = append(chart.Arrows, chartArrow{Flow: flow, Y: starts[i], Path: path, Status: lastDeliveryCell(flow)})
	}
	return chart
}

// addColumn adds a box for each function at one end of the flows, and returns the height at which each flow meets it.
func (c *flowChart) addColumn(x int, flows []handovers.Flow, end func(handovers.Flow) authz.Function) []int {
	heights, y := make([]int, len(flows)), chartGap
	for _, function := range authz.Functions {
		box := chartBox{X: x, Y: y, Label: function.Label()}
		for i, flow := range flows {
			if end(flow) == function {
				heights[i] = y + box.Height + chartRowHeight/2
				box.Height += chartRowHeight
			}
		}
		if box.Height > 0 {
			c.Boxes, y = append(c.Boxes, box), y+box.Height+chartGap
		}
	}
	c.Height = max(c.Height, y)
	return heights
}
