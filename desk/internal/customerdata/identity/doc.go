// Package identity decides which customer the data from a business function describes, and merges duplicate records.
//
// A match is certain only if a source system's customer ID is known, or if the name and either the email address or the
// phone number identify exactly one customer. Otherwise the data gets a new record, and any similar records are queued
// for review. Vehicles and postal addresses are never compared, and contact details never match without the name.
// Matching never changes a stored customer's contact details.
//
// Only staff merge records, and every merge can be undone. A merge moves no portal access and widens no consent.
package identity
