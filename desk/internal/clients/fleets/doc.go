// Package fleets reports on a corporate client's vehicles, and applies the client's automatic approval limit.
//
// A report covers only the vehicles of the user's own company, and only the period in which the company has owned
// them. Every line item is counted exactly once in each table. Costs include only work that the customer paid for.
// Unknown prices are never estimated: the report states how many there are. Different currencies are never added
// together. A user who may not see invoices receives no amounts.
//
// Reports are computed from package vehiclefacts in time proportional to the fleet's size. They are as current as
// the read model, and are not verified against the log's signatures.
package fleets
