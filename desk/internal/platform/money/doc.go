// Package money represents amounts exactly, in hundredths of a currency unit. The log's price commitments use the
// same precision.
//
// Parsed amounts are below 10^15 hundredths, so adding several thousand of them cannot overflow. Input that could be
// read in two ways, such as 1,234, is refused rather than guessed. Package i18n formats amounts for display.
package money
