// Package typo enumerates the odometer values that are one entry error away from an entered value.
//
// The result depends on the digits and the unit only, and every candidate is a value that a record may hold. Callers
// decide whether a candidate is plausible for the vehicle.
package typo
