// Package backoff decides how long to wait before contacting a failing outside service again.
//
// Pauses double with each failure, and have random jitter so that many clients do not return together. A pause is
// never shorter than the service has requested with Retry-After, up to a limit of one day. The package reads no clock
// and stores nothing: callers count the failures.
package backoff
