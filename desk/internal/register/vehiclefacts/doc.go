// Package vehiclefacts summarises each history that the read model follows. Fleet pages and forecasts use these
// summaries, called facts, so that they do not have to contact a node.
//
// Facts are stored in the transaction that advances the change feed's cursor. They are deleted when the member loses
// the right to read the vehicle. Decoded facts are cached, but every read first checks in the caller's transaction
// that the cached version is current. Prices are retained only for a company's vehicles, and only for work that the
// current owner paid for.
//
// The change feed does not report new service plans or late uploads of prices, so histories are also read again on a
// schedule, and after an upgrade that changes the rules. The package checks no permissions, so the services that call
// it must do so.
package vehiclefacts
