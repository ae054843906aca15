// Package clockcheck prevents a leader with a wrong clock from proposing batches.
//
// Log time never decreases, so one batch dated far in the future would affect every later record. A leader may
// propose only while its clock is within two minutes of the median of the nodes that respond. This assumes that most
// of those nodes have a correct clock.
package clockcheck
