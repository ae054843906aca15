// Package vehiclelist reads lists of vehicles: lines of LABEL=VIN or of VINs alone, or any table with a VIN column.
//
// A line that may describe a vehicle is never dropped: if its VIN is invalid, it is returned with its line number
// so that the caller can report it. The package assumes that the caller validates VINs and detects duplicates.
package vehiclelist
