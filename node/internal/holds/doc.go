// Package holds protects the governors' chained decisions about a member from that member.
//
// A chained decision names the newest record of the member's history, so any key or role change by the member voids
// it. Once a node has seen a governor's signature on such a decision, it refuses the member's own changes until the
// governors have added a record to that history, the governors change, or the decision is a week old. If the member has
// already voided a fully signed suspension or revocation, the node also refuses the records that the decision would
// have prevented.
//
// Holds are not replicated, and neither the state machine nor verifiers know of them. They bind only a leader that has
// received the decision and is honest. Unchained decisions, from feature level 3, need no hold.
package holds
