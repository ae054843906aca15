// Package recording provides a form for every record that staff write outside repair orders and cases: sales,
// inspections, insurance events, leases, cover, recalls, grants, holds, erasures and others.
//
// A form is offered only if the member's kind may write its records and the user has its permission. Input is stored
// as a draft first. Nothing is queued for the log until the user has confirmed a review of exactly that input, and a
// node checks the records together beforehand, so a refusal does not leave half a form on the log.
//
// That check covers the first submit.MaxRehearsed records, and is omitted during an outage. It does not detect holds,
// so each erasure is a record that stands alone. The package assumes the default writers of each record type;
// if the log's rules are stricter, the node's check reports it.
package recording
