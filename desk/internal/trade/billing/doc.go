// Package billing maintains customers' accounts: invoices, credit notes, payments and spending limits.
//
// A single transaction numbers a document, posts it to the account and records the data for its receipt. Numbers
// therefore have no gaps, and a balance always equals the sum of its entries. Documents and entries never change: a
// credit note or a negative payment corrects them. Amounts are integers in hundredths of the currency unit, and VAT
// is rounded once per document.
//
// A credit note reduces its own invoice. A payment settles invoices through allocations, which later rows can reverse.
// Payments are allocated as soon as an invoice is open, so the open invoices add up to a positive balance.
//
// Methods that take a principal check permissions. Functions that take a transaction are for use by other services,
// which must check permissions themselves and roll back after an error.
//
// The package assumes one currency. It is not a general ledger or a payment processor.
package billing
