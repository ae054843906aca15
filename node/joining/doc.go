// Package joining monitors the addition or removal of a node. It verifies membership against the local trust policy,
// and reports a node as joined only when its tree matches a cosigned checkpoint.
package joining
