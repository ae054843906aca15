// Package vehiclefacts condenses each history that the read model follows into the facts that fleet pages and
// forecasts need, so that those pages contact no node.
//
// Facts commit with the feed's cursor, and are deleted when the member loses the right to read the vehicle. Decoded
// facts are cached, but every read checks their version in the caller's transaction. Prices are retained only for a
// company's vehicles, and only for work that the current owner paid for.
//
// New service plans and prices that are uploaded late do not appear in the feed, so histories are also read again on
// a schedule. The package does not authorise users: services do that.
package vehiclefacts
