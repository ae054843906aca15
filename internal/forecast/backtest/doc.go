// Package backtest measures the forecasts against known outcomes, using the same code as the desk.
//
// Repairs and distances are forecast for every 1 January and 1 July, using only data from before that date. The
// vehicles for repair forecasts are also selected using only that data. A vehicle that is retired soon afterwards is
// therefore still included, although it lowers the model's score. Price files have no dates, so their rows are split
// at random into training and test sets. Cases in which the model makes no forecast are counted, but not scored.
// Results are deterministic.
package backtest
