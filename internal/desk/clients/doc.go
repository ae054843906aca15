// Package clients admits owners and companies to the portal, and records which vehicles they may see.
//
// A client is a customer whose documents staff have seen. Only an explicit assignment by staff gives access to a
// vehicle; entering a name at check-in does not. A vehicle has at most one client. An application grants nothing until
// staff approve it, and is deleted with its documents when it is decided or expires.
//
// The package assumes that staff check the documents honestly, and that sales are entered on the log.
package clients
