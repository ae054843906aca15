// Package privacy detects contact details in text that is about to be written to the log, where they could never be
// erased.
//
// It recognises email addresses, common forms of phone number, and a title such as "Mr" followed by a name. It also
// recognises any customer details that the caller supplies. It is only a safeguard against mistakes, and cannot
// recognise an arbitrary name or address.
package privacy
