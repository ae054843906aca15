// Package dataset reads the price lists, odometer readings and work orders from which forecasts are made.
//
// It accepts the same formats as package table, finds columns by name and ignores other columns. If any row is
// invalid, the whole file is rejected with an import_row error that gives the line number. A file may have at most
// 1,000,000 rows.
package dataset
