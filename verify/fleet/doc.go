// Package fleet aggregates the histories of many vehicles: mileage verdicts, costs, downtime, failures and due
// services. It also derives each vehicle's stays in workshops and the members that held it, and scores the quality of
// each member's readings.
//
// Every figure is inferred from the supplied records. The package does not verify those records. A record contains a
// cryptographic commitment to each cost instead of the amount, so a cost is unknown unless the caller supplies the
// commitment's opening. Amounts are in hundredths of a currency unit, and different currencies are never added
// together.
package fleet
