// Package attest obtains cosignatures from outside witnesses and RFC 3161 timestamps, and adds them to proof files.
//
// It reads only published checkpoints, and nothing that acknowledges a record waits for it. The trust policy lists the
// outside parties. They and the node's peers may be dead, slow or dishonest: every response is limited in size and
// time, and is verified before it is used.
//
// A cosignature is useful only if its checkpoint includes the file's seal, and a witness will always sign a later
// checkpoint. Each node therefore asks for itself and stores nothing. A timestamp cannot be obtained again for the
// past. The leader requests timestamps, and every node copies them from its peers and retains them in heads.db.
package attest
