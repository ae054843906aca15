// Package records implements the commands that write records and their off-log data: `record`, `outbox`, `case`,
// `attach`, `document`, `personal` and `access`.
//
// Records are signed locally, so a node never receives a private key. Resubmitting a signed record is always safe.
package records
