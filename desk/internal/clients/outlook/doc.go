// Package outlook applies package forecast to the desk's vehicles. It serves each vehicle's estimates, imports the
// host's price files, and lists the customers whom staff should contact.
//
// Every estimate comes with the data on which it is based. Distance and value are not estimated if the mileage is
// known to be wrong, and value is not estimated after a write-off or theft. Data from other customers' vehicles is
// used only for repair rates, and only if a rate covers at least 20 vehicles. Nothing is written to the log.
//
// The host is responsible for the quality and the licence of its price files. The desk stores only the price models
// fitted to these files.
package outlook
