// Package billing maintains customers' accounts: invoices, credit notes, payments and spending limits.
//
// A document is numbered, entered in the account and recorded for a receipt in one transaction, so numbers have no
// gaps and a balance always equals the sum of its entries. Documents and entries never change: a credit note or a
// negative payment corrects them. Amounts are whole hundredths, and VAT is rounded once per document.
//
// Methods that take a principal check permissions. Functions that take a transaction serve other services, which must
// check permissions themselves and roll back after an error.
//
// The package assumes one currency, and one VAT rate per document. It is not a general ledger or a payment processor.
package billing
