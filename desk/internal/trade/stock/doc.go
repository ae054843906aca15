// Package stock tracks the parts in each warehouse with an append-only list of stock movements.
//
// A stock level always equals the sum of its movements, because Move writes both in one transaction. The database
// rejects any attempt to change or delete a movement, or to reserve more parts than are in stock.
//
// All functions run in the caller's transaction, and the caller checks permissions.
package stock
