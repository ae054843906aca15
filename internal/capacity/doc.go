// Package capacity enforces the limits on the size of a consortium that follow from the released file formats.
//
// The checks run before keys are generated, proposals are signed or records are submitted, and each error advises what
// to do instead. The state machine does not repeat them, so existing ledgers replay unchanged. They protect against
// mistakes, not against a dishonest leader.
package capacity
