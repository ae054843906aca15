// Package proposal prepares records for governors and administrators to sign. It creates request files, drafts
// records from requests and the log's state, and coordinates a bootstrap between remote founders. Drafts can be
// checked against the log's rules before anyone signs them.
package proposal
