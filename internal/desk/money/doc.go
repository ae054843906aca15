// Package money represents amounts exactly, in hundredths of a currency unit, as the log's price openings do.
//
// Parsed amounts are below 10^15 hundredths, so a sum of several thousand cannot overflow. Input that could be read in
// two ways, such as 1,234, is refused rather than guessed. Package i18n formats amounts for display.
package money
