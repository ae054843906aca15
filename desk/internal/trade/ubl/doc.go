// Package ubl reads UBL 2.1 orders, and writes order responses, despatch advices, invoices and credit notes.
//
// The output is valid under the OASIS schemas, and all text is escaped. Invoices and credit notes also satisfy the
// EN 16931 rules, provided that the caller supplies complete parties and consistent totals. The reader limits the size
// of its input, refuses document type declarations and never fetches anything.
//
// Amounts are hundredths of the document's currency, quantities are whole numbers, and days are YYYY-MM-DD.
package ubl
