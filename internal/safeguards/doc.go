// Package safeguards checks that a log's rules allow erasure, revocation and read logging.
//
// Rules can disable a record type by listing it without write rights. That is legitimate for most types. Disabling
// the types checked here could leave data that cannot be erased, or reads that are not logged. The check runs when
// rules are proposed and submitted. It cannot run in the state machine, because existing logs may contain such rules
// and must still replay. If a log already has such rules, its nodes report a warning and stop offering the affected
// feature.
package safeguards
