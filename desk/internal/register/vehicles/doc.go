// Package vehicles lists and searches vehicles. For each vehicle it serves an overview (the card), the documents,
// the proof file and links for buyers.
//
// Every method checks the user's permission and scope. Lists come from the read model and work while the log is
// unavailable. Everything else is fetched from a node, so that the read is logged and the vehicle's owner can see
// it.
//
// A customer's access is limited to one period of ownership. It ends with the first change of owner that is logged
// after the vehicle was assigned to the account. The customer cannot see earlier owners' documents, or who read the
// history in their time. These checks assume that the clocks of the desk and the nodes roughly agree.
package vehicles
