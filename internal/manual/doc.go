// Package manual contains the tests of the documentation's links. It has no code of its own.
//
// The tests check relative links and heading anchors, both in the repository and in the copy that packages install.
// They do not fetch external URLs.
package manual
