// Package forecast estimates a vehicle's distance, its chance of needing repairs, and its market value.
//
// Every function that takes a date ignores data from after that date. When there is too little data, an estimate is
// withheld (ok is false). Each estimate reports how much data it is based on, so that pages can show this. Results
// are deterministic, and package backtest measures their accuracy.
//
// The models assume that a vehicle continues to be used as before, and that its repairs are recorded. Distances are
// in kilometres. Callers must leave out contested odometer readings.
package forecast
