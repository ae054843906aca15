// Package enrolment carries a desk's pending key and role changes to the member's administrator in one file.
//
// The desk writes the file, and `milepost desk register` applies it wherever the admin key is stored. The file has no
// secrets and no names. The desk is not trusted with the member's administration: a file can affect only the record
// keys and deciding roles of desk accounts, never an administrator, an admin key or a TLS key. Changes that are
// already on the log are skipped, so an interrupted run can be repeated.
package enrolment
