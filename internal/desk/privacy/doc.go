// Package privacy detects contact details in text that is bound for the log, where it could never be erased.
//
// It recognises email addresses, common forms of phone number, a title followed by a name, and the details that the
// caller knows for the customer. It is a safeguard against mistakes: it cannot recognise an arbitrary name or address.
package privacy
