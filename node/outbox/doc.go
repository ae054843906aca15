// Package outbox queues a member's signed records until the log acknowledges them. It also signs records for workshop
// systems that cannot sign. Those systems supply the records through a loopback endpoint or a watched folder.
//
// A queue is a directory in which the location of a record shows its state:
//
//	outbox.json                    the log and member that own the queue
//	pending/<time>-<hash>.record   signed but not acknowledged
//	sent/<hash>.record, .json      acknowledged, with its log index
//	refused/<hash>.record, .json   refused, with the reason
//	requests/<token>.json          the record signed for a workshop system's request
//
// A record is durable when Add returns. It is removed from the pending directory only after the log's response and a
// copy of the record are durable, so a crash never loses it. A crash may cause a resubmission, which is harmless
// because the bytes are identical. Each idempotency token yields at most one record. A pending record may still be
// refused.
//
// The package assumes only that the disk retains synced data. A queue never moves a file between directories,
// because that is not atomic on the file systems of USB drives.
package outbox
