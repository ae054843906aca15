// Package visits manages repair orders, from booking and check-in to collection.
//
// A visit starts as a draft. Checking the vehicle in signs the odometer reading. The order then stays editable until a
// user closes a reviewed revision, which signs the work and everything that follows from it. Signed parts never
// change, and saving the same input twice signs nothing new. State tracks what is signed; Stage tracks the repair, and
// is published if the log's rules allow it.
//
// No edit silently overwrites another. An edit that is based on an outdated revision, or that contradicts a signed
// part, is stored as a separate draft and reported with a ConflictError.
//
// On signing, prices move to package attachments and contact details to package customers, so that each is stored once
// and can be erased. Users without the permission to view prices neither see nor change them.
package visits
