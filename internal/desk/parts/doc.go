// Package parts maintains the parts catalogue and each client's prices.
//
// An import is atomic without blocking other writers. It stages changed parts and a new search index under the next
// version number, in many short transactions, and then publishes that version with a single insert. Readers ignore
// unpublished rows, and the next import deletes any that a failure left behind. Earlier revisions remain as the price
// history.
//
// A search intersects posting lists as bitmaps, so it reads only the parts that it returns.
//
// Prices are hundredths of the catalogue's currency, without VAT. Service methods check permissions; functions that
// take a transaction do not. The package assumes that a database has one Service.
package parts
