// Package visits checks vehicles in and records the work done on them.
//
// A visit starts as a draft. Saving it signs the odometer reading, and the visit stays open until the work is signed
// too or a user closes it. Signed parts never change. Saving the same input twice signs nothing new.
//
// No edit silently overwrites another. An edit that is based on an outdated revision, or that contradicts a signed
// part, is stored as a separate draft and reported with a ConflictError.
//
// On signing, prices move to package attachments and contact details to package customers, so that each is stored once
// and can be erased. Users without the permission to view prices neither see nor change them.
package visits
