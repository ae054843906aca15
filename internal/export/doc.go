// Package export writes tables as CSV, XLSX and PDF files.
//
// Text never becomes a spreadsheet formula. In a workbook, numbers and dates are stored as such, so they can be
// sorted and summed. No row is dropped: long tables continue on further sheets or pages. PDF files embed a font for
// the Latin, Greek and Cyrillic scripts; other characters appear as placeholders.
//
// Files are built in memory. The caller translates names and headings.
package export
