// Package judge tests whether an odometer that never runs backwards could have produced a vehicle's readings. It
// finds the readings that contradict each other and, where possible, names the suspect one. docs/judgement.md is the
// specification; package buyer builds the verdict on the result.
//
// The result depends only on the records, the rule parameters and the given time, not on the order of submission. No
// reading is named in a history that honest use explains. The package uses no clock, floating-point arithmetic or
// map order, so anyone can recompute the result. It is an inference, not evidence.
package judge
