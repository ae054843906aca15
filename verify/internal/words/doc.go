// Package words describes the findings of a verified file that both the terminal and the evidence report show: warranty
// cover, service plans, leases, recalls and cases. Each is described here once, in every language of package locale.
//
// The results are plain text and may contain text from records. Dates keep the form 2026-05-03.
package words
