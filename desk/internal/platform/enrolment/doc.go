// Package enrolment defines the file that carries a desk's pending key and role changes to the member's
// administrator.
//
// The desk writes the file, and `milepost desk register` applies it on the machine that has the admin key. The file
// contains no secrets or personal names. The desk is not trusted to administer the member, so the file can change
// only desk accounts' record keys and the roles that they need to decide cases. It cannot affect an administrator,
// an admin key or a TLS key. Changes that are already on the log are skipped, so an interrupted run can be repeated.
package enrolment
