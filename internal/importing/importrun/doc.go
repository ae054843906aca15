// Package importrun imports a file from the command line: it builds the plan, reports it and submits it.
//
// Nothing is submitted until the whole file is planned and the warnings are printed. For each batch, the import
// syncs the openings to disk, then syncs the journal, and only then submits the records. An import can therefore be
// killed at any point and run again without losing a cost or recording a row twice.
//
// The package assumes that it may write FILE.journal, FILE.openings and FILE.corrections next to the file.
package importrun
