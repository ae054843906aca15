// Package fleet aggregates the histories of many vehicles: mileage verdicts, costs, downtime, failures and due
// services.
//
// Every figure is an inference from the supplied records, which the package does not verify. Records contain only
// commitments to costs. A cost counts as unknown unless the caller supplies its opening, which reveals the amount.
// Amounts are in hundredths of a currency unit, and different currencies are never added together.
package fleet
