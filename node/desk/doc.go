// Package desk runs a member's desk inside another program. The desk is the web application in which staff check
// vehicles in, read their histories and handle cases; docs/guides/staff/desk.md describes it.
//
// Open a desk with New, serve its Handler and call Run. When a page reports work as saved, the work is on disk. The
// desk signs the work with the record key of the account that entered it, and submits it to the log once. Anyone who
// has both the data directory and the member's desk key can read the data and sign as any account.
package desk
