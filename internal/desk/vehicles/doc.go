// Package vehicles lists and searches vehicles, and serves a vehicle's card, documents, proof file and buyer's links.
//
// Every method checks the user's permission and scope. Lists come from the read model and work while the log is
// unavailable. Everything else is fetched from a node, so that the vehicle's owner can see that it was read.
//
// A customer's access is confined to one period of ownership. It ends with the first change of owner that is logged
// after the vehicle was assigned to the account, and it excludes the documents and readers of earlier owners. This
// assumes that the clocks of the desk and the nodes roughly agree.
package vehicles
