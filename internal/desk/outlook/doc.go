// Package outlook applies package forecast to the desk's vehicles. It serves each vehicle's estimates, imports the
// host's price files, and lists the customers whom staff should contact.
//
// An estimate is returned with its basis, or not at all. A mileage that is known to be wrong withholds distance and
// value, and a write-off or theft withholds value. Other customers' vehicles contribute only to repair rates that
// cover at least 20 vehicles. Nothing is written to the log.
//
// The host is responsible for the quality and the licence of its price files. Only the fitted models are retained.
package outlook
