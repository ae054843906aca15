// Package safeguards checks that a log's rules allow erasure, revocation and read logging.
//
// Rules disable a record type by listing it without write rights. For most types that is a legitimate choice, but for
// these it would leave data that nobody can erase, or reads that nobody can see. The state machine has always accepted
// such rules and must continue to replay them, so the check runs when rules are proposed and submitted. Nodes whose
// log already has such rules report a warning and stop offering the affected feature.
package safeguards
