// Package customers stores the garage's customers and the number plates of their vehicles.
//
// This data never reaches the log. Each customer is one row, to which everything else refers by ID, so an erasure is
// complete: it removes the contact details, the plates of the customer's vehicles and their search terms, and then
// purges earlier versions from the database files. Backups made before the erasure still contain the data.
//
// A vehicle has at most one customer. The link lapses when the log reports a later change of owner. Every edit names
// the revision that it is based on, and fails with store.ErrConflict instead of overwriting a concurrent one.
package customers
