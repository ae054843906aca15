// Package forecast estimates a vehicle's distance, its chance of needing repairs, and its market value.
//
// Every function that takes a date ignores data from after that date. When the data is too thin, an estimate is
// withheld (ok is false). Each estimate carries the size of its basis, so that pages can show it. Results are
// deterministic, and package backtest measures their accuracy.
//
// The models assume that a vehicle continues to be used as before, and that its repairs are recorded. Distances are in
// kilometres. Callers must leave out contested odometer readings.
package forecast
