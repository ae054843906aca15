// Package nhtsa reads the flat file of recalls that the US National Highway Traffic Safety Administration publishes.
//
// It accepts the format with 27 fields (from March 2020) and the format with 29 fields (from May 2025). The file may
// be in UTF-8 or Windows-1252, and may be compressed with zip or gzip. It is read as a stream, with limits on the
// size of the file, of each row and of the result. If any row is malformed, the whole file is rejected, so that no
// recall is silently missed.
//
// The file has no VINs. A vehicle whose make, model and year match a recall is not necessarily affected by it.
package nhtsa
