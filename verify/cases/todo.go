package cases

// todos maps a record type, optionally followed by a state, to a task description.
var todos = map[string]string{
	"warranty.status/1":            "Decide a warranty claim",
	"warranty.status/1 suspended":  "Resume a warranty claim",
	"warranty.job_report/1":        "Report the finished repair",
	"warranty.payment_requested/1": "Send the invoice of a repair",
	"warranty.paid/1":              "Pay a warranty claim",
	"warranty.appeal_decided/1":    "Decide an appeal about a warranty claim",
	"warranty.appealed/1":          "Appeal, or let the decision stand",
	"dispute.appealed/1":           "Appeal, or let the decision stand",
	"case.evidence/1":              "Send the missing documents",
	"correction.decided/1":         "Decide which mileage counts",
	"record.reattributed/1":        "Decide which vehicle the reading belongs to",
	"dispute.answered/1":           "Respond to a dispute",
	"dispute.decided/1":            "Decide a dispute",
	"dispute.appeal_decided/1":     "Decide an appeal in a dispute",
	"part.order/1 requested":       "Order a part, or refuse it",
	"part.order/1 ordered":         "Send the part",
	"part.order/1 shipped":         "Confirm receipt of the part",
	"part.return/1 requested":      "Decide a part return",
	"part.return/1 accepted":       "Confirm receipt of the returned part",
	"part.return/1 received":       "Credit a returned part",
	"recall.notified/1":            "Notify the owner of a recall",
	"recall.remedied/1":            "Carry out a recall",
	"recall.lifted/1":              "Lift a recall",
	"recall.closed/1":              "Close a recall",
}

// Todo returns a short task description for a step in the case's current state.
func (s *Status) Todo(p *Possible) string {
	if words := todos[p.Type+" "+s.State]; words != "" {
		return words
	}
	return todos[p.Type]
}
