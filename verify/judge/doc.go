// Package judge tests whether an odometer that never runs backwards could have produced a vehicle's readings. It
// finds the readings that contradict each other and, where possible, names the suspect one.
// docs/reference/judgement.md is the specification; package buyer builds the verdict on the result.
//
// A part is a set of readings that can be converted to one mileage scale. Each reading has a weight, which reflects
// its credibility, and a slack, which is its margin of error. A heaviest series is a consistent subset of a part
// with the greatest total weight. A reading is kept if it is in every heaviest series.
//
// The result depends only on the records, the rule parameters and the given time, not on the order of submission. If
// honest use can explain a history, none of its readings is named as suspect. The package uses no clock,
// floating-point arithmetic or map order, so anyone can recompute the result. The result is an inference, not
// evidence.
package judge
