// Package webhooks sends the desk's events to other systems as CloudEvents, signed according to Standard Webhooks.
//
// A message is stored in the transaction that causes it, and deleted only after the destination has responded with a
// 2xx status. Delivery is therefore at least once, and every attempt has the same ID. Each destination has its own
// sender, so a slow destination delays no other. For this reason, and because retries last for days, the package does
// not use the desk's job queue. A destination receives one request at a time, but a retry can change the order.
//
// Stored messages contain no personal data. A [Source] supplies such data immediately before each attempt.
//
// The desk connects only to destinations on the operator's [AllowList], follows no redirects and uses no proxy.
package webhooks
