// Package desktest runs real nodes and desks on loopback, and drives their pages as a user would, with or without a
// browser. Its helpers fail the test on any unexpected error, so call them from the test's own goroutine.
//
// A log and its desks share one clock, which tests can advance. Every page that a User loads is checked for missing
// translations and internal errors.
//
// Tests name messages by ID ([Msg]) and find elements by heading, label or role ([Page]), so they do not depend on
// wording or markup.
package desktest
