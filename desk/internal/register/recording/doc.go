// Package recording provides a form for every record that staff write outside repair orders and cases. These include
// sales, inspections, insurance events, leases, warranty cover, recalls, grants, legal holds and erasures.
//
// A form is offered only if the member may write the form's record types and the user has the required permission.
// Input is stored as a draft first. Nothing is queued for the log until the user has reviewed and confirmed exactly
// that input. A node also checks all of the form's records in advance, so that the log does not accept some of them
// and reject the rest.
//
// That check covers the first submit.MaxRehearsed records, and is skipped during an outage. It cannot detect that a
// legal hold blocks an erasure, so the erasure form submits only one record at a time. The package assumes the
// default rules for who may write each record type. If the log's rules are stricter, the node's check reports the
// refusal.
package recording
