// Package customers stores the garage's customers and the number plates of their vehicles.
//
// This data never reaches the log. Each customer is stored in one row and referenced elsewhere only by ID, so that
// erasure is complete. An erasure removes the contact details, the plates of the customer's vehicles and their
// search terms. It then purges earlier versions from the database files. Backups made before the erasure still
// contain the data.
//
// A vehicle has at most one customer. That link ends when the log reports a later change of owner. Every edit
// specifies the revision that it is based on, and fails with store.ErrConflict instead of overwriting a concurrent
// edit.
package customers
