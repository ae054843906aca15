// Package registry reports which nodes, TLS keys and trust policies the governance history currently defines.
//
// Results come from the local state machine, or from the genesis record until that has been applied. A node that was
// offline can also adopt a newer node list from a governance proof, but only if the quorum of the proof's newest
// policy signed it. A proof under a later policy always replaces one under an earlier policy. The caller is assumed to
// call LoadPolicies at startup and after each governance change.
package registry
