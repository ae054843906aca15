package cases

import "github.com/milepost-log/milepost/internal/rectype"

// todos maps a record type, optionally followed by a state, to a task description.
var todos = map[string]string{
	rectype.WarrantyStatus:           "Decide a warranty claim",
	"warranty.status/1 suspended":    "Resume a warranty claim",
	rectype.WarrantyJobReport:        "Report the finished repair",
	rectype.WarrantyPaymentRequested: "Send the invoice of a repair",
	rectype.WarrantyPaid:             "Pay a warranty claim",
	rectype.WarrantyAppealDecided:    "Decide an appeal about a warranty claim",
	rectype.WarrantyAppealed:         "Appeal, or let the decision stand",
	rectype.DisputeAppealed:          "Appeal, or let the decision stand",
	rectype.CaseEvidence:             "Send the missing documents",
	rectype.CorrectionDecided:        "Decide which mileage counts",
	rectype.RecordReattributed:       "Decide which vehicle the reading belongs to",
	rectype.DisputeAnswered:          "Respond to a dispute",
	rectype.DisputeDecided:           "Decide a dispute",
	rectype.DisputeAppealDecided:     "Decide an appeal in a dispute",
	"part.order/1 requested":         "Order a part, or refuse it",
	"part.order/1 ordered":           "Send the part",
	"part.order/1 shipped":           "Confirm receipt of the part",
	"part.return/1 requested":        "Decide a part return",
	"part.return/1 accepted":         "Confirm receipt of the returned part",
	"part.return/1 received":         "Credit a returned part",
	rectype.RecallNotified:           "Notify the owner of a recall",
	rectype.RecallRemedied:           "Carry out a recall",
	rectype.RecallLifted:             "Lift a recall",
	rectype.RecallClosed:             "Close a recall",
}

// Todo returns a short task description for a step in the case's current state.
func (s *Status) Todo(p *Possible) string {
	if words := todos[p.Type+" "+s.State]; words != "" {
		return words
	}
	return todos[p.Type]
}
