// Package clientaccounts admits owners and companies to the portal, and records which vehicles they may see.
//
// A client is a customer who was admitted after staff checked the required documents. A client can access a vehicle
// only if staff assign it explicitly; entering a name at check-in grants no access. A vehicle has at most one
// client. An application grants nothing until staff approve it, and is deleted with its documents when it is decided
// or expires.
//
// The package assumes that staff check the documents honestly, and that sales are entered on the log.
package clientaccounts
