// Package jobs is a durable queue for work that follows a database change, such as submitting a record.
//
// A job is enqueued in the same transaction as the change, so either both are stored or neither is. A job runs at
// least once. It may run again after a crash, so handlers must be idempotent. A job consists of a kind and the ID of
// the row to work on, and never contains personal data.
//
// Each kind of job has its own worker, so a slow upload does not delay submissions. If a handler returns an error,
// the job is retried with a growing delay. After too many attempts, the job is marked as failed and waits until
// Retry is called. A handler reports an outage by wrapping its error with Unavailable. An outage pauses the worker
// and never causes a job to fail.
//
// The package assumes that a single process runs the queue (see store.Lock).
package jobs
