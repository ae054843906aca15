// Package cosign turns a node's tree heads into checkpoints that a quorum has signed.
//
// Witness cosigns a checkpoint only if the local tree has the same root, and stores the checkpoint before it releases
// the signature. It also saves its latest checkpoint with the keys, and after a loss of data signs only trees that contain
// that checkpoint. Rounds runs on the leader and collects the cosignatures.
// Exchange publishes checkpoints that satisfy
// the trust policy and compares checkpoints with those of peers. If two nodes have signed a conflicting root, it saves
// the evidence and stops this node.
//
// Peers and the leader may be dishonest. Two conflicting checkpoints cannot both reach a quorum as long as the number
// of dishonest cosigners is within the policy's tolerance.
package cosign
