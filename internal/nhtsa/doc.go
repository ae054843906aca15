// Package nhtsa reads the flat file of recalls that the US National Highway Traffic Safety Administration publishes.
//
// It accepts rows of 27 fields (from March 2020) and 29 fields (from May 2025), in UTF-8 or Windows-1252, as plain text
// or compressed with zip or gzip. It streams the file and limits its size, each row and the result. One malformed
// row rejects the file, so that no recall is silently missed.
//
// The file has no VINs. A make, model and year identify only candidates for a recall.
package nhtsa
