// Package backtest measures the forecasts against known outcomes, using the same code as the desk.
//
// Repairs and distances are forecast on every 1 January and 1 July from earlier data alone. That includes the choice
// of vehicles for repair forecasts, so a vehicle that is retired soon afterwards counts against the model. Price files
// have no dates and are split at random. Withheld forecasts are counted, but not scored. Results are deterministic.
package backtest
