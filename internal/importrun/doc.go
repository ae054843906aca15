// Package importrun imports a file from the command line: it builds the plan, reports it and submits it.
//
// Nothing is submitted until the whole file is planned and the warnings are printed. Openings are synced to disk
// before the journal, and the journal before a batch is submitted, so an import can be killed at any point and run
// again without losing a cost or recording a row twice.
//
// The package assumes that it may write FILE.journal, FILE.openings and FILE.corrections next to the file.
package importrun
