// Package governance helps signers review proposals. It replays the governance and member histories fetched from a
// node, describes the changes in a proposed record, and predicts whether the log would reject it.
package governance
