// Package recalls reports the progress of recall campaigns, and stores the NHTSA notices that a manufacturer has
// imported. Package recording signs the records.
//
// The details of a campaign are fetched from a node, without verifying proofs. The list of the member's own
// campaigns uses stored summaries. A job refreshes a summary whenever its campaign appears in the change feed.
// Importing a notice never changes the log.
//
// A campaign's history contains no corrections, because they belong to the vehicles' histories. The desk therefore
// stores the corrected state of each recall in a history that it reads, and applies it to the campaign.
//
// The notices come from the flat file of the US National Highway Traffic Safety Administration, with 27 fields (from
// March 2020) or 29 (from May 2025). It may be in UTF-8 or Windows-1252, and compressed with zip or gzip. It is read
// as a stream, with limits on the size of the file, of each row and of the result. If any row is malformed, the whole
// file is rejected, so that no recall is silently missed. The file has no VINs, so a vehicle whose make, model and
// year match a notice is not necessarily affected.
package recalls
