// Package recalls reports the progress of recall campaigns, and stores the NHTSA notices that a manufacturer has
// imported. Package recording signs the records.
//
// A campaign's page comes from a node, which is trusted. The list of the member's own campaigns is a summary that a job
// refreshes after each change in the feed. Importing a notice never changes the log.
package recalls
