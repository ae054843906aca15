// Package profiles assembles one timeline for each customer, from the customer's vehicles and visits on the log and the
// facts that business functions supply. It stores nothing, and contacts no node.
//
// An administrator sees everything. Other staff see vehicles and visits, but no facts. A business function sees only
// its own facts, and the permitted fields of those that were handed to it while their legal basis and retention period
// last. It cannot tell a customer of whom it knows nothing from one who does not exist.
//
// The cost of a profile depends on the amount of data about that customer, and not on the number of customers.
package profiles
