// Package visits manages repair orders, from booking and check-in to collection and amendment.
//
// An order is a business document, and the log's records are derived from it. It starts as a draft. Its odometer
// reading is signed when the vehicle is checked in. The order then stays editable until a user reviews and closes it,
// which signs the work that was not declined, with related records such as fitted parts. Saving the same input twice
// signs nothing new. A closed order changes only by an amendment, which also corrects its records. A visit's State
// specifies how much of it is signed. Its Stage is the progress of the repair, and is published on the log if the log's
// rules allow that.
//
// No edit silently overwrites another. Edits merge value by value, and two changes of one value become a Conflict on the
// order. An edit that arrives after closing waits with the order. An edit that names another vehicle becomes a draft.
//
// An order's customer changes only when staff say so. That customer's decisions about its jobs are appended to the
// trail and never changed. Package work holds the jobs and decides what they cost and whether they may be billed.
//
// Contact details move to package customers when the order is saved. The log's erasure of a job's cost also erases its
// prices here. Users without the permission to view prices can neither see nor change them.
package visits
