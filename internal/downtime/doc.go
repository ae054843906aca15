// Package downtime derives a vehicle's stays in workshops from its records, including a stay that is in progress.
//
// A stay comes from a completed visit, from the progress records of a repair order, or from an arrival reading that
// nothing has followed yet. Overlapping stays count once. An order that a workshop forgot to close stops counting once
// a reading shows that the vehicle has been driven away. The records are not verified here.
package downtime
