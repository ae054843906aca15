// Package recording provides a form for every record that staff write outside repair orders and cases: sales,
// inspections, insurance events, leases, cover, recalls, grants, holds, erasures and others.
//
// A form is offered only if this kind of member may write its records and the user has the required permission.
// Input is stored as a draft first. Nothing is queued for the log until the user has reviewed and confirmed exactly
// that input. A node also checks the form's records together in advance, so that a refusal does not leave half a
// form on the log.
//
// That check covers the first submit.MaxRehearsed records, and is omitted during an outage. It does not detect legal
// holds, so each erasure is submitted as a single record. The package assumes the default rules for who may write
// each record type. If the log's rules are stricter, the node's check reports the refusal.
package recording
