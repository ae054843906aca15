// Package parties is the HTTP client for outside witnesses (C2SP tlog-witness) and timestamp authorities (RFC 3161).
// Nodes, the monitor and the trial requests of `milepost outside` share it.
//
// A party may be dead, slow or dishonest. Every call makes one request, follows no redirect, and has limits on time and
// size. An error for an HTTP status carries its Retry-After for package backoff. Callers decide when to call again.
package parties
