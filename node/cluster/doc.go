// Package cluster manages the files needed to bootstrap and join a cluster: cluster.toml, key files, the genesis
// file (founding.json) and request files. It validates these files on reading, and never overwrites an existing key
// or genesis file when creating one.
package cluster
