// Package histories implements the commands that read vehicle histories: `history`, `prove`, `verify`, `report`,
// `fleet` and `backtest`.
//
// `verify` needs no network and trusts only the given policy. `prove` verifies a file before it saves it. `history` and
// `fleet` trust the node that responds.
package histories
