// Package downtime derives a vehicle's stays in workshops from its records, including a stay that is in progress.
//
// A stay is derived from a completed visit or from the progress records of a repair order. An odometer reading taken
// on arrival also starts a stay, if no work has been recorded since. Overlapping stays count once. If a workshop
// forgets to close an order, the stay ends once a reading shows that the vehicle has been driven away. This package
// does not verify the records.
package downtime
