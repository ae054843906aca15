// Package orders sells parts to corporate clients, and issues them to the workshop of the member that hosts the
// desk. That workshop has the client ID 0.
//
// Each operation is one transaction that covers the order, its stock movements, the client's account, the receipt
// and the notification. Idempotency keys make retries safe, and revision numbers detect edits from an outdated page.
// A test order runs the same code as a real order, and then rolls the transaction back.
//
// An order reserves stock and credit from the moment it is placed, and its prices never change afterwards. Stock
// that becomes available goes to the oldest back order before anyone else can reserve it.
//
// A client's users see only that client's orders; other orders are reported as not found. Amounts are in hundredths
// of the catalogue's currency, without VAT. The package relies on the store to serialise write transactions.
package orders
