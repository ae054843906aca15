// Package readmodel maintains the desk's local view of the log: the vehicles that the member may read and the open
// cases in which it takes part. It also fetches single histories for pages that need every record.
//
// The model follows a node's change feed. Each page of changes commits together with its cursor, so a crash neither
// loses nor repeats a change. Data derived from the log is disposable: it is rebuilt after the log is recovered or the
// member's standing changes, and a vehicle's share of it is dropped when the right to read that vehicle ends.
//
// Owners can see who has read their vehicle. In the background the model therefore reads a history only if the vehicle
// has a current customer or an open case. It indexes other vehicles from the member's own records, which logs no read.
//
// The model trusts the responses of nodes, and it does not authorise users: services do that.
package readmodel
