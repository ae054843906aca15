// Package damage lets clients report damage to their dealer, and follow the resulting warranty claim.
//
// On the log, the dealer is a party to the claim and the client is not. The client sees the claim's state and the
// reason for a refusal, but not its amounts or correspondence. To appeal, the client asks the dealer while the
// appeal window is open.
//
// A report, its photos and its messages stay on the desk until staff send them with a claim. They are visible to the
// reporting client and to staff who may open cases. They are deleted when the vehicle is sold or the client is
// erased. Repeating a request has no further effect.
package damage
