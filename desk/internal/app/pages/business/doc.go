// Package business serves the pages that staff and portal clients share: accounts, invoices, receipts, help articles,
// tickets, profiles, consents, and data flows with their webhooks. An object has the same path on both sites.
//
// Routes require a permission, and the services then limit a client to its own objects. The templates assume that the
// partials of the staff site are available. The pages are tested end to end in package desk.
package business
