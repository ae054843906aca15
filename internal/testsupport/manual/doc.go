// Package manual contains the tests of the documentation. It has no code of its own.
//
// The tests check relative links and heading anchors, both in the repository and in the copy that packages install.
// They do not fetch external URLs. They also check that the index lists every page, that guides contain no test
// commands or benchmarks, and that releases are named by version rather than by commit.
package manual
