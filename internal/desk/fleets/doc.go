// Package fleets reports on a corporate client's vehicles, and applies the client's automatic approval limit.
//
// A report covers only the vehicles of the user's own company, and only the current ownership. Every line of work
// counts once in each breakdown. Costs are those that the customer paid; unknown prices are counted, never estimated,
// and currencies are never added together. A user who may not see invoices receives no amounts.
//
// Reports are computed from package vehiclefacts in time proportional to the fleet's size. They are as current as the
// read model, and are not verified against the log's signatures.
package fleets
