// Package nodetest runs in-process clusters for the tests of node and its subpackages.
//
// A Harness uses real TLS on loopback and a temporary directory, and stops its nodes when the test ends. Helpers fail
// the test on unexpected errors, retry during outages, and wait for conditions instead of sleeping. They use only
// exported interfaces; tests that make a node misbehave stay in package node. Set MILEPOST_TEST_LOG to print the
// nodes' diagnostic logs after a failure.
package nodetest
