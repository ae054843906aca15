package cases

// todos say what a step asks of somebody, by its type and, where that decides, the state.
var todos = map[string]string{
	"warranty.status/1":            "Decide a warranty claim",
	"warranty.status/1 suspended":  "Let a warranty claim go on",
	"warranty.job_report/1":        "Report the finished repair",
	"warranty.payment_requested/1": "Send the invoice of a repair",
	"warranty.paid/1":              "Pay a warranty claim",
	"warranty.appeal_decided/1":    "Decide an appeal about a warranty claim",
	"warranty.appealed/1":          "Appeal, or let the decision stand",
	"dispute.appealed/1":           "Appeal, or let the decision stand",
	"case.evidence/1":              "Send what is missing",
	"correction.decided/1":         "Decide which mileage counts",
	"record.reattributed/1":        "Decide whose reading it is",
	"dispute.answered/1":           "Say whether your entry was right",
	"dispute.decided/1":            "Decide what is true",
	"dispute.appeal_decided/1":     "Decide an appeal about what is true",
	"part.order/1 requested":       "Order a part, or refuse it",
	"part.order/1 ordered":         "Send the part",
	"part.order/1 shipped":         "Say whether the part came",
	"part.return/1 requested":      "Decide whether a part may go back",
	"part.return/1 accepted":       "Say whether the part came back",
	"part.return/1 received":       "Credit a returned part",
	"recall.notified/1":            "Tell the owner of a recall",
	"recall.remedied/1":            "Carry out a recall",
	"recall.lifted/1":              "Lift a recall",
	"recall.closed/1":              "Close a recall",
}

// Todo says in a few words what a step asks of whoever may take it, as the case stands.
func (s *Status) Todo(p *Possible) string {
	if words := todos[p.Type+" "+s.State]; words != "" {
		return words
	}
	return todos[p.Type]
}
