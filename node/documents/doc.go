// Package documents stores the photos, reports, invoices and values that records name by digest. Each document is
// encrypted under its own key and can be erased.
//
// Store manages one node's files. It verifies a document against its record when writing and before reading, and a
// crash never leaves a partial copy.
//
// Copies replicates documents. It acknowledges an upload once nodes of two members have synced it, replaces lost and
// unreadable copies, and transfers a node's copies before the node is removed. Documents survive the loss of one
// holder at a time. Peers are trusted when they report that they have a copy, and a node's operator can read the
// node's documents.
package documents
