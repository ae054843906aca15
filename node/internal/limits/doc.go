// Package limits restricts governance decisions that the state machine would accept but that would harm the log.
//
// The size limits follow from the released file formats: a consortium that exceeds them produces records or proof files
// that verifiers reject. The safeguards require rules to allow erasure, revocation and read logging. If a log already
// has rules that lack a safeguard, its nodes report a warning and stop offering the affected feature.
//
// The checks run before keys are generated, proposals are signed or records are submitted, and each error advises what
// to do instead. The state machine does not repeat them, so existing ledgers replay unchanged. They protect against
// mistakes, not against a dishonest leader.
package limits
