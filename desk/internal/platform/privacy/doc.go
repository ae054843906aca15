// Package privacy keeps personal data off the log, and coordinates its erasure, export and merging on the desk.
//
// Check detects contact details in text that is about to be written to the log, where they could never be erased. It
// recognises email addresses, common forms of phone number, a title such as "Mr" followed by a name, and any customer
// details that the caller supplies. It is only a safeguard against mistakes, and cannot recognise an arbitrary name or
// address.
//
// Each feature describes its tables in a Data value. An erasure, export or merge passes through all features in one
// transaction, so it is complete or has no effect.
package privacy
