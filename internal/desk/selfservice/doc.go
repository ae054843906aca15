// Package selfservice carries out what portal users request for their vehicles: bookings, decisions on estimates,
// outside receipts and corrections.
//
// Every request first reads the vehicle's current history, so it fails as soon as a sale is on the log, and also while
// the log is unavailable. If the host may not read the history, a sale goes unnoticed, so users see only the repair
// orders that they booked or that are in their name. Users never see repair orders or cases from before their
// ownership. Records are signed with the portal's key, and name no user.
package selfservice
