// Package parts maintains the parts catalogue, each client's prices, and the stock of each warehouse.
//
// An import is atomic, but does not block other writers. It first writes the changed parts and a new search index
// under the next version number, in many short transactions. It then publishes that version with a single insert.
// Readers ignore unpublished rows. If an import fails, the next import deletes its rows. Earlier revisions of each
// part are retained as its price history.
//
// A search converts the posting lists of the index to bitmaps and intersects them, so it loads only the parts that
// it returns.
//
// Prices are in hundredths of the catalogue's currency, without VAT. Service methods check permissions; functions
// that take a transaction do not. The package assumes that only one Service uses a database.
//
// A stock level always equals the sum of its movements, because Move writes both in one transaction. The database
// rejects any attempt to change or delete a movement, or to reserve more parts than are in stock.
package parts
