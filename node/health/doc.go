// Package health combines the status reports of a cluster's nodes into an overview, and lists the problems that need
// an operator's attention. It trusts the reports, so use it for monitoring rather than verification.
package health
