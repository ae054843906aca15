// Package nodes implements the commands that operate one node: `node`, `doctor`, `audit` and `bench`.
//
// They assume access to the node's keys or data directory. Commands for all the nodes of a log are in package clusters.
package nodes
