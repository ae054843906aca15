// Package outside edits the outside witnesses and timestamp authorities of a trust policy.
//
// Its edits never change the quorum, so an outside party cannot delay or prevent an acknowledgement. It does no I/O.
package outside
