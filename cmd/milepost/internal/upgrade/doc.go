// Package upgrade determines the governance decisions that remain after a new version is installed, and drafts them.
//
// A draft only adds record types with their default rights, or raises the feature level. It preserves every other
// rule, including types that the governors have disabled. The plan trusts the nodes' status reports; the nodes check
// their peers again when the signed record is submitted.
package upgrade
