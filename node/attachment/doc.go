// Package attachment computes the digests that tie files to records, matches files to records, and stores the
// openings of salted digests.
//
// It never modifies an attached file or drops a stored opening. It assumes that only one process writes to an
// openings file at a time.
package attachment
