// Package doctor diagnoses a node's environment: its cluster file, genesis file, policy, keys, disk, port, clock and
// peers. It does not modify the node's files.
package doctor
