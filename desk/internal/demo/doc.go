// Package demo runs a log with a desk for each kind of member, and fills the desks with invented work. It serves a
// page on which a visitor chooses a role. To extend the demo, add entries to the variables roles and scenes.
//
// Choosing a role signs the visitor in without credentials. The demo therefore listens only on loopback, creates its
// own log, and never opens an existing desk. Nothing outside this package can enable that page.
package demo
