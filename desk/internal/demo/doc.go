// Package demo runs a log with a desk for each kind of member, and fills the desks with invented work. It serves a
// page on which a visitor chooses a role. To extend the demo, add entries to the variables roles and scenes.
//
// The nodes and desks share a clock that runs through several years while the demo starts. The scenes use the desks'
// services, so the data obeys the business rules, and the log receives each record on time. Dates are relative to the
// present, and all choices come from a generator with a fixed seed.
//
// Choosing a role signs the visitor in without credentials. The demo therefore listens only on loopback, creates its
// own log, and never opens an existing desk. Nothing outside this package can enable that page.
package demo
