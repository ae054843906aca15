// Package segments selects customers with saved filters, and measures the outcomes of campaigns.
//
// A segment belongs to one business function and has one purpose. Its conditions, counts, members and outcomes use only
// the function's own facts, and the permitted fields of facts that were handed to it for that purpose. A segment of
// [AllFunctions] also uses vehicles and visits from the log, and only administrators can open it.
//
// No result is cached, so a withdrawal, expiry or erasure affects the next request. A campaign stores its members' IDs,
// and checks again on every read that the function may still see the data that selected them.
//
// Customers are examined in ranges, each in its own transaction. Memory use is therefore constant, a request can be
// cancelled, and no long read delays the purge after an erasure. A result is not a snapshot of a single moment.
package segments
