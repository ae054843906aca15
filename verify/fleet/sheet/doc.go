// Package sheet formats a fleet report as tables for a terminal, for CSV files and for an Excel workbook.
package sheet
