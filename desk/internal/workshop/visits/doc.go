// Package visits manages repair orders, from booking and check-in to collection.
//
// A visit starts as a draft. Its odometer reading is signed when the vehicle is checked in. The order then stays
// editable until a user reviews and closes it. Closing the order signs the work, together with related records such
// as fitted parts and software updates. Signed content never changes, and saving the same input twice signs nothing
// new. A visit's State specifies how much of it is signed. Its Stage is the progress of the repair, and is published
// on the log if the log's rules allow that.
//
// No edit silently overwrites another. An edit conflicts if it is based on an outdated revision or contradicts
// signed content. Such an edit is stored as a separate draft and reported with a ConflictError.
//
// When a visit is signed, its prices move to package attachments and its contact details move to package customers.
// Each is then stored in only one place, and can be erased there. Users without the permission to view prices can
// neither see nor change them.
package visits
