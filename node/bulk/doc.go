// Package bulk imports files of odometer readings and work orders, and reads lists of vehicles.
//
// An import validates the whole file before it submits a record. It can be interrupted and run again without
// recording a row twice. It assumes that it may write its journal and openings next to the imported file.
package bulk
