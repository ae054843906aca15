// Package record defines signed records: the common envelope, the record types, vehicle and subject names, signing
// and parsing.
//
// A record accepted by Open is canonical (see docs/reference/format.md), within every size limit, and valid for its
// type. Each type is defined in one place, and validation errors name the field.
//
// The package does not check whether an author may sign a record; package verify does. It uses no files, clock or
// network.
package record
