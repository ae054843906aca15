// Package dataset reads the price lists, odometer readings and work orders from which forecasts are made.
//
// It accepts every format that package table does, finds columns by name and ignores other columns. One invalid row
// rejects the whole file, with its line number and the code import_row. A file has at most 1,000,000 rows.
package dataset
