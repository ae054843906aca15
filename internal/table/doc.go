// Package table reads tables as people export them: delimited text in common encodings, XLSX workbooks, and
// either of these compressed with gzip.
//
// Open identifies a file by its content. File.Find locates the header, and Table.Rows reads the rows below it, as
// often as needed. All cells are text; dates in a workbook become ISO 8601. Layout.Read does all of this for an upload
// with fixed column names, and locates errors by row and column.
//
// A malformed row is returned with its error and never swallows other rows. File size, compression ratio, row
// count and row size are limited. A seekable text file is streamed; a pipe and a worksheet are held in memory.
// Errors have the codes import_encoding, import_header and import_too_long.
//
// The package assumes that the file does not change while it is read. The meaning of cells is up to the caller.
package table
