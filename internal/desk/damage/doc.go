// Package damage lets clients report damage to their dealer, and follow the warranty claim that results from it.
//
// Only the dealer is a party to a claim on the log. A client sees the claim's state and the reason for a refusal, but
// neither its amounts nor its correspondence, and appeals by asking the dealer while the appeal window is open.
//
// A report, its photos and its messages stay on the desk until staff send them with a claim. They are visible to the
// reporting client and to staff who open cases, and are deleted when the vehicle is sold or the client is erased.
// Repeating a request has no further effect.
package damage
