// Package scalar reads dates, numbers, amounts and distances as people type them and as spreadsheets save them. It
// also defines the units of distance and the type for sums of money, and lists the likely errors in a typed mileage.
// It imports only the standard library.
//
// Text with two possible meanings, such as 03/04/2026 or 1,234 EUR, is never guessed. The Parse functions refuse it.
// ReadDate and ReadNumber return every meaning, for callers that have further evidence, such as the rest of a file.
// No result depends on the clock or on the machine's locale.
package scalar

// maxTextBytes limits the text that the Parse functions accept.
const maxTextBytes = 96
