// Package safeguards checks that a log's rules allow erasure, revocation and read logging.
//
// Rules disable a record type by listing it without write rights. That is legitimate for most types. Disabling the
// types checked here could leave data that cannot be erased, or reads that are not logged. The state machine has
// always accepted such rules and must continue to replay them, so the check runs when rules are proposed and
// submitted. Nodes whose log already has such rules report a warning and stop offering the affected feature.
package safeguards
