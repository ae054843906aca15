// Package factimport accepts the facts and consent decisions that business functions supply as files or API requests.
//
// An import is one transaction: an invalid row is reported with its position and field, and nothing is stored. Rows
// are converted to one canonical form, so the file's format and locale do not affect the result. Each row has an ID
// within its source. Supplying it again changes nothing, or replaces the fact if its content differs. The rows of an
// erased customer are skipped.
//
// The desk retains each fact's source, ID and import, but not the file, which would outlive an erasure.
package factimport
