package authz

// The staff permissions for customers' accounts and the help desk.
const (
	ManageBilling    Permission = "billing.manage"    // see accounts and receipts, issue invoices, record payments
	ConfigureBilling Permission = "billing.configure" // change the seller's details and spending limits
	AnswerTickets    Permission = "tickets.answer"    // answer clients' tickets and edit help articles
)

// CanForClient reports whether the user may access a client's data. Staff need the asStaff permission, and the
// client's own users need asClient.
func (p Principal) CanForClient(client int64, asStaff, asClient Permission) bool {
	if p.Client == 0 {
		return p.Can(asStaff)
	}
	return p.Client == client && p.Can(asClient)
}
