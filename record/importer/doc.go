// Package importer converts tables of odometer readings and work orders into drafts of odometer.reading/1 and
// service.visit/1 records.
//
// A Reader makes two passes. The first surveys the whole file to determine what its dates and numbers mean, and to
// find evidence that contradicts the mapping. The second returns the drafts, with the rows of each work order
// combined.
//
// Every row becomes a valid draft, or is rejected or skipped with its line and a reason. A rejected row affects
// only its own work order. An ambiguous value is never guessed: the error names both meanings and the option that
// chooses between them. The same row gets the same record ID in every run and every version.
//
// The package does not know what is on the log, and neither signs nor submits. It assumes that the file does not
// change between the passes.
package importer
