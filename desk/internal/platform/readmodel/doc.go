// Package readmodel maintains the desk's local view of the log: the vehicles that the member may read and the open
// cases in which it takes part. It also fetches single histories for pages that need every record.
//
// The model follows a node's change feed. Each page of changes is committed together with the feed's cursor, so a
// crash neither loses nor repeats a change. Data derived from the log is disposable: it is rebuilt after a log
// recovery, or when the member's overall read rights change. A vehicle's data is dropped when the member loses the
// right to read it.
//
// A vehicle's owner can see each read of its history. The model therefore reads a history in the background only if
// the vehicle has a current customer or an open case. Other vehicles are indexed from the member's own records, and
// fetching those records is not logged as a read. Model.ReadEach reads any histories in bulk, for work that a user has
// requested.
//
// The model trusts the responses of nodes. It checks no user permissions, so the services that call it must do so.
package readmodel
