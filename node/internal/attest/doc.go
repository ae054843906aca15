// Package attest obtains cosignatures from outside witnesses and RFC 3161 timestamps, and adds them to proof files.
//
// It reads only published checkpoints, and nothing that acknowledges a record waits for it. The trust policy lists the
// outside parties. They and the node's peers may be dead, slow or dishonest: every response is limited in size and
// time, and is verified before it is used.
//
// Only the leader contacts outside parties. It sends a witness at most one request in each declared interval, signed
// with the log's submission key. If the leader lacks that key, a peer that holds it signs, but only a checkpoint of its
// own published tree. A new leader first learns from its peers when each witness may next be asked.
//
// A witness will always sign a later checkpoint, so followers copy the latest cosignatures and nobody stores them. A
// timestamp cannot be obtained again for the past, so every node copies them all and retains them in heads.db.
package attest
