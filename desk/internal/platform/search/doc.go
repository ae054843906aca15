// Package search indexes vehicles and customers for the desk's search box.
//
// Text is reduced to lower-case letters and digits without accents, so "AB-123 cd" matches "ab123CD". The index has one
// term for each position at which a match may begin: every suffix of a VIN, plate or phone number, and every word of a
// name or order number. A search is therefore one range scan of a B-tree, and the cost of a page of results depends on
// the size of the page rather than the size of the database. Exact matches sort first.
//
// Terms are ordinary rows that are deleted with their item, so an erasure leaves nothing in the index. Cursors contain
// only an item's ID. The package does not authorise: callers check the user's permission first.
package search
