// Package stock records the parts in each warehouse as append-only movements.
//
// A level always equals the sum of its movements, because Move writes both in one transaction. The database refuses to
// change or delete a movement, and to reserve more than is on hand.
//
// All functions run in the caller's transaction, and the caller checks permissions.
package stock
