package customerdata

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// flowMatrix shows which function sends data to which. It has no empty rows or columns.
type flowMatrix struct {
	Recipients []authz.Function
	Rows       []matrixRow
}

type matrixRow struct {
	Sender authz.Function
	Cells  []matrixCell // one for each recipient
}

// matrixCell is empty if there is no flow.
type matrixCell struct {
	Title, State i18n.Message
	Tone, URL    string
}

func newFlowMatrix(flows []handovers.Flow) (matrix flowMatrix) {
	for _, function := range authz.Functions {
		if slices.ContainsFunc(flows, func(f handovers.Flow) bool { return f.To == function }) {
			matrix.Recipients = append(matrix.Recipients, function)
		}
	}
	for _, sender := range authz.Functions {
		row := matrixRow{Sender: sender, Cells: make([]matrixCell, len(matrix.Recipients))}
		for _, f := range flows {
			if f.From == sender {
				row.Cells[slices.Index(matrix.Recipients, f.To)] = newMatrixCell(f)
			}
		}
		if slices.ContainsFunc(row.Cells, func(cell matrixCell) bool { return cell.URL != "" }) {
			matrix.Rows = append(matrix.Rows, row)
		}
	}
	return matrix
}

func newMatrixCell(f handovers.Flow) matrixCell {
	cell := matrixCell{Title: f.Title(), URL: "/flows/" + f.FlowID(), Tone: "info", State: i18n.M("flows.matrix.waiting")}
	switch {
	case f.Method == handovers.Disabled:
		cell.Tone, cell.State = "none", i18n.M("flows.matrix.off")
	case f.Last.State == handovers.Delivered:
		cell.Tone, cell.State = "good", i18n.M("flows.matrix.delivered")
	case f.Last.State == handovers.Stopped:
		cell.Tone, cell.State = "warn", i18n.M("flows.matrix.stopped")
	}
	return cell
}
