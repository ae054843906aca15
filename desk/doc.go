// Package desk runs a member's desk and its portal: the web applications in which staff, owners and fleets work with
// vehicle histories.
//
// Open a desk, serve its Handler and PortalHandler, and call Run. When a page reports work as saved, the work is on
// disk. The desk signs it with the record key of the account that entered it, and it reaches the log exactly once or
// is listed as refused. The desk starts and accepts work while the log is down.
//
// All state is in one encrypted database. Anyone who has both that file and the member's desk key can read it and
// sign as any account. Only one process may use a data directory at a time.
package desk
