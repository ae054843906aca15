// Package mileage holds the numerical rules behind the buyer's verdict. Package judge finds readings that contradict
// each other. This package decides whether a decrease is likely to be innocent, and whether a consistent history has
// enough evidence to be trusted. Package buyer turns the results into a verdict and an explanation.
//
// A View is one evaluation of the history. An Analysis combines several views, each without some late records, so
// that backdating a record cannot improve the result.
//
// Results depend only on the arguments: there is no clock, floating-point arithmetic or dependence on map order.
// Distances are in millimetres, dates in days since 1970, and a pace is in millimetres per day. The caller must have
// verified the records. docs/reference/judgement.md explains the rules and their thresholds.
package mileage
