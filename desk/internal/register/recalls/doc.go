// Package recalls reports the progress of recall campaigns, and stores the NHTSA notices that a manufacturer has
// imported. Package recording signs the records.
//
// The details of a campaign are fetched from a node, without verifying proofs. The list of the member's own
// campaigns uses stored summaries. A job refreshes a summary whenever its campaign appears in the change feed.
// Importing a notice never changes the log.
package recalls
