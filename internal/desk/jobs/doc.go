// Package jobs is a durable queue for work that follows a database change, such as submitting a record.
//
// A job is enqueued in the transaction that makes it necessary, so neither exists without the other. It runs at least
// once: a crash after the handler returns repeats it, and handlers must allow for that. A job consists of a kind and
// the ID of the row to work on, and never contains personal data.
//
// Each kind has one worker, so a slow upload does not delay submissions. A job whose handler returns an error is
// retried with a growing delay, and eventually marked as failed and retained until Retry is called. Outages, which
// handlers report with Unavailable, pause the worker and never cause a job to fail.
//
// The package assumes that a single process runs the queue (see store.Lock).
package jobs
